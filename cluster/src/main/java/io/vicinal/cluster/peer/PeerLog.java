package io.vicinal.cluster.peer;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.TraceContext;
import io.vicinal.core.engine.FutureValue;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One line for each request of another node that belongs to a sampled trace. */
public final class PeerLog {
  private static final Logger LOG = LoggerFactory.getLogger("io.vicinal.peer");

  private PeerLog() {}

  /** Answers a request. The line is written before the other node has the answer. */
  public static CompletableFuture<ByteBuffer> answer(
      PeerRequest request, Function<PeerRequest, CompletableFuture<ByteBuffer>> handler) {
    TraceContext trace = TraceContext.current();
    if (!trace.isSampled()) {
      return handler.apply(request);
    }
    long start = System.nanoTime();
    return CompletableFuture.completedFuture(request)
        .thenCompose(handler)
        .whenComplete((answer, failure) ->
            trace.run(() -> log(request.kind(), status(failure), System.nanoTime() - start)));
  }

  private static void log(PeerRequest.Kind kind, String status, long nanos) {
    LOG.atInfo()
        .addKeyValue("event.duration", nanos)
        .addKeyValue("rpc.method", kind)
        .addKeyValue("rpc.status", status)
        .log("{} {} in {} ms", kind, status, Math.round(nanos / 1e3) / 1e3);
  }

  private static String status(@Nullable Throwable failure) {
    if (failure == null) {
      return "OK";
    }
    return FutureValue.cause(failure) instanceof VicinalException known
        ? known.code().name()
        : ErrorCode.INTERNAL.name();
  }
}
