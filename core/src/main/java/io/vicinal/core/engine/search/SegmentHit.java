package io.vicinal.core.engine.search;

import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Refers to a row of a local segment. Most hits lose to others, and their ids are never read. */
final class SegmentHit implements Hit {
  private final float distance;
  private final SearchedRows source;
  private final int row;
  private @Nullable RecordId id;

  @SuppressWarnings("UnusedVariable") // Keeps the compiler from dropping the loads that prefetch.
  private int touched;

  SegmentHit(float distance, SearchedRows source, int row) {
    this.distance = distance;
    this.source = source;
    this.row = row;
  }

  @Override
  public float distance() {
    return distance;
  }

  @Override
  public RecordId id() {
    if (id == null) {
      id = source.id(row);
    }
    return id;
  }

  @Override
  public Optional<Object> group() {
    return source.group(row);
  }

  @Override
  public void copyVector(float[] into) {
    source.copyVector(row, into);
  }

  @Override
  public VectorRecord read() {
    return source.read(row);
  }

  @Override
  public void prefetch(int step) {
    touched += source.prefetch(row, step);
  }
}
