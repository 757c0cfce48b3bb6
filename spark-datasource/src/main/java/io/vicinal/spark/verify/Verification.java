package io.vicinal.spark.verify;

import io.vicinal.api.TableColumn;
import io.vicinal.arrow.digest.RangeDigests;
import io.vicinal.arrow.digest.RecordHash;
import io.vicinal.client.verify.Difference;
import io.vicinal.client.verify.RepairPlan;
import io.vicinal.spark.interop.Spark40;
import io.vicinal.spark.verify.Target.Repaired;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.spark.api.java.JavaPairRDD;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import scala.Tuple2;

/**
 * Compares a target with a source: first by the digests of key ranges, and then record by record in
 * the ranges that differ. Equal sides cost one scan each, and no shuffle.
 */
record Verification(Source source, Target target, VerifyOptions options) {
  static final StructType RESULT = resultColumns();

  private static final StructType REPORT =
      StructType.fromDDL("kind STRING NOT NULL, id STRING NOT NULL");

  private static StructType resultColumns() {
    StructType columns = StructType.fromDDL("source_rows BIGINT NOT NULL, records BIGINT NOT NULL");
    for (Difference kind : Difference.values()) {
      columns = columns.add(kind.label(), DataTypes.LongType, false);
    }
    return columns
        .add("repaired", DataTypes.LongType, false)
        .add("undone", DataTypes.LongType, false)
        .add("uncompared", DataTypes.StringType, false);
  }

  Row run() {
    RangeDigests stored = target.ranges(source.columns());
    RangeDigests given = source.rows().ranges();
    BitSet ranges = given.differingFrom(stored);
    if (ranges.isEmpty()) {
      options
          .report()
          .ifPresent(
              SparkSession.active().createDataFrame(List.<Row>of(), REPORT)
                  ::createOrReplaceTempView);
      return result(given, stored, Map.of(), Repaired.NOTHING);
    }
    JavaPairRDD<String, Finding> findings = compare(ranges, given);
    // A lost partition must fail the call. Computed again from a source that has changed, it could
    // hold deletes that the guard has not counted.
    findings.rdd().localCheckpoint();
    try {
      Map<Difference, Long> counts = count(findings);
      options.report().ifPresent(view -> report(findings, view));
      Repaired repaired = Repaired.NOTHING;
      if (options.repairs() && counts.keySet().stream().anyMatch(Difference::isRepairable)) {
        JavaPairRDD<String, Finding> repairs =
            RepairUnits.repairable(findings, target.spec().schema());
        boolean isVersioned =
            given.highestVersion().isPresent()
                && repairs.values().filter(Finding::lacksVersion).isEmpty();
        RepairPlan plan =
            new RepairPlan(
                target.name(),
                target.spec().schema(),
                source.columns(),
                source.lackingFields(),
                stored.records(),
                counts,
                isVersioned);
        repaired = target.repair(plan, repairs, ranges, source, options);
      }
      return result(given, stored, counts, repaired);
    } finally {
      findings.unpersist(false);
    }
  }

  private JavaPairRDD<String, Finding> compare(BitSet ranges, RangeDigests given) {
    JavaPairRDD<String, Tuple2<RecordHash, InternalRow>> rows = source.rows().in(ranges);
    if (!options.repairs()) {
      rows = rows.mapValues(row -> new Tuple2<>(row._1(), InternalRow.empty()));
    }
    JavaPairRDD<String, RecordHash> records = target.records(source.columns(), ranges);
    int tasks =
        Math.max(
            Spark40.parallelism(SparkSession.active()),
            Math.max(rows.getNumPartitions(), records.getNumPartitions()));
    return rows.cogroup(records, tasks)
        .flatMapValues(sides ->
            Finding.of(sides._1(), sides._2(), given.highestVersion()).stream().iterator());
  }

  /** Counts by name, because the hash code of an enum differs between executors. */
  private static Map<Difference, Long> count(JavaPairRDD<String, Finding> findings) {
    Map<Difference, Long> counts = new EnumMap<>(Difference.class);
    findings
        .map(each -> each._2().kind.name())
        .countByValue()
        .forEach((kind, count) -> counts.put(Difference.valueOf(kind), count));
    return counts;
  }

  private static void report(JavaPairRDD<String, Finding> findings, String view) {
    SparkSession.active()
        .createDataFrame(
            findings.map(each -> RowFactory.create(each._2().kind.label(), each._1())), REPORT)
        .localCheckpoint()
        .createOrReplaceTempView(view);
  }

  private Row result(
      RangeDigests given, RangeDigests stored, Map<Difference, Long> counts, Repaired repaired) {
    List<Object> values = new ArrayList<>(List.of(given.records(), stored.records()));
    for (Difference kind : Difference.values()) {
      values.add(counts.getOrDefault(kind, 0L));
    }
    values.add(repaired.records());
    values.add(repaired.undone());
    values.add(
        source.columns().uncompared(target.spec().schema()).stream()
            .map(TableColumn::name)
            .collect(Collectors.joining(", ")));
    return RowFactory.create(values.toArray());
  }
}
