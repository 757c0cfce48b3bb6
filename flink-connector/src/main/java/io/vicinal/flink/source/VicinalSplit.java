package io.vicinal.flink.source;

import io.vicinal.api.ChangeRange;
import java.util.Optional;
import org.apache.flink.api.connector.source.SourceSplit;

/**
 * The ids of one hash, and how far their rows are read. Public because Flink's interfaces name it.
 *
 * <p>Of a snapshot it is a shard, and ends with its records. Of a changelog it never ends: it goes
 * from range to range, and <em>rests</em> between them, in the range from a position to itself.
 */
public final class VicinalSplit implements SourceSplit {
  private final int part;
  private final int parts;
  private final ChangeRange range;
  private final Fingerprints emitted;

  VicinalSplit(int part, int parts, ChangeRange range, Fingerprints emitted) {
    this.part = part;
    this.parts = parts;
    this.range = range;
    this.emitted = emitted;
  }

  @Override
  public String splitId() {
    return Integer.toString(part);
  }

  int part() {
    return part;
  }

  int parts() {
    return parts;
  }

  ChangeRange range() {
    return range;
  }

  /** The ids whose rows of this range are emitted. The reader adds to it. */
  Fingerprints emitted() {
    return emitted;
  }

  boolean isResting() {
    return range.from().equals(Optional.of(range.to()));
  }

  /** This split before the range that follows its own; resting if that ends where it begins. */
  VicinalSplit onTo(String position) {
    return new VicinalSplit(
        part, parts, ChangeRange.between(range.to(), position), new Fingerprints());
  }

  /** This split as it is now, for a checkpoint. */
  VicinalSplit copy() {
    return new VicinalSplit(part, parts, range, new Fingerprints(emitted.toArray()));
  }

  @Override
  public String toString() {
    return "part %d of %d%s up to %s, after %d ids"
        .formatted(
            part,
            parts,
            range.from().map(from -> " from " + from).orElse(""),
            range.to(),
            emitted.size());
  }
}
