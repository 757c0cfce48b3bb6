package io.vicinal.cluster.raft.ratis;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.TraceContext;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.core.engine.FutureValue;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.ratis.thirdparty.io.grpc.Drainable;
import org.apache.ratis.thirdparty.io.grpc.KnownLength;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The messages of {@link PeerPort}: a request is bytes, an answer a byte that says what follows,
 * the answer itself or an error, as its code, a line break and its message. On a stream, a request
 * follows its {@code traceparent}, which has a byte with its length before it and may be empty.
 */
final class PeerMessages {
  private static final Logger logger = LoggerFactory.getLogger(PeerMessages.class);

  static final String SERVICE = "vicinal.Peer";

  /** A stream of requests, each of which is answered before the next is sent. */
  static final MethodDescriptor<Traced, ByteBuffer> EXCHANGE =
      MethodDescriptor.<Traced, ByteBuffer>newBuilder(new TracedBytes(), new Bytes())
          .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
          .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, "Exchange"))
          .build();

  /** One request, for nodes before {@link Feature#STREAMS}. */
  static final MethodDescriptor<ByteBuffer, ByteBuffer> ASK =
      MethodDescriptor.<ByteBuffer, ByteBuffer>newBuilder(new Bytes(), new Bytes())
          .setType(MethodDescriptor.MethodType.UNARY)
          .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, "Ask"))
          .build();

  private static final byte ANSWER = 0;
  private static final byte ERROR = 1;

  /** A request, and the trace that it belongs to. */
  record Traced(TraceContext trace, ByteBuffer bytes) {}

  private PeerMessages() {}

  static ByteBuffer answer(ByteBuffer content) {
    return message(ANSWER, content);
  }

  static ByteBuffer error(Throwable failure) {
    Throwable cause = FutureValue.cause(failure);
    if (!(cause instanceof VicinalException)) {
      logger.error("what another node asked failed", cause);
    }
    ErrorCode code = cause instanceof VicinalException known ? known.code() : ErrorCode.INTERNAL;
    String text = code.name() + "\n" + cause.getMessage();
    return message(ERROR, StandardCharsets.UTF_8.encode(text));
  }

  private static ByteBuffer message(byte kind, ByteBuffer content) {
    return ByteBuffer.allocate(1 + content.remaining()).put(kind).put(content.duplicate()).flip();
  }

  static boolean isAnswer(ByteBuffer message) {
    return message.get(0) == ANSWER;
  }

  /** The answer in a message; throws the error if it is one. */
  static ByteBuffer decode(ByteBuffer message) {
    ByteBuffer content = message.slice(1, message.limit() - 1);
    if (isAnswer(message)) {
      return content;
    }
    String[] parts = StandardCharsets.UTF_8.decode(content).toString().split("\n", 2);
    throw new VicinalException(ErrorCode.valueOf(parts[0]), parts[1]);
  }

  private static ByteArrayInputStream streamOf(ByteBuffer bytes) {
    if (bytes.hasArray()) {
      return new ByteArrayInputStream(
          bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
    }
    byte[] copy = new byte[bytes.remaining()];
    bytes.duplicate().get(copy);
    return new ByteArrayInputStream(copy);
  }

  private static ByteBuffer rest(InputStream stream) throws IOException {
    if (!(stream instanceof KnownLength)) {
      return ByteBuffer.wrap(stream.readAllBytes());
    }
    byte[] bytes = new byte[stream.available()];
    return ByteBuffer.wrap(bytes, 0, stream.readNBytes(bytes, 0, bytes.length));
  }

  /** Passes bytes on as they are. */
  private static final class Bytes implements MethodDescriptor.Marshaller<ByteBuffer> {
    @Override
    public InputStream stream(ByteBuffer value) {
      return new Joined(new byte[0], value);
    }

    @Override
    public ByteBuffer parse(InputStream stream) {
      try {
        return rest(stream);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private static final class TracedBytes implements MethodDescriptor.Marshaller<Traced> {
    @Override
    public InputStream stream(Traced request) {
      String trace = request.trace().traceparent().orElse("");
      byte[] head = ((char) trace.length() + trace).getBytes(StandardCharsets.ISO_8859_1);
      return new Joined(head, request.bytes());
    }

    @Override
    public Traced parse(InputStream stream) {
      try {
        byte[] trace = stream.readNBytes(stream.read());
        return new Traced(
            trace.length == 0
                ? TraceContext.NONE
                : TraceContext.parse(new String(trace, StandardCharsets.ISO_8859_1)),
            rest(stream));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** A message of two parts, which gRPC copies straight into its frames. */
  private static final class Joined extends InputStream implements KnownLength, Drainable {
    private final ByteArrayInputStream head;
    private final ByteArrayInputStream body;

    Joined(byte[] head, ByteBuffer body) {
      this.head = new ByteArrayInputStream(head);
      this.body = streamOf(body);
    }

    @Override
    public int available() {
      return head.available() + body.available();
    }

    @Override
    public int read() {
      return (head.available() > 0 ? head : body).read();
    }

    @Override
    public int read(byte[] into, int offset, int length) {
      return (head.available() > 0 ? head : body).read(into, offset, length);
    }

    @Override
    public int drainTo(OutputStream target) throws IOException {
      return Math.toIntExact(head.transferTo(target) + body.transferTo(target));
    }
  }
}
