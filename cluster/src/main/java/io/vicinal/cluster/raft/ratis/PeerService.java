package io.vicinal.cluster.raft.ratis;

import io.vicinal.api.internal.request.TraceContext;
import io.vicinal.cluster.peer.PeerHandler;
import io.vicinal.cluster.raft.ratis.PeerMessages.Traced;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallExecutorSupplier;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/** Answers the requests of other nodes, on the gRPC server of the logs. Thread safe. */
final class PeerService {
  private final Executor workers;
  private volatile PeerHandler handler = PeerHandler.NONE;

  /** The workers may take their time. */
  PeerService(Executor workers) {
    this.workers = workers;
  }

  /** Answers the others from now on. */
  void answer(PeerHandler by) {
    handler = by;
  }

  /** The transport hands a request straight to the worker that answers it. */
  NettyServerBuilder addTo(NettyServerBuilder server) {
    return server
        .addService(
            ServerServiceDefinition.builder(PeerMessages.SERVICE)
                .addMethod(PeerMessages.EXCHANGE, (call, headers) -> serveStream(call))
                .addMethod(PeerMessages.ASK, TraceHeader.receiving(this::serveCall))
                .build())
        .callExecutor(
            new ServerCallExecutorSupplier() {
              @Override
              public <Q, A> @Nullable Executor getExecutor(
                  ServerCall<Q, A> call, Metadata headers) {
                String service = call.getMethodDescriptor().getServiceName();
                return PeerMessages.SERVICE.equals(service) ? workers : null;
              }
            })
        .permitKeepAliveTime(PeerChannel.SILENCE_SECONDS / 2, TimeUnit.SECONDS);
  }

  /** The other side of {@link PeerStreams}, which ends a stream only between two requests. */
  private ServerCall.Listener<Traced> serveStream(ServerCall<Traced, ByteBuffer> call) {
    call.sendHeaders(new Metadata());
    call.request(Integer.MAX_VALUE);
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(Traced request) {
        serve(request, this::send);
      }

      private synchronized void send(ByteBuffer message) {
        call.sendMessage(message);
      }

      @Override
      public synchronized void onHalfClose() {
        call.close(Status.OK, new Metadata());
      }
    };
  }

  private void serveCall(ByteBuffer request, StreamObserver<ByteBuffer> caller) {
    serve(
        new Traced(TraceContext.current(), request),
        message -> {
          caller.onNext(message);
          caller.onCompleted();
        });
  }

  private void serve(Traced request, Consumer<ByteBuffer> caller) {
    // What the handler begins must not be cancelled with the call.
    Context.ROOT.run(() -> {
      TraceContext trace = request.trace();
      CompletableFuture<?> unused =
          CompletableFuture.completedFuture(request.bytes())
              .thenCompose(bytes -> trace.call(() -> handler.answer(bytes)))
              .whenComplete((answer, failure) ->
                  caller.accept(
                      failure == null
                          ? PeerMessages.answer(answer)
                          : trace.call(() -> PeerMessages.error(failure))));
    });
  }
}
