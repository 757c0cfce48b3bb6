package io.vicinal.core.engine.collection;

import io.vicinal.core.engine.Lifetime;
import io.vicinal.core.engine.view.EngineView;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.engine.write.EngineState;
import io.vicinal.core.memory.GrowingSegments;
import io.vicinal.core.memory.Resident;
import io.vicinal.core.memory.Residents;
import io.vicinal.core.segment.SealedSegment;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Seals an engine's growing segment early under memory pressure, and loads its indexes back to the
 * heap when the pressure is over. Thread safe.
 */
final class MemoryReclaimer implements GrowingSegments.Owner {
  private static final Logger logger = LoggerFactory.getLogger(MemoryReclaimer.class);

  private final Maintenance maintenance;
  private final EngineState state;
  private final String location;
  private final Lifetime lifetime;
  private final Residents residents;

  MemoryReclaimer(Maintenance maintenance, EngineState state, Lifetime lifetime, String location) {
    this.maintenance = maintenance;
    this.state = state;
    this.lifetime = lifetime;
    this.location = location;
    this.residents = state.budget().residents();
  }

  @Override
  public long growingBytes() {
    return state.account().growingBytes();
  }

  @Override
  public long openBytes() {
    return maintenance.isSealing() ? 0 : growingBytes();
  }

  @Override
  public boolean hasOverlays() {
    return maintenance.hasOverlays();
  }

  @Override
  public void sealLater() {
    maintenance.sealLater();
  }

  @Override
  public boolean seal() {
    try {
      maintenance.checkpoint();
      return true;
    } catch (RuntimeException e) {
      // Nothing is lost: the log still has the entries.
      if (!lifetime.hasEnded()) {
        logger.error("sealing {} to free memory failed and will be retried", location, e);
      }
      return lifetime.hasEnded();
    }
  }

  /** Whether there is room for an index that had to leave the heap. */
  boolean canRestore() {
    try (EngineView view = state.acquire()) {
      List<Resident> indexes = indexes(view);
      indexes.forEach(residents::recount);
      return indexes.stream().anyMatch(residents::canRestore);
    }
  }

  /** Reads such indexes back, as far as there is room. */
  synchronized void restore() {
    try (EngineView view = state.acquire()) {
      for (Resident index : indexes(view)) {
        if (!lifetime.hasEnded()) {
          residents.restore(index);
        }
      }
    }
  }

  /** Waits for {@link #restore}, which reads the engine's files. */
  synchronized void leave() {
    state.budget().growing().remove(this);
  }

  private static List<Resident> indexes(EngineView view) {
    return view.segments().stream()
        .map(SegmentView::segment)
        .filter(SealedSegment.class::isInstance)
        .flatMap(segment -> ((SealedSegment) segment).residents().stream())
        .toList();
  }
}
