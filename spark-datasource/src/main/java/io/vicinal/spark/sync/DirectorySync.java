package io.vicinal.spark.sync;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitMode;
import io.vicinal.api.internal.rules.TextDefaults;
import io.vicinal.spark.checkpoint.CheckpointFiles;
import io.vicinal.spark.checkpoint.SyncCheckpoint;
import io.vicinal.spark.directory.SyncCommit;
import io.vicinal.spark.write.job.SegmentJob;
import io.vicinal.spark.write.job.Translation;
import io.vicinal.spark.write.row.OnError;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.util.LongAccumulator;
import org.jspecify.annotations.Nullable;

/**
 * Brings a directory to the latest version of its source, in one version of its own. After a
 * failure or a crash at any step, the directory equals the source at the old version or the new
 * one.
 */
public final class DirectorySync implements SyncRun.Steps<SyncedDirectory> {

  /** A specification has one; nothing asks for it. */
  private static final String NAME = "directory";

  private final SyncCommit directory;
  private final SyncOptions options;
  private final SourceRows source;
  private final SyncRun run;

  private final LongAccumulator growth;

  private DirectorySync(SyncCommit directory, SyncOptions options, SyncRun run) {
    this.directory = directory;
    this.options = options;
    this.source = run.source();
    this.run = run;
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
    return SyncRun.run(
        latest,
        target,
        "directory '" + directory + "'",
        options,
        SyncCheckpoint.in(new CheckpointFiles(directory.files())),
        run -> {
          DirectorySync sync = new DirectorySync(directory, options, run);
          return target.isPresent() ? run.follow(target.get(), sync) : sync.create();
        });
  }

  /** Whether the directory at a path remembers the options of a sync. */
  public static boolean isSynced(String path, SyncOptions options) {
    return SyncCommit.begin(path, options.given())
        .base()
        .filter(manifest -> !manifest.sync().isEmpty())
        .isPresent();
  }

  private SyncOutcome create() {
    CollectionSpec spec = TextDefaults.addedTo(source.wanted(NAME, options).create());
    source.warnOfArrays(directory.toString(), spec.schema(), List.of());
    return load(spec, Optional.empty(), null);
  }

  /**
   * An insert of a key that the directory has is a duplicate in the source. It replaces a record,
   * so the number of records reveals it, unless rows are left out.
   */
  @Override
  public SyncOutcome update(SyncedDirectory target, long since) {
    target.requireNoConflicts(source.wanted(NAME, options), target.spec());
    if (since == source.table().version()) {
      return new SyncOutcome("none", null, since, 0, 0, 0, 0);
    }
    boolean isComplete = options.write().onError() instanceof OnError.Fail && !target.hasSkipped();
    if (!isComplete || source.mayVanishIn(target.schema())) {
      source.requireUniqueKeys();
    }
    CollectionSpec spec = directory.base().orElseThrow().spec();
    Dataset<Row> changes = SegmentJob.asStored(source.changes(since), ofRows(spec).schema());
    RecordBatches.Settings tasks = run.tasks(spec, new Earlier.InRows(), growth);
    SegmentJob.run(
        run.embeddingStage()
            .prepareUpdate(embeddings(target).forChanges(changes).addTo(changes), spec),
        new Translation(
            source.stored(),
            output -> new NetChanges(tasks.open(output)),
            CommitMode.APPEND,
            rows -> run.skipInUpdate(rows, target, spec.schema())),
        spec,
        options.write(),
        directory.changing(
            () -> SyncedDirectory.stateOf(source, spec, run.hasSkipped() || target.hasSkipped()),
            records -> {
              if (isComplete && records != target.records() + growth.sum()) {
                throw new ReloadException(target.records() + growth.sum(), records);
              }
            }));
    return run.updated(directory.upserted(), directory.deleted());
  }

  /** Keeps the key and the properties, also those of renamed columns. */
  @Override
  public SyncOutcome replace(SyncedDirectory target, @Nullable String reason) {
    CollectionSchema present = ColumnChanges.forReload(target, source).result();
    CollectionSpec spec =
        source
            .wanted(NAME, options)
            .replace(SyncedDirectory.withoutState(target.spec().withSchema(present)));
    if (!options.reloads()) {
      target.requireSettingsIn(present, spec.schema());
    }
    source.warnOfArrays(directory.toString(), spec.schema(), present.layout().order());
    CollectionSchema schema = TextDefaults.addedTo(spec.schema(), present);
    return load(spec.withSchema(schema), Optional.of(target), reason);
  }

  private SyncOutcome load(
      CollectionSpec wanted, Optional<SyncedDirectory> replaced, @Nullable String reason) {
    CollectionSpec spec = wanted.withSchema(source.withChunking(wanted.schema()));
    spec.checkNew();
    source.warnOfRounding(directory.toString(), spec.schema());
    source.requireUniqueKeys();
    run.embeddingStage().checkLoad(SegmentJob.asStored(source.all(), ofRows(spec).schema()), spec);
    RecordBatches.Settings tasks = run.tasks(spec, new Earlier.InRows(), growth);
    KeptEmbeddings kept = replaced.map(this::embeddings).orElse(KeptEmbeddings.none(source));
    SegmentJob.run(
        SegmentJob.sorted(kept.addTo(source.all()), ofRows(spec), options.write()),
        new Translation(
            source.stored(),
            tasks::open,
            CommitMode.REPLACE,
            rows -> run.skipInLoad(rows, replaced, spec.schema())),
        spec,
        options.write(),
        directory.replacing(spec, () -> SyncedDirectory.stateOf(source, spec, run.hasSkipped())));
    return run.loaded(reason, directory.upserted());
  }

  /** What the source's rows are shuffled and sorted for: documents have no number yet. */
  private CollectionSpec ofRows(CollectionSpec spec) {
    return source.chunks().isEmpty()
        ? spec
        : spec.withSchema(Chunking.in(spec.schema()).orElseThrow().documents(spec.schema()));
  }

  private KeptEmbeddings embeddings(SyncedDirectory target) {
    return source.mapping().embeds()
        ? KeptEmbeddings.in(target, directory.rows(), source, options)
        : KeptEmbeddings.none(source);
  }
}
