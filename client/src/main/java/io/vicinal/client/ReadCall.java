package io.vicinal.client;

import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteErrors.Effect;
import java.util.function.Supplier;
import org.apache.arrow.flight.FlightClient.ClientStreamListener;
import org.apache.arrow.flight.FlightStream;

/**
 * A call that receives batches. Every wait for the node ends when the call is silent for too long,
 * or when the thread is interrupted. For one thread at a time.
 */
final class ReadCall implements AutoCloseable {
  private final Connection connection;
  private final FlightStream stream;
  private final SilenceWatch.Stream silence;

  ReadCall(Connection connection, FlightStream stream) {
    this.connection = connection;
    this.stream = stream;
    this.silence =
        connection
            .silence()
            .watch(Effect.NONE, error -> stream.cancel("no progress for too long", error));
  }

  FlightStream stream() {
    return stream;
  }

  /**
   * Waits for the node.
   *
   * @throws VicinalException what ended the call, or the wait
   */
  <T> T await(Supplier<T> wait) {
    silence.await();
    try {
      return wait.get();
    } catch (RuntimeException e) {
      throw error(e);
    } finally {
      silence.rest();
    }
  }

  /**
   * Sends the batch in a writer's root, as soon as the network takes it.
   *
   * @param window of this call
   * @throws VicinalException what ended the call, or the wait
   */
  void send(ClientStreamListener writer, SendWindow window) {
    boolean unused =
        await(
            () -> {
              try {
                window.await(writer::isReady);
              } catch (InterruptedException e) {
                throw error(e);
              }
              writer.putNext();
              return true;
            });
  }

  /** What ended the call. */
  VicinalException error(Throwable thrown) {
    VicinalException end = silence.end();
    return end == null ? connection.error(thrown, Effect.NONE) : end;
  }

  /**
   * Ends the call, and frees what it received. An interrupt waits until that is done: Flight would
   * otherwise leave, and lose the memory.
   */
  @Override
  public void close() {
    silence.close();
    boolean interrupted = Thread.interrupted();
    try {
      while (!closed()) {
        interrupted = true;
      }
    } catch (Exception e) {
      throw connection.error(e, Effect.NONE);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Closes the stream; false if an interrupt came in between. */
  private boolean closed() throws Exception {
    try {
      stream.close();
      return true;
    } catch (RuntimeException e) {
      if (e.getCause() instanceof InterruptedException) {
        return false;
      }
      throw e;
    }
  }
}
