package io.vicinal.spark.write;

import io.vicinal.core.segment.KeyShards;
import io.vicinal.core.segment.Keys;
import java.io.Serializable;
import java.util.BitSet;
import org.apache.spark.unsafe.hash.Murmur3_x86_32;
import org.apache.spark.unsafe.types.UTF8String;
import org.jspecify.annotations.Nullable;

/**
 * What rows are shuffled by, so that each task has an equal share of one shard. Immutable.
 *
 * <p>The task of an id is the shard that it would have among as many shards as there are tasks.
 * These are a multiple of the shards, so the ids of a task are all of the same real one.
 *
 * <p>Spark takes no number of a task: it hashes what it is given, which for the numbers themselves
 * would leave a third of the tasks idle and give others several shards. So the key of a task is a
 * number that Spark hashes to it. Should Spark hash otherwise one day, the balance is lost and
 * nothing else.
 */
final class ShuffleKeys implements Serializable {
  private static final long serialVersionUID = 1L;

  private static final int SEED_OF_SPARK = 42;

  private final int[] byTask;

  ShuffleKeys(int tasks) {
    this.byTask = new int[tasks];
    BitSet found = new BitSet(tasks);
    for (int key = 0; found.nextClearBit(0) < tasks; key++) {
      int task = Math.floorMod(Murmur3_x86_32.hashInt(key, SEED_OF_SPARK), tasks);
      byTask[task] = key;
      found.set(task);
    }
  }

  int tasks() {
    return byTask.length;
  }

  /**
   * The key of a row.
   *
   * @param id a number or a text; one that no record can have is left for the task to refuse
   */
  int of(@Nullable Object id) {
    return byTask[id == null ? 0 : KeyShards.of(storeKey(id), byTask.length)];
  }

  private static long storeKey(Object id) {
    if (id instanceof Long number) {
      return number;
    }
    UTF8String text = id instanceof UTF8String given ? given : UTF8String.fromString((String) id);
    return Keys.hash(text.getBytes());
  }
}
