package io.vicinal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.Semaphore;
import org.apache.arrow.flight.CallStatus;
import org.apache.arrow.flight.FlightClient;
import org.apache.arrow.flight.FlightGrpcUtils;
import org.apache.arrow.flight.FlightServer;
import org.apache.arrow.flight.Location;
import org.apache.arrow.flight.NoOpFlightProducer;
import org.apache.arrow.flight.Ticket;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.IntVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Interrupts a reader just as the end of its stream arrives, as a cancelled task may be. */
final class ReadCallTest {
  private final Semaphore waiting = new Semaphore(0);
  private final Semaphore interrupted = new Semaphore(0);

  @Test
  @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  @SuppressWarnings("try") // The interrupt is cleared before the server and the client close.
  void closesAndFreesItsMemoryAfterAnInterruptAtTheEndOfTheStream() throws Exception {
    Location any = Location.forGrpcInsecure("127.0.0.1", 0);
    try (BufferAllocator sent = new RootAllocator();
        BufferAllocator received = new RootAllocator();
        FlightServer server = FlightServer.builder(sent, any, new OneBatch(sent)).build().start();
        Connection connection =
            Connection.open(
                ConnectionOptions.of("grpc://127.0.0.1:" + server.getPort()), new RootAllocator());
        FlightClient client =
            FlightGrpcUtils.createFlightClient(
                received,
                ManagedChannelBuilder.forAddress("127.0.0.1", server.getPort())
                    .usePlaintext()
                    .intercept(new InterruptAtTheEnd())
                    .build())) {
      for (int round = 0; round < 100; round++) {
        Ticket fails = new Ticket(new byte[round % 2]);
        try (ReadCall call = new ReadCall(connection, client.getStream(fails))) {
          assertThat(call.await(call.stream()::next)).isTrue();
          waiting.release();
          // The end of the stream and the interrupt race, and either may end this wait.
          Throwable unused = catchThrowable(() -> call.await(call.stream()::next));
          interrupted.acquireUninterruptibly();
        }
        assertThat(Thread.interrupted()).isTrue();
        assertThat(received.getAllocatedMemory()).isZero();
      }
    }
  }

  /** Sends one batch. It ends the stream when the reader waits, with an error if asked to. */
  private final class OneBatch extends NoOpFlightProducer {
    private final BufferAllocator allocator;

    OneBatch(BufferAllocator allocator) {
      this.allocator = allocator;
    }

    @Override
    public void getStream(CallContext context, Ticket fails, ServerStreamListener listener) {
      try (VectorSchemaRoot root = VectorSchemaRoot.of(new IntVector("n", allocator))) {
        root.setRowCount(1);
        listener.start(root);
        listener.putNext(allocator.buffer(1).writerIndex(1));
      }
      waiting.acquireUninterruptibly();
      if (fails.getBytes().length > 0) {
        listener.error(CallStatus.UNAVAILABLE.toRuntimeException());
      } else {
        listener.completed();
      }
    }
  }

  private final class InterruptAtTheEnd implements ClientInterceptor {
    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
        MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
      Thread reader = Thread.currentThread();
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void start(Listener<R> listener, Metadata headers) {
          super.start(
              new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onClose(Status status, Metadata trailers) {
                  super.onClose(status, trailers);
                  reader.interrupt();
                  interrupted.release();
                }
              },
              headers);
        }
      };
    }
  }
}
