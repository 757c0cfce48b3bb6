package io.vicinal.spark.verify;

import io.vicinal.api.CollectionSpec;
import io.vicinal.arrow.digest.RangeDigests;
import io.vicinal.arrow.digest.RecordHash;
import io.vicinal.client.verify.ComparedColumns;
import io.vicinal.client.verify.RepairPlan;
import java.util.BitSet;
import org.apache.spark.api.java.JavaPairRDD;

/** Holds one state of a collection or an index directory while it is verified. On the driver. */
interface Target extends AutoCloseable {
  /**
   * Counts what a repair did.
   *
   * @param undone the inserted records that were deleted again; they are not among the records
   */
  record Repaired(long records, long undone) {
    static final Repaired NOTHING = new Repaired(0, 0);
  }

  String name();

  CollectionSpec spec();

  RangeDigests ranges(ComparedColumns columns);

  /** The digest of each record in some ranges, by its id as text. */
  JavaPairRDD<String, RecordHash> records(ComparedColumns columns, BitSet ranges);

  /** Repairs the findings of some ranges, if the guard of the options accepts their plan. */
  Repaired repair(
      RepairPlan plan,
      JavaPairRDD<String, Finding> findings,
      BitSet ranges,
      Source source,
      VerifyOptions options);

  @Override
  void close();
}
