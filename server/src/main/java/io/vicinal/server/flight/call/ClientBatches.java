package io.vicinal.server.flight.call;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.arrow.TableView;
import io.vicinal.protocol.transport.ProtocolVersion;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.arrow.flight.CallStatus;
import org.apache.arrow.flight.FlightDescriptor;
import org.apache.arrow.flight.FlightProducer.CallContext;
import org.apache.arrow.flight.FlightStream;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.dictionary.DictionaryProvider;
import org.apache.arrow.vector.dictionary.DictionaryProvider.MapDictionaryProvider;
import org.jspecify.annotations.Nullable;

/**
 * Reads the batches that a client sends, until the client ends or disconnects, or the node stops.
 * One thread reads; any thread may stop.
 *
 * <p>A reader may wait for its client without end, so a stop interrupts it, but only while it
 * waits: what it does with a batch is finished.
 *
 * <p>What the reader charges to its meter for a batch is given back when it asks for the next.
 */
public final class ClientBatches implements AutoCloseable {
  /** How often a reader without a first message is looked after. */
  private static final long LOOK_MILLIS = 500;

  private final FlightStream stream;
  private final CallContext context;
  private final ScheduledExecutorService watch;
  private final CallPermit permit;
  private final BatchPacing pacing;
  private final Thread reader = Thread.currentThread();
  private final StreamDictionaries dictionaries = new StreamDictionaries();
  private final CallMemory memory = CallMemory.current();
  private final RequestMeter meter = RequestMeter.current();

  /** What the meter had taken before the first batch; -1 until then. */
  private long lastingBytes = -1;

  private boolean waiting;
  private @Nullable Supplier<RuntimeException> stopped;

  /**
   * The batches of a stream that the calling thread is going to read.
   *
   * @param watch looks whether the client is still there, where nothing else tells
   */
  public ClientBatches(
      FlightStream stream,
      CallContext context,
      ScheduledExecutorService watch,
      CallPermit permit,
      BatchPacing pacing) {
    this.stream = stream;
    this.context = context;
    this.watch = watch;
    this.permit = permit;
    this.pacing = pacing;
  }

  /**
   * Waits for the stream's descriptor, which comes with the first message. Arrow's own wait does
   * not end when the client is gone before it, or when the message has none.
   *
   * @throws io.vicinal.api.VicinalException {@link io.vicinal.api.ErrorCode#UNAVAILABLE} once the
   *     node stops
   * @throws org.apache.arrow.flight.FlightRuntimeException CANCELLED once the client is gone
   */
  public FlightDescriptor descriptor() {
    memory.onRefusal(error -> stop(() -> error));
    Future<?> looks =
        watch.scheduleWithFixedDelay(
            this::stopIfCancelled, LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
    try {
      return await(stream::getDescriptor);
    } finally {
      looks.cancel(false);
    }
  }

  /**
   * Waits for the next batch; false after the last.
   *
   * @throws io.vicinal.api.VicinalException {@link io.vicinal.api.ErrorCode#UNAVAILABLE} once the
   *     node stops
   */
  public boolean next() {
    finishBatch();
    boolean more = await(() -> BatchLoads.run(meter, stream::next, this::clear));
    if (more) {
      permit.requireValid();
      InboundMessages.current()
          .ifPresent(messages ->
              dictionaries.update(loaded(), messages.takeDictionaryUpdates(), messages.maxBytes()));
    }
    return more;
  }

  /**
   * Waits for the turn of the present batch of writes; see {@link BatchPacing}.
   *
   * @param heartbeat tells a client that has asked for it that the node is still there
   */
  public void awaitWriteTurn(Runnable heartbeat) {
    if (takesHeartbeats()) {
      pacing.awaitTurn(
          permit,
          bytes(),
          Long.MAX_VALUE,
          () -> {
            requireOpen();
            heartbeat.run();
          });
    } else {
      awaitTurn(BatchPacing.SILENT_WAIT);
    }
  }

  /** The same in silence, for at most so many nanoseconds. */
  public void awaitTurn(long longestWait) {
    pacing.awaitTurn(permit, bytes(), longestWait, this::requireOpen);
  }

  /** Whether the client has asked for heartbeats between its acknowledgements. */
  public boolean takesHeartbeats() {
    return CallOrigin.takesHeartbeats(context);
  }

  /** Whether the client ignores the keys of a response that it does not know. */
  public boolean takesNewKeys() {
    return CallOrigin.version(context).isAtLeast(ProtocolVersion.EXTENSIBLE);
  }

  private void finishBatch() {
    if (lastingBytes < 0) {
      lastingBytes = meter.taken();
      return;
    }
    if (stream.hasRoot()) {
      root().clear();
    }
    meter.giveBack(meter.taken() - lastingBytes);
    InboundMessages.current().ifPresent(InboundMessages::finishBatch);
    dictionaries.charge();
    memory.account().trim();
  }

  private void clear() {
    root().clear();
    loaded().getDictionaryIds().forEach(id -> loaded().lookup(id).getVector().clear());
  }

  /** What is charged for the present batch: its messages, and what the reader made of them. */
  public long bytes() {
    long messages = InboundMessages.current().map(InboundMessages::takenBytes).orElse(0L);
    return messages + meter.taken() - lastingBytes;
  }

  /** Whether {@link #next} has a batch of at most so many bytes that need not wait for anything. */
  public boolean hasArrived(long mostBytes) {
    return permit.rateLimit() == 0
        && InboundMessages.current().filter(messages -> messages.hasBatch(mostBytes)).isPresent();
  }

  /** Throws what {@link #descriptor} does, once the node stops or the client is gone. */
  public synchronized void requireOpen() {
    stopIfCancelled();
    requireNotStopped();
  }

  /** What the encoded columns of the present batch refer to. */
  public DictionaryProvider dictionaries() {
    return dictionaries;
  }

  private MapDictionaryProvider loaded() {
    return (MapDictionaryProvider) stream.getDictionaryProvider();
  }

  /** How the client wants to see the records that answer it. */
  public TableView view(CollectionSchema schema) {
    return CallOrigin.view(context, schema);
  }

  public boolean hasRoot() {
    return stream.hasRoot();
  }

  public VectorSchemaRoot root() {
    return stream.getRoot();
  }

  /** What the client sent beside the present batch, if anything. */
  public Optional<byte[]> metadata() {
    ArrowBuf metadata = stream.getLatestMetadata();
    if (metadata == null || metadata.readableBytes() == 0) {
      return Optional.empty();
    }
    byte[] bytes = new byte[(int) metadata.readableBytes()];
    metadata.getBytes(metadata.readerIndex(), bytes);
    return Optional.of(bytes);
  }

  /** Ends the stream because the node stops. */
  public void stop() {
    stop(RunningCalls::stopped);
  }

  /** Frees the dictionaries; for the thread that reads. */
  @Override
  public void close() {
    dictionaries.close();
  }

  private void stopIfCancelled() {
    if (context.isCancelled()) {
      stop(CallStatus.CANCELLED.withDescription("the client is gone")::toRuntimeException);
    }
  }

  private synchronized void stop(Supplier<RuntimeException> reason) {
    if (stopped == null) {
      stopped = reason;
      if (waiting) {
        reader.interrupt();
      }
    }
  }

  private <T> T await(Supplier<T> wait) {
    beginWait();
    try {
      T found = wait.get();
      endWait();
      return found;
    } catch (RuntimeException e) {
      endWait();
      throw e;
    }
  }

  private synchronized void beginWait() {
    requireNotStopped();
    waiting = true;
  }

  /** Takes back the interrupt of a stop, and throws its reason in place of what it caused. */
  private synchronized void endWait() {
    if (waiting && stopped != null) {
      Thread.interrupted();
    }
    waiting = false;
    requireNotStopped();
  }

  private void requireNotStopped() {
    if (stopped != null) {
      throw stopped.get();
    }
  }
}
