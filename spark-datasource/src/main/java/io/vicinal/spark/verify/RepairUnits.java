package io.vicinal.spark.verify;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DocumentKey;
import io.vicinal.api.RecordId;
import java.util.List;
import java.util.stream.StreamSupport;
import org.apache.spark.api.java.JavaPairRDD;
import org.apache.spark.api.java.JavaRDD;
import scala.Tuple2;

/** Groups the keys that are repaired together: the chunks of a document, or else each key alone. */
final class RepairUnits {
  private RepairUnits() {}

  static <T> JavaRDD<Iterable<Tuple2<String, T>>> of(
      JavaPairRDD<String, T> keyed, CollectionSchema schema) {
    return Chunking.in(schema).isEmpty()
        ? keyed.map(each -> List.of(each))
        : keyed.groupBy(each -> DocumentKey.first(RecordId.of(each._1())).toString()).values();
  }

  /** Leaves out each unit that has a finding which cannot be repaired. */
  static JavaPairRDD<String, Finding> repairable(
      JavaPairRDD<String, Finding> findings, CollectionSchema schema) {
    return of(findings, schema)
        .filter(unit ->
            StreamSupport.stream(unit.spliterator(), false)
                .allMatch(each -> each._2().kind.isRepairable()))
        .flatMapToPair(Iterable::iterator);
  }
}
