package io.vicinal.cluster.raft.ratis;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.TraceContext;
import io.vicinal.cluster.peer.PeerHandler;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.raft.LogMember;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLHandshakeException;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;

/**
 * What the members of a cluster ask each other beside entries: one more gRPC service on the port of
 * the logs, which only members reach, and under the same certificates. Connections are made when
 * they are first needed, and again when they broke. Thread safe.
 */
final class PeerPort implements Peers, AutoCloseable {
  /** Sealing a segment and copying a large file take their time. */
  private static final long TIMEOUT_SECONDS = 600;

  private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
  private final Optional<SslContext> tls;
  private final Executor workers;
  private volatile PeerHandler handler = PeerHandler.NONE;

  /**
   * The way to some members.
   *
   * @param tls with which they know each other, if they do
   * @param workers answer what this node is asked, which may take its time
   */
  PeerPort(List<LogMember> members, Optional<SslContext> tls, Executor workers) {
    this.tls = tls;
    this.workers = workers;
    members.forEach(this::connect);
  }

  /** Adds the way to a member, in the place of a former one. */
  void connect(LogMember member) {
    ManagedChannel channel =
        PeerChannel.open(member.node(), member.address(), tls, UnaryOperator.identity());
    ManagedChannel former = channels.put(member.node(), channel);
    if (former != null) {
      // What is under way on it is answered.
      former.shutdown();
    }
  }

  /** With which it calls the others, if they use TLS. */
  Optional<SslContext> tls() {
    return tls;
  }

  /** Answers the others from now on. */
  void answer(PeerHandler by) {
    handler = by;
  }

  /** Adds the service to the server of the logs. */
  NettyServerBuilder addTo(NettyServerBuilder server) {
    return server
        .addService(service())
        .permitKeepAliveTime(PeerChannel.SILENCE_SECONDS / 2, TimeUnit.SECONDS);
  }

  private ServerServiceDefinition service() {
    return ServerServiceDefinition.builder(PeerMessages.SERVICE)
        .addMethod(PeerMessages.ASK, TraceHeader.receiving(this::serve))
        .build();
  }

  private void serve(ByteBuffer request, StreamObserver<ByteBuffer> caller) {
    TraceContext trace = TraceContext.current();
    CompletableFuture<?> unused =
        CompletableFuture.completedFuture(request)
            .thenComposeAsync(asked -> trace.call(() -> handler.answer(asked)), workers)
            .whenComplete(
                (answer, failure) -> {
                  caller.onNext(
                      failure == null
                          ? PeerMessages.answer(answer)
                          : trace.call(() -> PeerMessages.error(failure)));
                  caller.onCompleted();
                });
  }

  @Override
  public CompletableFuture<ByteBuffer> ask(String node, ByteBuffer request) {
    ManagedChannel channel = channels.get(node);
    if (channel == null) {
      return Peers.NONE.ask(node, request);
    }
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    CompletableFuture<ByteBuffer> answer = new CompletableFuture<>();
    ClientCalls.asyncUnaryCall(
        TraceHeader.sending(channel).newCall(PeerMessages.ASK, options),
        request,
        new Answer(node, answer));
    return answer.thenApply(PeerMessages::decode);
  }

  private record Answer(String node, CompletableFuture<ByteBuffer> result)
      implements StreamObserver<ByteBuffer> {
    @Override
    public void onNext(ByteBuffer message) {
      result.complete(message);
    }

    @Override
    public void onError(Throwable failure) {
      Status status = Status.fromThrowable(failure);
      boolean hadNoEffect =
          isRefused(status) || RecipientCheck.hasRejected(Status.trailersFromThrowable(failure));
      result.completeExceptionally(
          new VicinalException(
              hadNoEffect ? ErrorCode.UNAVAILABLE : ErrorCode.UNKNOWN_OUTCOME,
              "node " + node + " did not respond: " + status.getCode() + " " + reason(status),
              failure));
    }

    @Override
    public void onCompleted() {
      // The answer came before.
    }

    /** Whether no connection was made, and nothing sent. */
    private static boolean isRefused(Status status) {
      for (Throwable cause = status.getCause(); cause != null; cause = cause.getCause()) {
        if (cause instanceof ConnectException
            || cause instanceof UnknownHostException
            || cause instanceof NoRouteToHostException
            || cause instanceof SSLHandshakeException) {
          return true;
        }
      }
      return status.getCode() == Status.Code.UNIMPLEMENTED;
    }

    private static String reason(Status status) {
      Throwable cause = status.getCause();
      return cause == null ? "" + status.getDescription() : "" + cause.getMessage();
    }
  }

  @Override
  public void close() {
    channels.values().forEach(ManagedChannel::shutdownNow);
  }
}
