package io.vicinal.flink;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.PartOwner;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.client.MutationSize;
import io.vicinal.client.Retries;
import io.vicinal.flink.batch.Batching;
import io.vicinal.flink.batch.DirectConverter;
import io.vicinal.flink.documents.DocumentBuffer;
import io.vicinal.flink.documents.SourceEmbedder;
import io.vicinal.flink.transaction.StagedBatch;
import io.vicinal.formats.TruncatedTable;
import io.vicinal.formats.UndecidedTombstone;
import io.vicinal.formats.mapping.UnavailableValue;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.flink.api.common.operators.MailboxExecutor;
import org.apache.flink.api.common.operators.ProcessingTimeService;
import org.apache.flink.api.connector.sink2.SinkWriter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sink's part in a task: converts, checks and gathers elements, hands full or aged batches to
 * the {@link Delivery}, and lets a checkpoint pass when all of them are acknowledged.
 *
 * <p>Everything here runs in the task's thread: calls by Flink, timers, and the mail that the
 * delivery's progress posts. Where the writer waits, it yields to that mail; {@link #onTimer} may
 * hence run inside of {@link #write}, and never yields itself.
 *
 * <p>Changes whose chunks need vectors first gather in a {@link DocumentBuffer}. That is emptied
 * before any other change joins a batch, so all keep their order.
 */
final class MutationWriter<IN> implements SinkWriter<IN> {
  private static final Logger LOG = LoggerFactory.getLogger(MutationWriter.class);

  private final Conversion<IN> conversion;
  private final DocumentBuffer documents;
  private final SourceEmbedder sources;
  private final BufferedElements<IN> buffered;
  private final Stall stall;
  private final InvalidRecordHandler<IN> invalidRecords;
  private final SinkOptions options;
  private final BufferAllocator allocator;
  private final MailboxExecutor mailbox;
  private final ProcessingTimeService timers;
  private final Delivery delivery;
  private final SubtaskKeys keys;
  private final SinkMetrics metrics;
  private final long vectorBytes;
  private final int subtasks;

  /** Present if the collection shows what is acknowledged only after a checkpoint. */
  private final Optional<PartOwner> stagingOwner;

  private final AtomicBoolean mailPosted = new AtomicBoolean();
  private final ArrayDeque<MutationBatch> free = new ArrayDeque<>();
  private final List<MutationBatch> all = new ArrayList<>();
  private final List<StagedBatch> staged = new ArrayList<>();
  private final HeldTombstones held = new HeldTombstones();
  private @Nullable MutationBatch current;
  private boolean patches;
  private boolean flushTimerSet;
  private boolean documentTimerSet;
  private boolean yielding;
  private boolean closed;

  private MutationWriter(WriterParts<IN> parts, TaskServices task, Transport transport)
      throws InterruptedException {
    this.invalidRecords = parts.invalidRecords();
    this.options = parts.options();
    this.sources = parts.sources();
    this.allocator = parts.allocator();
    this.mailbox = task.mailbox();
    this.timers = task.timers();
    this.buffered = new BufferedElements<>(task.copier());
    this.stagingOwner =
        transport instanceof StagingTransport staging
            ? Optional.of(staging.owner())
            : Optional.empty();
    this.stall = new Stall(options.patience());
    this.subtasks = task.writer().members();
    this.keys = new SubtaskKeys(options, task);
    if (stagingOwner.isEmpty()) {
      keys.evidence().useAtLeastOnce();
    }
    this.delivery =
        Delivery.start(
            transport,
            new Retries(options.patience().retryTimeout(), System::nanoTime)
                .loggedAs(Delivery.class),
            System::nanoTime,
            options.target().collection() + " " + task.writer().member(),
            this::postMail);
    try {
      this.documents = parts.documents().apply(delivery.schema());
      this.conversion =
          new Conversion<>(
              parts.converter(),
              delivery.schema(),
              documents,
              new UnavailableValue(options.unavailableValue()));
      this.vectorBytes = MutationSize.ofVectors(delivery.schema());
      this.metrics =
          new SinkMetrics(task.metrics(), delivery::inFlight, delivery::resends, stall::millis);
    } catch (RuntimeException | Error e) {
      delivery.close();
      throw e;
    }
  }

  /**
   * A writer that is connected. The allocator is closed with it, and closed if this fails.
   *
   * @throws VicinalException why it could not be
   */
  static <IN> MutationWriter<IN> open(WriterParts<IN> parts, TaskServices task, Transport transport)
      throws IOException, InterruptedException {
    MutationWriter<IN> writer;
    try {
      writer = new MutationWriter<>(parts, task, transport);
    } catch (RuntimeException | Error | InterruptedException e) {
      parts.sources().close();
      closeAllocator(parts.allocator());
      throw e;
    }
    try {
      writer.conversion.open(writer.keys.evidence());
      writer.invalidRecords.open();
      return writer;
    } catch (Error e) {
      // Of a user's code that lacks a class, for one.
      writer.closeAfter(e);
      throw e;
    } catch (Exception e) {
      writer.closeAfter(e);
      throw failed("opening the sink", e);
    }
  }

  @Override
  public void write(IN element, Context context) throws IOException, InterruptedException {
    long directSize;
    Optional<Mutation> mutation;
    try {
      directSize = conversion.directSize(element);
      mutation =
          directSize == DirectConverter.NOT_DIRECT
              ? stall.call(() -> conversion.convert(element)).map(sources::prepare)
              : Optional.empty();
    } catch (UndecidedTombstone e) {
      hold(e);
      return;
    } catch (TruncatedTable e) {
      truncate(e);
      return;
    } catch (VicinalException e) {
      refuse(element, e);
      return;
    }
    if (!held.isEmpty()) {
      release(held::takeDecided);
      if (mutation.filter(held::wouldUndo).isPresent()) {
        release(held::takeAll);
      }
    }
    if (directSize != DirectConverter.NOT_DIRECT) {
      openBatch().add(element, conversion.direct(), directSize, timers.getCurrentProcessingTime());
      submitIfFull(openBatch());
    } else if (mutation.filter(conversion::isForBuffer).isPresent()) {
      buffer(element, mutation.get());
    } else if (mutation.isPresent()) {
      writeDocuments();
      add(mutation.get());
    }
  }

  /** A replay writes the earlier rows again, and then empties the collection again. */
  private void truncate(TruncatedTable truncate) throws IOException, InterruptedException {
    if (!truncate.isToBeApplied()) {
      throw truncate;
    }
    if (stagingOwner.isPresent()) {
      throw truncate.impossible("the sink is exactly-once; one that is at-least-once can do it");
    }
    if (subtasks > 1) {
      throw truncate.impossible(
          "the sink's %d subtasks have no common order; a job with a parallelism of 1 can do it"
              .formatted(subtasks));
    }
    writeDocuments();
    awaitAcknowledged();
    keys.deleteAll();
  }

  private void buffer(IN element, Mutation change) throws IOException, InterruptedException {
    if (change instanceof Mutation.Partial) {
      // It builds on the chunks that the collection has.
      awaitAcknowledged();
    }
    try {
      int number = stall.call(() -> documents.add(change));
      if (documents.mayRefuse()) {
        buffered.put(number, element);
      }
    } catch (VicinalException e) {
      refuse(element, conversion.located(element, e));
    }
    writeDocumentsIfFull();
  }

  private void writeDocumentsIfFull() throws IOException, InterruptedException {
    if (documents.isFull(options.batching())) {
      writeDocuments();
    } else if (!documentTimerSet) {
      setDocumentTimer();
    }
  }

  private void setDocumentTimer() {
    documentTimerSet = true;
    long dueMillis = timers.getCurrentProcessingTime() + options.batching().interval().toMillis();
    ScheduledFuture<?> unused = timers.registerTimer(dueMillis, now -> onDocumentTimer());
  }

  /** It may wait, so it does not run inside of another wait. */
  private void onDocumentTimer() throws IOException, InterruptedException {
    documentTimerSet = false;
    if (closed || documents.isEmpty()) {
      return;
    }
    if (yielding) {
      setDocumentTimer();
    } else {
      writeDocuments();
    }
  }

  /** Embeds the buffer's chunks, and sends them at once, as they have waited already. */
  private void writeDocuments() throws IOException, InterruptedException {
    if (documents.isEmpty()) {
      return;
    }
    do {
      embedChunks();
    } while (leaveOutRefused());
    buffered.clear();
    for (Mutation.Replace replacement : documents.take()) {
      add(replacement);
    }
    submitWhenRoom();
  }

  private void embedChunks() throws InterruptedException {
    int embedded;
    do {
      requireRunning();
      embedded = stall.call(documents::embedSome);
      metrics.embedded(embedded);
    } while (embedded > 0);
  }

  /** Flink cancels a task by an interrupt, of which a local model takes no notice. */
  private static void requireRunning() throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException("interrupted while embedding texts");
    }
  }

  /** Treats the elements whose texts an endpoint has refused as invalid; false if there is none. */
  private boolean leaveOutRefused() throws IOException, InterruptedException {
    SortedMap<Integer, VicinalException> refusals = documents.refusals();
    if (refusals.isEmpty()) {
      return false;
    }
    for (Map.Entry<Integer, VicinalException> refusal : refusals.entrySet()) {
      IN element = buffered.get(refusal.getKey());
      refuse(element, conversion.located(element, refusal.getValue()));
    }
    stall.run(() -> documents.leaveOut(refusals.keySet()));
    return true;
  }

  /** Until the next checkpoint; in a job that has none, for the retry timeout. */
  private void hold(UndecidedTombstone tombstone) throws IOException, InterruptedException {
    if (!held.has(tombstone.topic())) {
      LOG.warn(
          "waiting for a row of the topic: {}",
          Printable.of(String.valueOf(tombstone.getMessage())));
      releaseAfter(options.patience().retryTimeout(), tombstone.topic());
    }
    held.add(tombstone);
    if (held.isFull(tombstone.topic())) {
      release(held::takeAll);
    }
  }

  private void releaseAfter(Duration time, String topic) {
    long dueMillis = timers.getCurrentProcessingTime() + time.toMillis();
    ScheduledFuture<?> unused = timers.registerTimer(dueMillis, now -> onHeldTooLong(topic));
  }

  /** It may wait, so it does not run inside of another wait. */
  private void onHeldTooLong(String topic) throws IOException, InterruptedException {
    if (closed || !held.has(topic)) {
      return;
    }
    if (yielding) {
      releaseAfter(options.batching().interval(), topic);
    } else {
      release(held::takeAll);
    }
  }

  /** Writes tombstones that were held. Taking them asks the node, which is waited for. */
  private void release(Supplier<List<Mutation>> taking) throws IOException, InterruptedException {
    for (Mutation delete : stall.call(taking)) {
      if (conversion.isForBuffer(delete)) {
        stall.run(() -> documents.add(delete));
        writeDocumentsIfFull();
      } else {
        add(delete);
      }
    }
  }

  private void add(Mutation mutation) throws InterruptedException {
    if (!patches && (!WriteBatches.isPlain(mutation) || keys.evidence().expectsRenewals())) {
      changeToBatchesForPatches();
    }
    long size = conversion.bytes(mutation);
    if (mutation instanceof Mutation.Replace
        && current != null
        && current.bytes() + size > options.batching().bytes()) {
      // A document is never divided, and a large one fills a message by itself.
      submitWhenRoom();
    }
    openBatch().add(mutation, size, timers.getCurrentProcessingTime());
    submitIfFull(openBatch());
  }

  private void refuse(IN element, VicinalException error) throws IOException {
    if (Retries.isRetryable(error) || error.code() == ErrorCode.INVALID_CONFIGURATION) {
      // Nothing is known to be wrong with the element.
      throw error;
    }
    metrics.invalid();
    try {
      invalidRecords.handle(element, error);
    } catch (Exception e) {
      throw failed("handling an invalid record", e);
    }
  }

  /**
   * Runs once, at the latest before the first patch, merge, replacement or delete with a version.
   * Other streams keep the batches that cost a node least.
   */
  private void changeToBatchesForPatches() throws InterruptedException {
    awaitAcknowledged();
    all.forEach(MutationBatch::close);
    all.clear();
    free.clear();
    patches = true;
  }

  private void submitIfFull(MutationBatch batch) throws InterruptedException {
    Batching limits = options.batching();
    if (batch.rows() >= limits.rows() || batch.bytes() >= limits.bytes()) {
      submitWhenRoom();
    } else if (!flushTimerSet) {
      setFlushTimer(batch.firstMillis() + limits.interval().toMillis());
    }
  }

  /** Waits until everything written is acknowledged. */
  @Override
  public void flush(boolean endOfInput) throws IOException, InterruptedException {
    release(held::takeAll);
    writeDocuments();
    keys.beforeCheckpoint();
    awaitAcknowledged();
    try {
      invalidRecords.flush();
    } catch (Exception e) {
      throw failed("flushing the handler of invalid records", e);
    }
    if (stagingOwner.isPresent()) {
      keys.seal(staged, stagingOwner.get());
    } else {
      stall.run(keys.evidence()::checkpointed);
    }
  }

  private void awaitAcknowledged() throws InterruptedException {
    takeAcknowledged();
    submit();
    while (delivery.inFlight() > 0) {
      awaitMail();
    }
    takeAcknowledged();
  }

  /**
   * The batches that were staged since the last call, in their order; after {@link #close} also
   * those that were in flight.
   */
  List<StagedBatch> takeStaged() {
    List<StagedBatch> taken = List.copyOf(staged);
    staged.clear();
    return taken;
  }

  @Override
  public void close() throws IOException {
    if (closed) {
      return;
    }
    closed = true;
    keys.close();
    documents.close();
    sources.close();
    delivery.close();
    all.forEach(batch -> batch.staged().ifPresent(staged::add));
    all.forEach(MutationBatch::close);
    closeAllocator(allocator);
    try {
      invalidRecords.close();
    } catch (Exception e) {
      throw failed("closing the handler of invalid records", e);
    }
  }

  private void closeAfter(Throwable failure) {
    try {
      close();
    } catch (IOException | RuntimeException | Error e) {
      failure.addSuppressed(e);
    }
  }

  /** What a broken connection still holds is freed with it, and no reason to fail the job. */
  private static void closeAllocator(BufferAllocator allocator) {
    try {
      allocator.close();
    } catch (IllegalStateException e) {
      LOG.warn("closing the sink's memory: {}", e.getMessage());
    }
  }

  private MutationBatch openBatch() {
    MutationBatch batch = current;
    if (batch == null) {
      if (free.isEmpty()) {
        // The mail that would do this may not have run yet.
        takeAcknowledged();
      }
      batch = free.poll();
      if (batch == null) {
        batch =
            patches
                ? MutationBatch.allocateForPatches(delivery.schema(), capacity(), allocator)
                : MutationBatch.allocate(delivery.schema(), capacity(), allocator);
        all.add(batch);
      }
      current = batch;
    }
    return batch;
  }

  /** Rows to reserve memory for: what fits the limit of bytes, if that is less. */
  private int capacity() {
    long fitting = options.batching().bytes() / (vectorBytes + 1) + 1;
    return (int) Math.min(options.batching().rows(), fitting);
  }

  private void submitWhenRoom() throws InterruptedException {
    while (current != null && !hasRoom()) {
      awaitMail();
    }
    submit();
  }

  private void awaitMail() throws InterruptedException {
    yielding = true;
    try {
      mailbox.yield();
    } finally {
      yielding = false;
    }
  }

  private boolean hasRoom() {
    return delivery.inFlight() < options.batching().maxInFlight();
  }

  private void submit() throws InterruptedException {
    MutationBatch batch = current;
    if (batch != null) {
      stall.run(keys.evidence()::beforeBatch);
      batch.seal();
      for (Runnable step : stall.call(() -> sources.steps(batch.root()))) {
        requireRunning();
        stall.run(step);
      }
      current = null;
      delivery.submit(batch);
      keys.evidence().refresh();
    }
  }

  private void setFlushTimer(long atMillis) {
    flushTimerSet = true;
    ScheduledFuture<?> unused = timers.registerTimer(atMillis, this::onTimer);
  }

  /** Sends what has waited long enough, or looks again when it has. */
  private void onTimer(long nowMillis) throws InterruptedException {
    flushTimerSet = false;
    MutationBatch batch = current;
    if (closed || batch == null) {
      return;
    }
    long dueMillis = batch.firstMillis() + options.batching().interval().toMillis();
    if (dueMillis > nowMillis) {
      setFlushTimer(dueMillis);
    } else if (hasRoom()) {
      submit();
    } else {
      setFlushTimer(nowMillis + options.batching().interval().toMillis());
    }
  }

  /** Called by any thread: one mail at a time tells the task's thread to look. */
  private void postMail() {
    if (!mailPosted.compareAndSet(false, true)) {
      return;
    }
    try {
      mailbox.execute(
          () -> {
            mailPosted.set(false);
            takeAcknowledged();
          },
          "take acknowledged batches");
    } catch (RejectedExecutionException e) {
      LOG.debug("the task has ended: nobody waits for acknowledgements any more");
    }
  }

  private void takeAcknowledged() {
    MutationBatch batch;
    while (!closed && (batch = delivery.pollAcknowledged()) != null) {
      metrics.acknowledged(
          batch,
          TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - batch.sentNanos()),
          timers.getCurrentProcessingTime() - batch.firstMillis());
      batch.staged().ifPresent(staged::add);
      recycle(batch);
    }
  }

  /** A batch that one large document has grown gives its memory back. */
  private void recycle(MutationBatch batch) {
    if (batch.bytes() / 2 > Math.max(options.batching().bytes(), Batching.DEFAULT.bytes())) {
      all.remove(batch);
      batch.close();
    } else {
      batch.clear();
      free.add(batch);
    }
  }

  /** A handler's error: one of ours as it is, others wrapped. */
  private static IOException failed(String doing, Exception error) {
    if (error instanceof VicinalException known) {
      throw known;
    }
    if (error instanceof InterruptedException) {
      Thread.currentThread().interrupt();
    }
    return new IOException(doing + " failed: " + error.getMessage(), error);
  }
}
