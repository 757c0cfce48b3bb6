package io.vicinal.core.engine.memory;

import static io.vicinal.core.memory.MemoryBudget.describe;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Storage;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.core.engine.growing.GrowingSegment;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.engine.view.VectorOverlay;
import io.vicinal.core.manifest.Tombstones;
import io.vicinal.core.memory.Demand;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.memory.Reservation;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.vector.HeapVectors;
import java.util.List;
import java.util.Optional;

/**
 * Charges the records of one engine to the memory budget, and tells whether more fit. Sealed
 * segments are charged by themselves, as they may outlive the engine's view.
 *
 * <p>{@link #count} and {@link #close} are called under the monitor of the engine's state, the rest
 * by any thread.
 */
public final class MemoryAccount {
  private final MemoryBudget budget;
  private final Reservation growing;
  private volatile List<VectorField> inMemory;
  private volatile Demand demand = Demand.NONE;
  private volatile long filledRowBytes;

  public MemoryAccount(MemoryBudget budget, CollectionSchema schema) {
    this.budget = budget;
    this.growing = budget.charge(MemoryPart.GROWING, 0);
    this.inMemory = inMemory(schema);
  }

  /** Takes the storage of the fields from a new schema. */
  public void follow(CollectionSchema schema) {
    inMemory = inMemory(schema);
  }

  private static List<VectorField> inMemory(CollectionSchema schema) {
    return schema.vectorFields().stream()
        .filter(field -> field.storage() == Storage.MEMORY)
        .toList();
  }

  public MemoryBudget budget() {
    return budget;
  }

  /**
   * Bytes of the overlays and of the segments that are not sealed, with the room that their indexes
   * have for more.
   */
  public long growingBytes() {
    return growing.bytes();
  }

  /** The sum of {@link SegmentView#filledRowBytes}. */
  public long filledRowBytes() {
    return filledRowBytes;
  }

  /** What the present records cannot do without. */
  public Demand demand() {
    return demand;
  }

  /** Tells the budget of the segments of a new view, and of the tombstones beside them. */
  public void count(List<SegmentView> segments, Tombstones tombstones) {
    long bytes = SegmentView.overlays(segments).mapToLong(VectorOverlay::bytes).sum();
    Demand total = new Demand(tombstones.heapBytes(), 0);
    for (SegmentView view : segments) {
      if (view.segment() instanceof SealedSegment sealed) {
        total = total.plus(sealed.demand(view.liveRows()));
      } else if (view.rows().count() > 0) {
        bytes += ((GrowingSegment) view.segment()).bytes();
        total = total.plus(new Demand(0, requested(view.liveRows())));
      }
    }
    growing.set(bytes);
    long filled = segments.stream().mapToLong(SegmentView::filledRowBytes).sum();
    budget.growing().addFilledRowBytes(filled - filledRowBytes);
    filledRowBytes = filled;
    budget.addDemand(total.minus(demand));
    demand = total;
  }

  private long requested(int rows) {
    return inMemory.stream().mapToLong(field -> HeapVectors.bytes(field.dimension(), rows)).sum();
  }

  /** Why the engine can take no more records; empty if it can. It may wait for a seal. */
  public Optional<VicinalException> refusal() {
    Demand all = budget.demand();
    long limit = budget.limit(MemoryPart.SEALED);
    if (all.floor() > limit) {
      return refusal(
          "tombstones and the checksums and norms of segments take " + share(all.floor(), limit),
          "delete records or drop a collection, or " + budget.moreMemory());
    }
    List<VectorField> fields = inMemory;
    if (!fields.isEmpty() && all.heap() > limit) {
      return refusal(
          "vector field '%s' has storage 'memory', and such fields take %s"
              .formatted(fields.get(0).name(), share(all.heap(), limit)),
          "change its storage to 'auto', delete records, or " + budget.moreMemory());
    }
    long unsealed = budget.used(MemoryPart.GROWING);
    if (unsealed / 2 > budget.limit(MemoryPart.GROWING) && !budget.growing().makeRoom()) {
      return refusal(
          "segments cannot be sealed, and take "
              + share(unsealed, budget.limit(MemoryPart.GROWING)),
          "see the log for why, such as a full disk");
    }
    return Optional.empty();
  }

  private static String share(long bytes, long limit) {
    return describe(bytes) + " of the " + describe(limit) + " that there is room for";
  }

  /** Not TOO_LARGE, for which connectors blame the record: they wait and send these again. */
  private static Optional<VicinalException> refusal(String cause, String remedy) {
    return Optional.of(
        new VicinalException(
            ErrorCode.OVERLOADED,
            "not enough memory for more records: "
                + cause
                + "; "
                + remedy
                + ". Searches and deletes go on"));
  }

  /** Gives back all that it has counted. */
  public void close() {
    count(List.of(), Tombstones.NONE);
    growing.close();
  }
}
