package io.vicinal.cluster.raft.ratis;

import io.vicinal.api.internal.request.TraceContext;
import java.util.Optional;
import org.apache.ratis.thirdparty.io.grpc.Channel;
import org.apache.ratis.thirdparty.io.grpc.ClientInterceptors;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.stub.MetadataUtils;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;

/** Carries a trace to another node as gRPC metadata, which older releases ignore. */
final class TraceHeader {
  private static final Metadata.Key<String> KEY =
      Metadata.Key.of(TraceContext.HEADER, Metadata.ASCII_STRING_MARSHALLER);

  private TraceHeader() {}

  /** A channel whose calls have this thread's trace. */
  static Channel sending(Channel channel) {
    Optional<String> traceparent = TraceContext.current().traceparent();
    if (traceparent.isEmpty()) {
      return channel;
    }
    Metadata headers = new Metadata();
    headers.put(KEY, traceparent.get());
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  /** A handler that runs a method in the trace of its caller. */
  static <Q, A> ServerCallHandler<Q, A> receiving(ServerCalls.UnaryMethod<Q, A> method) {
    return (call, headers) -> {
      TraceContext trace = TraceContext.parse(headers.get(KEY));
      ServerCalls.UnaryMethod<Q, A> traced =
          (request, caller) -> trace.run(() -> method.invoke(request, caller));
      return ServerCalls.asyncUnaryCall(traced).startCall(call, headers);
    };
  }
}
