package io.vicinal.cluster.raft.ratis;

import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Rejects calls that are meant for another node, whose former address this one has.
 *
 * <p>Ratis answers them, so a leader could count one disk twice towards a majority. TLS does not
 * prevent that where nodes share a certificate. Calls of release 0.1.0 name no recipient, and pass.
 *
 * @param node the name of this one
 */
record RecipientCheck(String node) implements ServerInterceptor {
  static final Metadata.Key<String> RECIPIENT =
      Metadata.Key.of("vicinal-recipient", Metadata.ASCII_STRING_MARSHALLER);

  private static final Metadata.Key<String> REJECTED_BY =
      Metadata.Key.of("vicinal-rejected-by", Metadata.ASCII_STRING_MARSHALLER);

  /** Whether a call that ended with these trailers reached the wrong node, and had no effect. */
  static boolean hasRejected(@Nullable Metadata trailers) {
    return trailers != null && trailers.containsKey(REJECTED_BY);
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String recipient = headers.get(RECIPIENT);
    if (recipient == null || recipient.equals(node)) {
      return next.startCall(call, headers);
    }
    Metadata trailers = new Metadata();
    trailers.put(REJECTED_BY, node);
    call.close(
        Status.UNAVAILABLE.withDescription(
            "node '%s' answers at the address of node '%s'; check DNS and cluster.members"
                .formatted(node, recipient)),
        trailers);
    return new ServerCall.Listener<>() {};
  }
}
