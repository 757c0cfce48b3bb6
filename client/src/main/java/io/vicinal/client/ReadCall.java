package io.vicinal.client;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteErrors.Effect;
import java.util.Arrays;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import org.apache.arrow.flight.FlightClient.ClientStreamListener;
import org.apache.arrow.flight.FlightRuntimeException;
import org.apache.arrow.flight.FlightStream;
import org.apache.arrow.util.AutoCloseables;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call that receives batches. Every wait for the node ends when the call is silent for too long,
 * or when the thread is interrupted. For one thread at a time.
 */
final class ReadCall implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(ReadCall.class);

  private final Connection connection;
  private final FlightStream stream;
  private final SilenceWatch.Stream silence;

  /** Whether the stream has ended, but would wait for its end for ever. */
  private boolean endIsLost;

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
    if (endIsLost) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE,
          "Cannot read on, since an interrupt has ended the stream. Start the read again");
    }
    silence.await();
    try {
      return wait.get();
    } catch (RuntimeException e) {
      endIsLost |= losesTheEnd(e);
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
        await(() -> {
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
      if (endIsLost) {
        freeEndedStream();
      } else {
        stream.close();
      }
      return true;
    } catch (RuntimeException e) {
      if (e.getCause() instanceof InterruptedException) {
        endIsLost |= losesTheEnd(e);
        return false;
      }
      throw e;
    }
  }

  /**
   * {@link FlightStream#next} takes the marker of the stream's end from a queue, and puts it back.
   * An interrupt in between loses the marker, for which {@link FlightStream#close} then waits. In
   * Arrow 20, only the place of the interrupt shows that this has happened.
   */
  private static boolean losesTheEnd(RuntimeException failure) {
    return failure.getCause() instanceof InterruptedException interrupt
        && Arrays.stream(interrupt.getStackTrace())
            .anyMatch(frame ->
                frame.getClassName().equals(LinkedBlockingQueue.class.getName())
                    && frame.getMethodName().equals("put"));
  }

  /** No message follows the end, so only the last one holds memory. */
  private void freeEndedStream() throws Exception {
    try {
      AutoCloseables.close(stream.hasRoot() ? stream.getRoot() : null, stream.getLatestMetadata());
    } catch (FlightRuntimeException e) {
      if (e.getCause() instanceof InterruptedException) {
        throw e;
      }
      logger.debug("the stream has failed before its schema, so it holds no batch", e);
    }
  }
}
