package io.vicinal.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.AbstractStub;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import org.apache.arrow.flight.CallOption;
import org.apache.arrow.flight.CallOptions.GrpcCallOption;

/**
 * Lets the sender of one call sleep until gRPC takes more. Thread safe.
 *
 * <p>Flight spins until then, and does not pass gRPC's event on. Senders that spin or poll take the
 * processors from the thread that would make room for them: a few hundred calls that pile up, as
 * during an election, then never end.
 */
final class SendWindow implements GrpcCallOption, ClientInterceptor {
  /** So that an event that is missed costs a moment, and not the call. */
  private static final long LOOK_MILLIS = 1000;

  private boolean isOver;

  /**
   * Those options, and this one: the call that is made with them is the one that is listened to.
   */
  CallOption[] with(CallOption[] options) {
    CallOption[] all = Arrays.copyOf(options, options.length + 1);
    all[options.length] = this;
    return all;
  }

  /**
   * Returns when gRPC takes more, or the call is over.
   *
   * @param isReady asks gRPC
   */
  synchronized void await(BooleanSupplier isReady) throws InterruptedException {
    while (!isOver && !isReady.getAsBoolean()) {
      wait(LOOK_MILLIS);
    }
  }

  /** Has nobody wait any more. */
  synchronized void end() {
    isOver = true;
    notifyAll();
  }

  private synchronized void wake() {
    notifyAll();
  }

  @Override
  public <T extends AbstractStub<T>> T wrapStub(T stub) {
    return stub.withInterceptors(this);
  }

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(Listener<A> flight, Metadata headers) {
        super.start(new Events<>(flight), headers);
      }
    };
  }

  /** Tells Flight first, so that a sender who wakes up finds it informed. */
  private final class Events<A> extends SimpleForwardingClientCallListener<A> {
    Events(ClientCall.Listener<A> flight) {
      super(flight);
    }

    @Override
    public void onReady() {
      super.onReady();
      wake();
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      try {
        super.onClose(status, trailers);
      } finally {
        end();
      }
    }
  }
}
