package io.vicinal.spark.verify;

import io.vicinal.api.CollectionSpec;
import io.vicinal.arrow.digest.RangeDigests;
import io.vicinal.arrow.digest.RecordHash;
import io.vicinal.spark.connection.SerialSpec;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import org.apache.spark.api.java.JavaPairRDD;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import scala.Tuple2;

/** Computes the digests of a DataFrame on executors. Keys are ids as text. */
record HashedRows(JavaRDD<InternalRow> rows, RowHasher hasher) {
  /** See {@link RowHasher} for the parameters. */
  static HashedRows of(
      Dataset<Row> rows,
      CollectionSpec spec,
      List<String> fields,
      SortedMap<String, String> embedded) {
    return new HashedRows(
        rows.queryExecution().toRdd().toJavaRDD(),
        new RowHasher(SerialSpec.of(spec), rows.schema(), fields, embedded));
  }

  RangeDigests ranges() {
    return rows.mapPartitions(hasher::ranges)
        .treeAggregate(new RangeDigests(), RangeDigests::merge, RangeDigests::merge);
  }

  /** The digest and a copy of each row in some ranges. */
  JavaPairRDD<String, Tuple2<RecordHash, InternalRow>> in(BitSet ranges) {
    RowHasher task = hasher;
    return rows.mapPartitionsToPair(partition -> task.records(partition, ranges));
  }
}
