package io.vicinal.server.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.HandlerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.search.SearchMessage;
import io.vicinal.protocol.transport.ProtocolVersion;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Set;
import org.apache.arrow.flight.impl.Flight;
import org.jspecify.annotations.Nullable;

/**
 * Stands for a node of a later release: a proxy that adds a key to every object of every Flight
 * response, if the client's version of the protocol allows that. It takes the key back in requests.
 */
public final class LaterNode implements AutoCloseable {
  private static final String KEY = "addedLater";
  private static final Metadata.Key<String> VERSION =
      Metadata.Key.of(ProtocolVersion.HEADER, Metadata.ASCII_STRING_MARSHALLER);

  /** The objects whose keys are the names of columns or properties. */
  private static final Set<String> MAPS =
      Set.of("vectors", "sparse", "attributes", "comments", "properties", "fields", "writers");

  private final ManagedChannel node;
  private final Server server;

  private LaterNode(URI target) {
    node =
        NettyChannelBuilder.forAddress(target.getHost(), target.getPort())
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .usePlaintext()
            .build();
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .fallbackHandlerRegistry(new EveryMethod())
            .build();
  }

  /** Starts in front of the node at a Flight address. */
  public static LaterNode before(String uri) {
    LaterNode proxy = new LaterNode(URI.create(uri));
    try {
      proxy.server.start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return proxy;
  }

  /** Serves the tests of Python: prints its address, and ends with its standard input. */
  public static void main(String[] arguments) throws IOException {
    try (LaterNode proxy = before(arguments[0])) {
      System.out.println(proxy.uri());
      System.in.transferTo(OutputStream.nullOutputStream());
    }
  }

  public String uri() {
    return "grpc://127.0.0.1:" + server.getPort();
  }

  @Override
  public void close() {
    server.shutdownNow();
    node.shutdownNow();
  }

  private ByteString extend(ByteString bytes) {
    if (bytes.isEmpty()) {
      return bytes;
    }
    if (bytes.startsWith(ByteString.copyFrom("{\"", UTF_8))) {
      return ByteString.copyFrom(Json.write(extend(Json.readTree(bytes.toByteArray(), "body"))));
    }
    if (bytes.size() < 6 || bytes.byteAt(Integer.BYTES) != '{') {
      return bytes;
    }
    SearchMessage message = SearchMessage.of(bytes.toByteArray());
    JsonNode document = extend(Json.readTree(message.document(), "search"));
    return ByteString.copyFrom(SearchMessage.encode(document, message.data()));
  }

  private JsonNode extend(JsonNode json) {
    if (json instanceof ObjectNode object) {
      object.forEachEntry((key, value) -> {
        if (MAPS.contains(key)) {
          value.forEach(this::extend);
        } else {
          extend(value);
        }
      });
      object.putObject(KEY).put("since", "9.0.0");
    } else {
      json.forEach(this::extend);
    }
    return json;
  }

  private byte[] response(String method, byte[] bytes) throws IOException {
    return switch (method) {
      case "DoAction" -> {
        Flight.Result result = Flight.Result.parseFrom(bytes);
        yield result.toBuilder().setBody(extend(result.getBody())).build().toByteArray();
      }
      case "DoPut" -> {
        Flight.PutResult result = Flight.PutResult.parseFrom(bytes);
        ByteString metadata = extend(result.getAppMetadata());
        yield result.toBuilder().setAppMetadata(metadata).build().toByteArray();
      }
      case "DoExchange", "DoGet" -> {
        Flight.FlightData data = Flight.FlightData.parseFrom(bytes);
        yield data.toBuilder().setAppMetadata(extend(data.getAppMetadata())).build().toByteArray();
      }
      default -> bytes;
    };
  }

  private static byte[] request(String method, byte[] bytes) throws IOException {
    if (!method.equals("DoAction")) {
      return bytes;
    }
    Flight.Action action = Flight.Action.parseFrom(bytes);
    if (!action.getBody().toStringUtf8().contains(KEY)) {
      return bytes;
    }
    JsonNode body = Json.readTree(action.getBody().toByteArray(), "body");
    while (body.findParent(KEY) instanceof ObjectNode parent) {
      parent.remove(KEY);
    }
    return action.toBuilder().setBody(ByteString.copyFrom(Json.write(body))).build().toByteArray();
  }

  private final class EveryMethod extends HandlerRegistry {
    @Override
    public ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
      MethodDescriptor<byte[], byte[]> method =
          MethodDescriptor.newBuilder(new Bytes(), new Bytes())
              .setFullMethodName(name)
              .setType(MethodDescriptor.MethodType.UNKNOWN)
              .build();
      String bare = name.substring(name.indexOf('/') + 1);
      return ServerMethodDefinition.create(
          method,
          (call, headers) -> {
            boolean mayExtend =
                ProtocolVersion.of(headers.get(VERSION), null)
                    .isAtLeast(ProtocolVersion.EXTENSIBLE);
            ClientCall<byte[], byte[]> forwarded = node.newCall(method, CallOptions.DEFAULT);
            forwarded.start(new Responses(mayExtend ? bare : "", call), headers);
            forwarded.request(Integer.MAX_VALUE);
            call.request(Integer.MAX_VALUE);
            return new Requests(bare, forwarded);
          });
    }
  }

  private static final class Requests extends ServerCall.Listener<byte[]> {
    private final String method;
    private final ClientCall<byte[], byte[]> node;

    Requests(String method, ClientCall<byte[], byte[]> node) {
      this.method = method;
      this.node = node;
    }

    @Override
    public void onMessage(byte[] message) {
      try {
        node.sendMessage(request(method, message));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void onHalfClose() {
      node.halfClose();
    }

    @Override
    public void onCancel() {
      node.cancel("the client has cancelled", null);
    }
  }

  private final class Responses extends ClientCall.Listener<byte[]> {
    private final String method;
    private final ServerCall<byte[], byte[]> client;

    Responses(String method, ServerCall<byte[], byte[]> client) {
      this.method = method;
      this.client = client;
    }

    @Override
    public void onHeaders(Metadata headers) {
      client.sendHeaders(headers);
    }

    @Override
    public void onMessage(byte[] message) {
      try {
        client.sendMessage(response(method, message));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      client.close(status, trailers);
    }
  }

  private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] value) {
      return new ByteArrayInputStream(value);
    }

    @Override
    public byte[] parse(InputStream stream) {
      try {
        return stream.readAllBytes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
