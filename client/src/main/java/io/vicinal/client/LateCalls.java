package io.vicinal.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a stream be used and closed after its connection, whose thread then takes no more work. The
 * stream has already been told of the connection's end, and reports that.
 */
final class LateCalls implements ClientInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger(LateCalls.class);

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void request(int messages) {
        unlessClosed(() -> super.request(messages));
      }

      @Override
      public void sendMessage(Q message) {
        unlessClosed(() -> super.sendMessage(message));
      }

      @Override
      public void halfClose() {
        unlessClosed(super::halfClose);
      }

      @Override
      public void cancel(@Nullable String message, @Nullable Throwable cause) {
        unlessClosed(() -> super.cancel(message, cause));
      }
    };
  }

  private static void unlessClosed(Runnable step) {
    try {
      step.run();
    } catch (RejectedExecutionException e) {
      LOG.debug("A stream was used after its connection had been closed", e);
    }
  }
}
