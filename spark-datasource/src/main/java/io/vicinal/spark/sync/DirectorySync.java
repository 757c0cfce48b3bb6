package io.vicinal.spark.sync;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitMode;
import io.vicinal.api.Printable;
import io.vicinal.spark.directory.SyncCommit;
import io.vicinal.spark.write.OnError;
import io.vicinal.spark.write.SegmentJob;
import io.vicinal.spark.write.Translation;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.util.LongAccumulator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a directory to the latest version of its source, in one version of its own. After a
 * failure or a crash at any step, the directory equals the source at the old version or the new
 * one.
 */
public final class DirectorySync {
  private static final Logger logger = LoggerFactory.getLogger(DirectorySync.class);

  /** A specification has one; nothing asks for it. */
  private static final String NAME = "directory";

  private final SyncCommit directory;
  private final SyncOptions options;
  private final SourceRows source;
  private final LakeTable table;
  private final LongAccumulator embedded;
  private final LongAccumulator growth;
  private long skipped;

  private DirectorySync(SyncCommit directory, SyncOptions options, SourceRows source) {
    this.directory = directory;
    this.options = options;
    this.source = source;
    this.table = source.table();
    this.embedded = SparkSession.active().sparkContext().longAccumulator("embedded texts");
    this.growth = SparkSession.active().sparkContext().longAccumulator("inserts less deletes");
  }

  /**
   * Syncs once. On the driver.
   *
   * @param latest opens the source. It is called after the directory's position is read, so that it
   *     is never the older of the two
   */
  public static SyncOutcome run(Supplier<LakeTable> latest, String path, SyncOptions options) {
    SyncCommit directory = SyncCommit.begin(path, options.given());
    Optional<SyncedDirectory> target =
        directory.base().map(manifest -> SyncedDirectory.of(directory.toString(), manifest));
    try (LakeTable table = latest.get()) {
      target.ifPresent(found -> found.check(table, options));
      DirectorySync sync =
          new DirectorySync(directory, options, SourceRows.of(table, target, options));
      return target.isPresent() ? sync.follow(target.get()) : sync.create();
    } catch (Exception e) {
      // Also Spark's own, which are checked and not declared.
      SyncFailures.throwRemedy(e, "directory '" + directory + "'", target);
      throw e;
    }
  }

  /** Whether the directory at a path remembers the options of a sync. */
  public static boolean isSynced(String path, SyncOptions options) {
    return SyncCommit.begin(path, options.given())
        .base()
        .filter(manifest -> !manifest.sync().isEmpty())
        .isPresent();
  }

  private SyncOutcome create() {
    CollectionSpec spec = source.wanted(NAME, options).create();
    source.warnOfArrays(directory.toString(), spec.schema(), List.of());
    return load(spec, Optional.empty(), null);
  }

  private SyncOutcome follow(SyncedDirectory target) {
    if (target.state().source().isEmpty()) {
      return replace(target, null);
    }
    OptionalLong since = table.find(target.position());
    Optional<String> obstacle = target.obstacle(source, options, since);
    if (obstacle.isPresent()) {
      return reload(target, obstacle.get());
    }
    List<String> conflicts = source.wanted(NAME, options).conflicts(target.spec());
    if (!conflicts.isEmpty()) {
      throw target.refusal(
          "differs in " + conflicts + "; to rebuild it, set the option 'reload' to true once");
    }
    if (since.orElseThrow() == table.version()) {
      return new SyncOutcome("none", null, table.version(), 0, 0, 0, 0);
    }
    try {
      return update(target, since.orElseThrow());
    } catch (Exception e) {
      // Also Spark's own, which are checked and not declared.
      Optional<String> reason = SyncFailures.reasonToReload(e, table);
      if (reason.isEmpty()) {
        throw e;
      }
      return reload(target, reason.get());
    }
  }

  /**
   * An insert of a key that the directory has is a duplicate in the source. It replaces a record,
   * so the number of records reveals it, unless rows are left out.
   */
  private SyncOutcome update(SyncedDirectory target, long since) {
    boolean isComplete = options.write().onError() instanceof OnError.Fail && !target.hasSkipped();
    if (!isComplete) {
      source.requireUniqueKeys();
    }
    CollectionSpec spec = directory.base().orElseThrow().spec();
    Dataset<Row> changes = SegmentJob.asStored(source.unsortedChanges(since), spec.schema());
    RecordBatches.Settings tasks = tasks();
    SegmentJob.run(
        NetChanges.sorted(embeddings(target).forChanges(changes).addTo(changes), source.key()),
        new Translation(
            source.stored(),
            output -> new NetChanges(new RecordBatches(tasks, output)),
            CommitMode.APPEND,
            rows -> {
              target.requireDimensionsOf(source, spec.schema(), rows);
              skipped = rows;
            }),
        spec,
        options.write(),
        directory.changing(
            () -> SyncedDirectory.stateOf(source, spec, skipped > 0 || target.hasSkipped()),
            records -> {
              if (isComplete && records != target.records() + growth.sum()) {
                throw new ReloadException(target.records() + growth.sum(), records);
              }
            }));
    return outcome("update", null);
  }

  private SyncOutcome reload(SyncedDirectory target, String reason) {
    logger.warn(
        "reloading directory {} from {}: {}",
        directory,
        Printable.of(table.name()),
        Printable.of(reason));
    return replace(target, reason);
  }

  /** Keeps the key and the properties, also those of renamed columns. */
  private SyncOutcome replace(SyncedDirectory target, @Nullable String reason) {
    CollectionSchema present = ColumnChanges.forReload(target, source).result();
    CollectionSpec spec =
        source
            .wanted(NAME, options)
            .replace(SyncedDirectory.withoutState(target.spec().withSchema(present)));
    if (!options.reloads()) {
      target.requireSettingsIn(present, spec.schema());
    }
    source.warnOfArrays(directory.toString(), spec.schema(), present.layout().order());
    return load(spec, Optional.of(target), reason);
  }

  private SyncOutcome load(
      CollectionSpec spec, Optional<SyncedDirectory> replaced, @Nullable String reason) {
    spec.checkNew();
    source.warnOfRounding(directory.toString(), spec.schema());
    source.requireUniqueKeys();
    RecordBatches.Settings tasks = tasks();
    KeptEmbeddings kept = replaced.map(this::embeddings).orElse(KeptEmbeddings.none(source));
    SegmentJob.run(
        SegmentJob.sorted(kept.addTo(source.all()), spec, options.write()),
        new Translation(
            source.stored(),
            output -> new RecordBatches(tasks, output),
            CommitMode.REPLACE,
            rows -> {
              if (rows > 0) {
                replaced.ifPresent(
                    target -> target.requireDimensionsOf(source, options, spec.schema()));
              }
              skipped = rows;
            }),
        spec,
        options.write(),
        directory.replacing(spec, () -> SyncedDirectory.stateOf(source, spec, skipped > 0)));
    return outcome(reason == null ? "load" : "reload", reason);
  }

  private KeptEmbeddings embeddings(SyncedDirectory target) {
    boolean hasSameModel =
        source.mapping().embeds() && source.mapping().model().equals(target.mapping().model());
    return hasSameModel && !options.reloads()
        ? KeptEmbeddings.in(target, directory.rows(), source)
        : KeptEmbeddings.none(source);
  }

  private RecordBatches.Settings tasks() {
    return new RecordBatches.Settings(null, source.copied(), source.mapping(), embedded, growth);
  }

  private SyncOutcome outcome(String action, @Nullable String reason) {
    return new SyncOutcome(
        action,
        reason,
        table.version(),
        directory.upserted(),
        directory.deleted(),
        embedded.sum(),
        skipped);
  }
}
