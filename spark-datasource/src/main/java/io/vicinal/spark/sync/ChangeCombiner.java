package io.vicinal.spark.sync;

import io.vicinal.spark.interop.Conversions;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.interop.Spark40;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.spark.SparkEnv;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.rdd.RDD;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;

/**
 * Cancels equal removed and added rows before they are shuffled, like a combiner of MapReduce. What
 * it misses, {@link NetChanges} cancels. Rows end with a digest and a sign. For one task.
 */
final class ChangeCombiner {
  /** What all tasks of an executor may hold; Spark leaves 0.4 to objects like these. */
  private static final double HEAP_SHARE = 0.125;

  /** The objects around the bytes of a held row. */
  private static final int ENTRY_BYTES = 120;

  private final StructType columns;
  private final int[] key;
  private final Map<Long, InternalRow> removed = new HashMap<>();
  private long room;

  private ChangeCombiner(StructType columns, int[] key) {
    this.columns = columns;
    this.key = key;
    Runtime jvm = Runtime.getRuntime();
    int tasks = SparkEnv.get().conf().getInt("spark.executor.cores", jvm.availableProcessors());
    this.room = (long) (HEAP_SHARE * jvm.maxMemory() / tasks);
  }

  /** What is left of some groups of changes, each of which one task reads. */
  static Dataset<Row> combine(List<Dataset<Row>> groups, List<String> key) {
    SparkSession session = groups.get(0).sparkSession();
    StructType columns = groups.get(0).schema().asNullable();
    int[] ordinals = key.stream().mapToInt(columns::fieldIndex).toArray();
    // As RDDs: SQL's union may merge children of one partition into one task.
    List<RDD<InternalRow>> tasks =
        groups.stream().map(group -> group.coalesce(1).queryExecution().toRdd()).toList();
    JavaRDD<InternalRow> left =
        session
            .sparkContext()
            .union(Seqs.of(tasks), tasks.get(0).elementClassTag())
            .toJavaRDD()
            .mapPartitions(rows -> new ChangeCombiner(columns, ordinals).leftOf(rows));
    return Spark40.rows(session, left.rdd(), columns);
  }

  private Iterator<InternalRow> leftOf(Iterator<InternalRow> rows) {
    Iterator<InternalRow> passed =
        Conversions.toJava(Conversions.toScala(rows).filter(this::passes));
    return new Iterator<>() {
      private @Nullable Iterator<InternalRow> unmatched;

      @Override
      public boolean hasNext() {
        return source().hasNext();
      }

      @Override
      public InternalRow next() {
        return source().next();
      }

      private Iterator<InternalRow> source() {
        if (unmatched == null && !passed.hasNext()) {
          unmatched = removed.values().iterator();
        }
        return unmatched == null ? passed : unmatched;
      }
    };
  }

  /** Holds a removed row back while there is room, and drops an added row together with it. */
  private boolean passes(InternalRow row) {
    long digest = NetChanges.digestOf(row);
    InternalRow held = removed.get(digest);
    if (NetChanges.signOf(row) > 0) {
      if (held == null || !haveOneKey(row, held)) {
        return true;
      }
      removed.remove(digest);
    } else {
      if (held != null || room <= 0) {
        return true;
      }
      removed.put(digest, row.copy());
      room -= ENTRY_BYTES + ((UnsafeRow) row).getSizeInBytes();
    }
    return false;
  }

  private boolean haveOneKey(InternalRow one, InternalRow other) {
    for (int ordinal : key) {
      DataType type = columns.apply(ordinal).dataType();
      if (!Objects.deepEquals(one.get(ordinal, type), other.get(ordinal, type))) {
        return false;
      }
    }
    return true;
  }
}
