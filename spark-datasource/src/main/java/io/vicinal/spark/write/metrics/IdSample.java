package io.vicinal.spark.write.metrics;

import io.vicinal.api.RecordId;
import io.vicinal.core.key.Keys;
import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.XXH64;
import org.apache.spark.sql.connector.write.WriterCommitMessage;

/**
 * The ids that a task has written, to tell how many rows of a job replace each other.
 *
 * <p>It keeps a 64-bit hash of each id, up to a task's share of {@value #HASHES_OF_JOB}. Beyond
 * that it keeps only hashes with so many leading zeros that they fit, each of which stands for a
 * power of two of rows (adaptive sampling). All tasks choose the same hashes, so the count is exact
 * for small jobs, an estimate for large ones, and never above zero without a repeated id.
 */
public final class IdSample implements Serializable {
  private static final long serialVersionUID = 1L;

  private static final int HASHES_OF_JOB = 1 << 22;
  private static final int FEWEST_HASHES = 1 << 10;

  private final int capacity;
  private long[] hashes = new long[0];
  private int size;
  private int zeros;
  private long repeats;

  /** The message of a task that has such a sample. */
  public interface Holder extends WriterCommitMessage {
    IdSample ids();
  }

  /** For one of so many tasks. */
  public IdSample(int tasks) {
    this.capacity = Math.max(FEWEST_HASHES, HASHES_OF_JOB / Math.max(1, tasks));
  }

  /** The rows of all tasks that have the id of another one. */
  static long repeats(List<IdSample> tasks) {
    IdSample job = new IdSample(1);
    job.zeros = tasks.stream().mapToInt(task -> task.zeros).max().orElse(0);
    job.repeats = tasks.stream().mapToLong(task -> task.repeats).sum();
    job.hashes =
        tasks.stream().flatMapToLong(task -> Arrays.stream(task.hashes, 0, task.size)).toArray();
    job.size = job.hashes.length;
    job.compact();
    return job.repeats;
  }

  public void add(RecordId id) {
    long hash = XXH64.hashLong(Keys.of(id), 0);
    if (size == hashes.length) {
      makeRoom();
    }
    if (Long.numberOfLeadingZeros(hash) >= zeros) {
      hashes[size++] = hash;
    }
  }

  /** This sample as it is sent to the driver. */
  public IdSample finish() {
    compact();
    hashes = Arrays.copyOf(hashes, size);
    return this;
  }

  private void makeRoom() {
    if (size < capacity) {
      hashes = Arrays.copyOf(hashes, Math.min(capacity, Math.max(FEWEST_HASHES, 2 * size)));
      return;
    }
    compact();
    while (size > capacity / 4 * 3) {
      zeros++;
      compact();
    }
  }

  /** Drops the hashes that are not sampled, and counts and drops those that are repeated. */
  private void compact() {
    Arrays.sort(hashes, 0, size);
    int kept = 0;
    for (int i = 0; i < size; i++) {
      if (kept > 0 && hashes[i] == hashes[kept - 1]) {
        repeats += 1L << zeros;
      } else if (Long.numberOfLeadingZeros(hashes[i]) >= zeros) {
        hashes[kept++] = hashes[i];
      }
    }
    size = kept;
  }
}
