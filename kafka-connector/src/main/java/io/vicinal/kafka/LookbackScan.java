package io.vicinal.kafka;

import io.vicinal.formats.UndecidedTombstone;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Scans a topic for a row that shows whether a tombstone's key is an id. In each owned partition,
 * the consumer seeks back, and seeks further back whenever it reaches the stored offset without
 * such a row. Finally it reads ahead for a while. The scanned messages are decoded only for their
 * evidence, and then dropped.
 *
 * <p>It goes through the reader's own consumer, since only a worker of Kafka Connect can apply its
 * converters and transformations.
 */
final class LookbackScan {
  /** How long later messages and the readers of other partitions are waited for. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** The same for earlier messages. A worker does not tell of markers at a partition's end. */
  private static final Duration REREAD_TIMEOUT = Duration.ofMinutes(1);

  private static final long FIRST_REACH = 1_000;
  private static final long GROWTH = 16;

  private final UndecidedTombstone tombstone;
  private final Map<PartitionPipeline<?>, Reach> reaches = new HashMap<>();
  private long lastProgress;

  LookbackScan(UndecidedTombstone tombstone) {
    this.tombstone = tombstone;
  }

  /**
   * Takes the next step in the topic's pipelines, all of which are looking back.
   *
   * @return whether it is over; not before all rows in reach have had their say
   * @throws UndecidedTombstone if no row was found, and the reader is a new one
   */
  boolean advance(Collection<? extends PartitionPipeline<?>> pipelines, long now) {
    if (pipelines.stream().allMatch(pipeline -> pipeline.undecided().isEmpty())) {
      // The tombstone's partition has another owner.
      return true;
    }
    boolean decided = !reaches.isEmpty() && tombstone.isDecidedByAnyReader();
    boolean rereading = false;
    for (PartitionPipeline<?> pipeline : pipelines) {
      Reach reach = reaches.computeIfAbsent(pipeline, Reach::new);
      if (reach.hasMoved() || (!decided && reach.extend())) {
        lastProgress = now;
      }
      rereading |= reach.isRereading();
    }
    if (now - lastProgress >= (rereading ? REREAD_TIMEOUT : TIMEOUT).toNanos()) {
      tombstone.settle();
      return true;
    }
    return decided && !rereading;
  }

  /** The offsets of a partition that are read again: from one, up to the stored one. */
  private static final class Reach {
    private final PartitionPipeline<?> pipeline;
    private long from;
    private long seen = -1;
    private boolean exhausted;

    Reach(PartitionPipeline<?> pipeline) {
      this.pipeline = pipeline;
      this.from = pipeline.stored();
    }

    boolean isRereading() {
      return pipeline.received() < pipeline.stored();
    }

    /** Whether it is rereading, and got further since the last call. */
    boolean hasMoved() {
      long before = seen;
      seen = pipeline.received();
      return isRereading() && seen != before;
    }

    /** Goes further back, or finds that it cannot; false if neither is due. */
    boolean extend() {
      if (exhausted || isRereading()) {
        return false;
      }
      long reach = Math.max(FIRST_REACH, GROWTH * (pipeline.stored() - from));
      long further = Math.max(pipeline.beginning(), pipeline.stored() - reach);
      exhausted = further >= from;
      if (!exhausted) {
        from = further;
        pipeline.seek(from);
      }
      return true;
    }
  }
}
