package io.vicinal.core.engine;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VicinalException;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.manifest.Writers;
import io.vicinal.core.segment.ReferenceCount;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.segment.Segment;
import io.vicinal.core.segment.SegmentMemory;
import io.vicinal.core.segment.SegmentSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * The segments of a collection in memory and the one place where they change.
 *
 * <h2>Protocol</h2>
 *
 * <ol>
 *   <li>Readers take the present view, which is immutable, and give it back. They take no lock.
 *   <li>Whoever changes the segments holds this object's monitor: the writer while it applies an
 *       entry, a checkpoint while it freezes or replaces segments. Each change publishes a new view
 *       in one volatile write, so that a reader sees an entry whole or not at all.
 *   <li>The last segment of a view is the growing one. Only the writer adds to it.
 *   <li>A view keeps the rows of its segments alive, and with them the vectors that searches read
 *       from mapped files: a search holds its view until it is closed. The memory of all goes back
 *       when the last view and the state itself have let go.
 * </ol>
 */
final class EngineState {
  private final CollectionSchema schema;
  private final Schema columns;
  private final BufferAllocator allocator;
  private final IndexBuilders builders;
  private final ReferenceCount memory;

  private volatile EngineView view;
  private volatile long growingBytes;
  private volatile @Nullable Ending ending;
  private GrowingSegment growing;
  private long nextSegmentId;
  private @Nullable Throwable failure;

  private EngineState(
      CollectionSchema schema,
      BufferAllocator allocator,
      IndexBuilders builders,
      SavedState saved,
      GrowingSegment growing,
      Runnable freed) {
    this.schema = schema;
    this.columns = SegmentSchema.of(schema);
    this.allocator = allocator;
    this.builders = builders;
    this.memory =
        new ReferenceCount(
            () -> {
              allocator.close();
              freed.run();
            });
    this.growing = growing;
    this.nextSegmentId = saved.nextSegmentId() + 1;
    List<SegmentView> segments = new ArrayList<>(saved.segments());
    segments.add(empty(growing));
    memory.retain();
    this.view = EngineView.of(saved.position(), saved.writers(), segments, memory::release);
  }

  /**
   * The segments at a position in the log, with a new growing segment.
   *
   * @param allocator for this state alone, which closes it
   * @param freed runs after the last user of the allocator has gone
   */
  static EngineState of(
      CollectionSchema schema,
      BufferAllocator allocator,
      IndexBuilders builders,
      SavedState saved,
      Runnable freed) {
    GrowingSegment growing = GrowingSegment.create(saved.nextSegmentId(), schema, allocator);
    return new EngineState(schema, allocator, builders, saved, growing, freed);
  }

  /** The present view; the caller closes it. */
  EngineView acquire() {
    while (true) {
      requireOpen();
      EngineView present = view;
      if (present.tryRetain()) {
        return present;
      }
    }
  }

  LogPosition applied() {
    return view.position();
  }

  /** Applies one log entry; a failure leaves the view as it was and refuses every later entry. */
  synchronized List<BatchOutcome> apply(LogPosition position, List<EntryBatch> batches) {
    requireUsable();
    EngineView before = view;
    if (!position.isAfter(before.position())) {
      throw new IllegalArgumentException(position + " after " + before.position());
    }
    List<ResolvedBatch> resolved = new ArrayList<>();
    try {
      Writers writers = resolve(batches, before, resolved);
      EntryApplication entry =
          new EntryApplication(position.sequenceNumber(), before.segments(), growing);
      entry.appendRows(
          resolved.stream().flatMap(batch -> batch.changes().stream()).toList(),
          schema,
          columns,
          allocator,
          builders);
      List<BatchOutcome> outcomes = new ArrayList<>();
      for (ResolvedBatch batch : resolved) {
        outcomes.add(entry.applyChanges(batch));
      }
      publish(position, writers, entry.outcome());
      return outcomes;
    } catch (RuntimeException | Error e) {
      // Rows may have been appended that no key addresses: only a replay gets this right again.
      failure = e;
      throw e;
    } finally {
      resolved.forEach(ResolvedBatch::release);
    }
  }

  /** Adds what each batch comes to after those before it; returns the writers after the last. */
  private Writers resolve(
      List<EntryBatch> batches, EngineView before, List<ResolvedBatch> resolved) {
    Function<VectorSchemaRoot, ResolvedBatch> resolution =
        ChangeResolution.isNeeded(schema, batches.stream().map(EntryBatch::changes).toList())
            ? new ChangeResolution(schema, before, allocator)::resolve
            : ResolvedBatch::plain;
    Writers writers = before.writers();
    for (EntryBatch batch : batches) {
      ResolvedBatch next =
          leftOut(batch, writers).orElseGet(() -> resolution.apply(batch.changes()));
      resolved.add(next);
      if (next.changes().isPresent() && batch.transaction().isPresent()) {
        writers = writers.after(batch.transaction().get());
      }
    }
    return writers;
  }

  /** What becomes of a batch whose changes are not even looked at. */
  private static Optional<ResolvedBatch> leftOut(EntryBatch batch, Writers writers) {
    if (batch.transaction().isEmpty()) {
      return Optional.empty();
    }
    TransactionId transaction = batch.transaction().get();
    if (!writers.hasRoomFor(transaction.writer())) {
      return Optional.of(
          ResolvedBatch.refused(
              ErrorCode.TOO_LARGE,
              "writer '"
                  + transaction.writer()
                  + "' is one more than the "
                  + TransactionId.MAX_WRITERS
                  + " that a collection can have; expected one that has committed before"));
    }
    return transaction.number() <= writers.lastCommitted(transaction.writer())
        ? Optional.of(ResolvedBatch.REPLAY)
        : Optional.empty();
  }

  /** Rows in memory: of the growing segment and of those that are not sealed yet. */
  synchronized long growingRows() {
    return growing().mapToLong(segment -> segment.rows().count()).sum();
  }

  /** Bytes of the same segments, about. Asking waits for no entry. */
  long growingBytes() {
    return growingBytes;
  }

  /** That of the sealed segments. */
  SegmentMemory sealedMemory() {
    return view.segments().stream()
        .map(SegmentView::segment)
        .filter(SealedSegment.class::isInstance)
        .map(segment -> ((SealedSegment) segment).memory())
        .reduce(SegmentMemory.NONE, SegmentMemory::plus);
  }

  /** Whether the present view has a segment. */
  boolean has(Segment segment) {
    return view.segments().stream().anyMatch(each -> each.segment() == segment);
  }

  private Stream<GrowingSegment> growing() {
    return view.segments().stream()
        .map(SegmentView::segment)
        .filter(GrowingSegment.class::isInstance)
        .map(GrowingSegment.class::cast);
  }

  /**
   * Ends the growing segment, if it has rows, and begins another.
   *
   * @return the segments as of the present position, none of which gets more rows
   */
  synchronized SavedState freeze() {
    requireUsable();
    List<SegmentView> segments = new ArrayList<>(view.segments());
    if (growing.rows().count() == 0) {
      segments.remove(segments.size() - 1);
      return new SavedState(view.position(), view.writers(), nextSegmentId, segments);
    }
    List<SegmentView> frozen = List.copyOf(segments);
    growing = GrowingSegment.create(nextSegmentId++, schema, allocator);
    segments.add(empty(growing));
    publish(view.position(), view.writers(), segments);
    return new SavedState(view.position(), view.writers(), nextSegmentId, frozen);
  }

  /** A segment number that no other segment has had or will have. */
  synchronized long takeSegmentId() {
    return nextSegmentId++;
  }

  /** Larger than the number of every segment until now. */
  synchronized long nextSegmentId() {
    return nextSegmentId;
  }

  /**
   * Replaces segments by others with the same records; the growing segment stays the last. This is
   * right after a failed entry, too: the view is as it was before the entry.
   */
  synchronized void replace(UnaryOperator<List<SegmentView>> replacement) {
    requireOpen();
    publish(view.position(), view.writers(), replacement.apply(view.segments()));
  }

  /**
   * Refuses readers and writers from now on and lets go of its segments; those that are reading
   * finish.
   */
  synchronized void close(Ending how) {
    if (ending != null) {
      return;
    }
    ending = how;
    view.segments().forEach(segment -> segment.segment().release());
    view.close();
    memory.release();
  }

  /** A view of other segments, which its user closes; it holds the same memory. */
  synchronized EngineView viewOf(
      LogPosition position, Writers writers, List<SegmentView> segments) {
    requireOpen();
    memory.retain();
    return EngineView.of(position, writers, segments, memory::release);
  }

  private void publish(LogPosition position, Writers writers, List<SegmentView> segments) {
    EngineView before = view;
    memory.retain();
    view = EngineView.of(position, writers, segments, memory::release);
    growingBytes = growing().mapToLong(GrowingSegment::bytes).sum();
    before.close();
  }

  void requireOpen() {
    Ending end = ending;
    if (end != null) {
      throw end.error("the collection");
    }
  }

  private void requireUsable() {
    requireOpen();
    if (failure != null) {
      throw new VicinalException(
          ErrorCode.READ_ONLY,
          "the collection takes no more entries since applying one failed; open it again",
          failure);
    }
  }

  private static SegmentView empty(GrowingSegment growing) {
    return new SegmentView(growing, growing.rows(), new RoaringBitmap());
  }
}
