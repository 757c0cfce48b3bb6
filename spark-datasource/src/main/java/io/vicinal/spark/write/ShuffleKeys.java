package io.vicinal.spark.write;

import io.vicinal.api.Attribute;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.VicinalException;
import io.vicinal.core.key.KeyShards;
import io.vicinal.core.key.Keys;
import io.vicinal.spark.columns.SparkValues;
import io.vicinal.spark.columns.StoredTypes;
import java.io.CharConversionException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.unsafe.hash.Murmur3_x86_32;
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
 * nothing else. So it is for a TIME in the key before Spark 4.1, which shows it as a number.
 */
final class ShuffleKeys {

  private static final int SEED_OF_SPARK = 42;

  private final int[] byTask;
  private final PrimaryKey primaryKey;

  /** For rows that begin with the columns of a primary key, which are of these types. */
  ShuffleKeys(List<DataType> keyTypes, int tasks) {
    this.primaryKey =
        new PrimaryKey(
            IntStream.range(0, keyTypes.size())
                .mapToObj(i ->
                    new Attribute("c" + i, StoredTypes.attribute(keyTypes.get(i)).orElseThrow()))
                .toList());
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

  /** What a row is shuffled by. */
  int of(InternalRow row) {
    List<@Nullable Object> values = new ArrayList<>();
    try {
      for (Attribute column : primaryKey.columns()) {
        values.add(SparkValues.read(column.type(), row, values.size()));
      }
      return byTask[KeyShards.of(Keys.of(primaryKey.id(values)), byTask.length)];
    } catch (VicinalException | CharConversionException noId) {
      // Its task refuses the row, as the option on-error says.
      return byTask[0];
    }
  }
}
