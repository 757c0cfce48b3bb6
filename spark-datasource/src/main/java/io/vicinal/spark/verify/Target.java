package io.vicinal.spark.verify;

import io.vicinal.api.CollectionSpec;
import io.vicinal.arrow.digest.RangeDigests;
import io.vicinal.arrow.digest.RecordHash;
import io.vicinal.client.verify.ComparedColumns;
import io.vicinal.spark.sync.StoredModel;
import java.util.BitSet;
import org.apache.spark.api.java.JavaPairRDD;

/** Holds one state of a collection or an index directory while it is verified. On the driver. */
interface Target extends AutoCloseable {
  String name();

  CollectionSpec spec();

  RangeDigests ranges(ComparedColumns columns);

  /** The digest of each record in some ranges, by its id as text. */
  JavaPairRDD<String, RecordHash> records(ComparedColumns columns, BitSet ranges);

  /** Repairs the findings of some ranges, and returns the number of repaired records. */
  long repair(
      JavaPairRDD<String, Finding> findings, BitSet ranges, Source source, StoredModel model);

  @Override
  void close();
}
