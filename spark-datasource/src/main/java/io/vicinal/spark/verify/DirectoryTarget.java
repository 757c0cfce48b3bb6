package io.vicinal.spark.verify;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitMode;
import io.vicinal.api.internal.rules.PlaceholderProperty;
import io.vicinal.arrow.digest.RangeDigests;
import io.vicinal.arrow.digest.RecordHash;
import io.vicinal.client.verify.ComparedColumns;
import io.vicinal.client.verify.RepairPlan;
import io.vicinal.core.directory.DirectoryManifest;
import io.vicinal.spark.directory.SyncCommit;
import io.vicinal.spark.interop.Spark40;
import io.vicinal.spark.sync.StoredModel;
import io.vicinal.spark.write.WriteSettings;
import io.vicinal.spark.write.job.SegmentJob;
import io.vicinal.spark.write.job.Translation;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.spark.api.java.JavaPairRDD;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import scala.Tuple2;

/**
 * Verifies the latest version of an index directory on executors. A repair is one new version,
 * which fails if another job has changed the records meanwhile.
 */
record DirectoryTarget(SyncCommit directory, DirectoryManifest manifest, WriteSettings settings)
    implements Target {
  static DirectoryTarget open(String path, CaseInsensitiveStringMap options) {
    SyncCommit directory = SyncCommit.beginOnExisting(path, options);
    return new DirectoryTarget(
        directory, directory.base().orElseThrow(), WriteSettings.of(options));
  }

  @Override
  public String name() {
    return directory.toString();
  }

  @Override
  public CollectionSpec spec() {
    return StoredModel.withSyncProperties(name(), manifest);
  }

  @Override
  public RangeDigests ranges(ComparedColumns columns) {
    return stored(columns).ranges();
  }

  @Override
  public JavaPairRDD<String, RecordHash> records(ComparedColumns columns, BitSet ranges) {
    return stored(columns).in(ranges).mapValues(Tuple2::_1);
  }

  private HashedRows stored(ComparedColumns columns) {
    CollectionSpec spec = spec();
    return HashedRows.of(
        directory.rows(),
        spec.withSchema(PlaceholderProperty.without(spec.schema())),
        columns.fields(),
        columns.texts());
  }

  @Override
  public Repaired repair(
      RepairPlan plan,
      JavaPairRDD<String, Finding> findings,
      BitSet ranges,
      Source source,
      VerifyOptions options) {
    options.guard().checkAnyTarget(plan);
    HashedRows stored = stored(source.columns());
    DirectoryRepair tasks =
        new DirectoryRepair(
            source.columns(), source.rows().hasher(), stored.hasher(), options.model());
    JavaRDD<InternalRow> changes =
        RepairUnits.of(
                findings.leftOuterJoin(stored.in(ranges).mapValues(Tuple2::_2)), plan.schema())
            .flatMap(Iterable::iterator)
            .map(
                each -> DirectoryRepair.change(each._1(), each._2()._1(), each._2()._2().orNull()));
    AtomicLong refused = new AtomicLong();
    SegmentJob.run(
        Spark40.rows(SparkSession.active(), changes.rdd(), tasks.changeColumns()),
        new Translation(tasks.writtenColumns(), tasks, CommitMode.APPEND, refused::set),
        manifest.spec(),
        settings,
        directory.changing(manifest::sync, records -> {}));
    return new Repaired(findings.count() - refused.get(), 0);
  }

  /** Frees nothing, because a directory keeps its versions for some hours. */
  @Override
  public void close() {}
}
