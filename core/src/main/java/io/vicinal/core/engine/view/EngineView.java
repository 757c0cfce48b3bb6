package io.vicinal.core.engine.view;

import io.vicinal.api.internal.schema.SchemaMapping;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.engine.Lifetime;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.rows.ReferenceCount;
import io.vicinal.core.transaction.TransactionState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds what a reader sees: all segments after one log entry and before the next. Immutable. The
 * rows stay readable while the view is retained.
 */
public final class EngineView implements AutoCloseable {
  private final LogPosition position;
  private final TransactionState transactions;
  private final SchemaVersion schema;
  private final List<SegmentView> segments;
  private final ReferenceCount users;

  /** The last result of {@link #as}: most readers know the same schema. */
  private volatile @Nullable EngineView projection;

  private EngineView(
      LogPosition position,
      TransactionState transactions,
      SchemaVersion schema,
      List<SegmentView> segments,
      Runnable freed) {
    this.position = position;
    this.transactions = transactions;
    this.schema = schema;
    this.segments = List.copyOf(segments);
    this.users =
        new ReferenceCount(() -> {
          SegmentView.overlays(this.segments).forEach(VectorOverlay::release);
          this.segments.forEach(segment -> segment.rows().release());
          freed.run();
        });
  }

  private EngineView(EngineView stored, SchemaVersion schema) {
    this.position = stored.position;
    this.transactions = stored.transactions;
    this.schema = schema;
    this.segments = SegmentView.as(stored.segments, schema);
    this.users = stored.users;
  }

  /** A view with one user, the caller; {@code freed} runs after the last has gone. */
  public static EngineView of(
      LogPosition position,
      TransactionState transactions,
      SchemaVersion schema,
      List<SegmentView> segments,
      Runnable freed) {
    segments.forEach(segment -> segment.rows().retain());
    SegmentView.overlays(segments).forEach(VectorOverlay::retain);
    return new EngineView(position, transactions, schema, segments, freed);
  }

  /** The last entry that it contains. */
  public LogPosition position() {
    return position;
  }

  /** The number of that entry. */
  public long sequenceNumber() {
    return position.sequenceNumber();
  }

  /** What is known of transactions up to that entry. */
  public TransactionState transactions() {
    return transactions;
  }

  /** The newest schema that an entry up to this one was written in, or that of {@link #as}. */
  public SchemaVersion schema() {
    return schema;
  }

  /**
   * This view with every segment in one version of the schema, which must have no {@linkplain
   * SchemaMapping#lostColumn lost column}. A user of either view is a user of both.
   */
  public EngineView as(SchemaVersion version) {
    EngineView known = projection;
    if (known == null || !known.schema.ref().equals(version.ref())) {
      known = new EngineView(this, version);
      projection = known;
    }
    return known;
  }

  /** The segments, the oldest first, each in the schema that it was written in; see {@link #as}. */
  public List<SegmentView> segments() {
    return segments;
  }

  /** Adds a user unless the last one has gone; says whether it did. */
  public boolean tryRetain() {
    return users.tryRetain();
  }

  /** This view, for one more user; the caller is one. */
  public EngineView shared() {
    users.retain();
    return this;
  }

  /** Removes a user. */
  @Override
  public void close() {
    users.release();
  }

  public long liveRows() {
    return segments.stream().mapToLong(SegmentView::liveRows).sum();
  }

  public long deletedRows() {
    return segments.stream().mapToLong(segment -> segment.deleted().getCardinality()).sum();
  }

  /** Makes trial searches in the segments where some are due, until the engine ends. */
  public void calibrate(String field, Lifetime lifetime) {
    for (SegmentView segment : segments()) {
      VectorIndex index = segment.segment().index(field);
      int vectors = segment.ordinals(field).size();
      if (index.isCalibrationDue(vectors) && !lifetime.hasEnded()) {
        index.calibrate(vectors, lifetime::requireOpen);
      }
    }
  }
}
