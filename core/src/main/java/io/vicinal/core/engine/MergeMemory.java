package io.vicinal.core.engine;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Storage;
import io.vicinal.api.VectorField;
import io.vicinal.core.hnsw.IndexMerge;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.memory.Reservation;
import io.vicinal.core.segment.SealedSegment;
import java.util.ArrayList;
import java.util.List;

/**
 * Fits compactions into the memory budget: one that does not fit loses sources, and is put off if
 * that does not help. For the thread that compacts, but for {@link #isPutOff}.
 */
final class MergeMemory {
  /** Of a row while the keys are sorted. */
  private static final int KEY_BYTES = 64;

  /** So many chunks of rows fit into the share of merges. */
  private static final int CHUNKS = 8;

  private final CollectionSchema schema;
  private final MemoryBudget budget;
  private final ChunkLimits limits;
  private volatile boolean isPutOff;

  MergeMemory(CollectionSchema schema, MemoryBudget budget) {
    this.schema = schema;
    this.budget = budget;
    this.limits =
        ChunkLimits.of(
            schema, Math.min(budget.limit(MemoryPart.MERGES), budget.limits().direct()) / CHUNKS);
  }

  /** Those of the chunks in which the rows are copied. */
  ChunkLimits limits() {
    return limits;
  }

  /** Whether the last choice left out a compaction for which there may be room later. */
  boolean isPutOff() {
    return isPutOff;
  }

  /**
   * The next compaction that pays and fits, or one without sources.
   *
   * @param reservation gets the bytes that it needs
   */
  Compaction choose(List<SegmentView> segments, Reservation reservation) {
    isPutOff = false;
    List<SegmentView> candidates = new ArrayList<>(segments);
    for (Compaction wanted = Compaction.choose(candidates);
        !wanted.isEmpty();
        wanted = Compaction.choose(candidates)) {
      List<SegmentView> sources = wanted.sources();
      // To rewrite one of several alone would gain nothing.
      int fewest = Math.min(2, sources.size());
      for (int count = sources.size(); count >= fewest; count--) {
        if (reservation.tryResize(bytes(sources.subList(0, count)))) {
          return new Compaction(sources.subList(0, count));
        }
      }
      isPutOff |= bytes(sources.subList(0, fewest)) <= budget.limit(MemoryPart.MERGES);
      candidates.removeIf(each -> each.segment() == sources.get(0).segment());
    }
    return new Compaction(List.of());
  }

  /**
   * A field as it is merged: with copies of its vectors, on which that is faster, if they may be on
   * the heap and there is room without anything giving way; otherwise mapped.
   *
   * @param reservation of the compaction; it grows by the copies
   */
  VectorField placed(VectorField field, int rows, Reservation reservation) {
    VectorField copied = field.with(Storage.MEMORY);
    VectorField mapped = field.with(Storage.MAPPED);
    long copies = IndexMerge.memoryNeeded(copied, rows) - IndexMerge.memoryNeeded(mapped, rows);
    boolean copy =
        field.storage() != Storage.MAPPED
            && budget.residents().hasRoom(copies)
            && reservation.tryResize(reservation.bytes() + copies);
    return copy ? copied : mapped;
  }

  /** About the most that merging segments takes at one time, beside the segments themselves. */
  private long bytes(List<SegmentView> sources) {
    int rows = sources.stream().mapToInt(SegmentView::liveRows).sum();
    long rowBytes = 0;
    long bytes = (long) KEY_BYTES * rows;
    for (SegmentView source : sources) {
      SealedSegment segment = (SealedSegment) source.segment();
      double live = source.liveRows() / (double) source.rows().count();
      rowBytes += (long) (live * segment.rowBytes());
      bytes += (long) (live * (segment.memory().postings() + segment.demand(0).decrypted()));
    }
    for (VectorField field : schema.vectorFields()) {
      bytes += IndexMerge.memoryNeeded(field.with(Storage.MAPPED), rows);
    }
    return bytes + Math.min(rowBytes, limits.bytes());
  }
}
