package io.vicinal.arrow.digest;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Sums the digests of records by key range. A sum does not depend on the order of the records, so
 * the sums of any shards or partitions can be added. For one thread.
 */
public final class RangeDigests implements Serializable {
  static final int RANGE_BITS = 12;

  /** The number of key ranges. */
  public static final int RANGES = 1 << RANGE_BITS;

  private static final long serialVersionUID = 1L;

  private final long[] counts = new long[RANGES];
  private final long[] sums = new long[RANGES];
  private @Nullable Long highestVersion;

  /** Adds all records of a batch. */
  public void add(HashedBatch batch) {
    for (int row = 0; row < batch.rows(); row++) {
      RecordHash hash = batch.hash(row);
      add(batch.range(row), 1, Xxh64.hash(hash.vectors(), hash.attributes()));
      hash.version().ifPresent(this::noteVersion);
    }
  }

  void add(int range, long count, long sum) {
    counts[range] += count;
    sums[range] += sum;
  }

  /** Adds the records of other digests, and returns this object. */
  public RangeDigests merge(RangeDigests other) {
    for (int range = 0; range < RANGES; range++) {
      add(range, other.counts[range], other.sums[range]);
    }
    other.highestVersion().ifPresent(this::noteVersion);
    return this;
  }

  private void noteVersion(long version) {
    if (highestVersion == null || version > highestVersion) {
      highestVersion = version;
    }
  }

  /** The highest version in the hashed batches. The digests that a node sends have none. */
  public OptionalLong highestVersion() {
    return highestVersion == null ? OptionalLong.empty() : OptionalLong.of(highestVersion);
  }

  /** The number of records in all ranges. */
  public long records() {
    return Arrays.stream(counts).sum();
  }

  long count(int range) {
    return counts[range];
  }

  long sum(int range) {
    return sums[range];
  }

  /** The ranges in which the two sides do not have the same records. */
  public BitSet differingFrom(RangeDigests other) {
    BitSet differing = new BitSet(RANGES);
    for (int range = 0; range < RANGES; range++) {
      differing.set(
          range, counts[range] != other.counts[range] || sums[range] != other.sums[range]);
    }
    return differing;
  }

  /**
   * Divides the differing ranges into groups. Both sides together have at most {@code maxRecords}
   * in a group, unless it is a single range.
   */
  public List<BitSet> differingGroups(RangeDigests other, long maxRecords) {
    List<BitSet> groups = new ArrayList<>();
    long room = 0;
    for (int range : differingFrom(other).stream().toArray()) {
      long records = counts[range] + other.counts[range];
      if (records > room) {
        groups.add(new BitSet(RANGES));
        room = maxRecords;
      }
      groups.get(groups.size() - 1).set(range);
      room -= records;
    }
    return groups;
  }
}
