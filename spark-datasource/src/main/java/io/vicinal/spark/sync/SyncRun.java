package io.vicinal.spark.sync;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.checkpoint.SyncCheckpoint;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.util.LongAccumulator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether one sync updates its target or loads all rows, and counts what the tasks do. The
 * same for collections and directories, which differ in their {@link Steps}. On the driver.
 */
final class SyncRun {
  private static final Logger logger = LoggerFactory.getLogger(SyncRun.class);

  private final SyncOptions options;
  private final SourceRows source;
  private final LakeTable table;
  private final LongAccumulator embedded =
      SparkSession.active().sparkContext().longAccumulator("embedded texts");
  private final SyncCheckpoint.Storage checkpoint;
  private long skipped;
  private boolean hasCheckpoint;

  /** Writes to one kind of target that exists. */
  interface Steps<T extends SyncTarget> {
    /** Applies the source's changes after a version, if there are any. */
    SyncOutcome update(T target, long since);

    /** The target as an update that has failed has left it. */
    default T afterFailedUpdate(T target) {
      return target;
    }

    /**
     * Loads all rows in place of the target's.
     *
     * @param reason why no update does; null if the target follows no source yet
     */
    SyncOutcome replace(T target, @Nullable String reason);
  }

  private SyncRun(SyncOptions options, SourceRows source, SyncCheckpoint.Storage checkpoint) {
    this.checkpoint = checkpoint;
    this.options = options;
    this.source = source;
    this.table = source.table();
  }

  /**
   * Opens the source, and has the work done.
   *
   * @param target as it was before the source is opened, so that the source is never the older
   * @param subject what is synced, in words
   */
  static SyncOutcome run(
      Supplier<LakeTable> latest,
      Optional<? extends SyncTarget> target,
      String subject,
      SyncOptions options,
      SyncCheckpoint.Storage checkpoint,
      Function<SyncRun, SyncOutcome> work) {
    if (target.isEmpty() && !options.mayCreate()) {
      throw new VicinalException(
          ErrorCode.UNKNOWN_COLLECTION,
          ("Cannot go on syncing %s: it was renamed, moved or dropped. Start a sync with its new"
                  + " name; one with the old name would load and embed all rows again")
              .formatted(subject));
    }
    try (LakeTable table = latest.get()) {
      target.ifPresent(found -> found.check(table, options));
      SyncRun run = new SyncRun(options, SourceRows.of(table, target, options), checkpoint);
      boolean discards = !options.checkpoints(true);
      SyncOutcome outcome = work.apply(run);
      if (run.hasCheckpoint || !checkpoint.expires() || discards) {
        SyncCheckpoint.drop(checkpoint);
      }
      return outcome;
    } catch (Exception e) {
      // Also Spark's own, which are checked and not declared.
      SyncFailures.throwRemedy(e, subject, target);
      throw e;
    }
  }

  SourceRows source() {
    return source;
  }

  EmbeddingStage embeddingStage() {
    return new EmbeddingStage(source, options);
  }

  /** Updates the target if the source's changes make it equal to the source, or else reloads. */
  <T extends SyncTarget> SyncOutcome follow(T target, Steps<T> steps) {
    if (target.state().source().isEmpty()) {
      return steps.replace(target, null);
    }
    OptionalLong since = table.find(target.position());
    Optional<String> obstacle = target.obstacle(source, options, since);
    if (obstacle.isPresent()) {
      return reload(target, obstacle.get(), steps);
    }
    try {
      return steps.update(target, since.orElseThrow());
    } catch (Exception e) {
      // Also Spark's own, which are checked and not declared.
      Optional<String> reason = SyncFailures.reasonToReload(e, table);
      if (reason.isEmpty()) {
        throw e;
      }
      return reload(steps.afterFailedUpdate(target), reason.get(), steps);
    }
  }

  private <T extends SyncTarget> SyncOutcome reload(T target, String reason, Steps<T> steps) {
    logger.warn(
        "reloading {} {} from {}: {}",
        target.kind(),
        target.name(),
        Printable.of(table.name()),
        Printable.of(reason));
    return steps.replace(target, reason);
  }

  /** What the tasks need; see {@link RecordBatches.Settings}. */
  RecordBatches.Settings tasks(
      CollectionSpec spec, Earlier earlier, @Nullable LongAccumulator growth) {
    return tasks(spec, earlier, growth, true);
  }

  private RecordBatches.Settings tasks(
      CollectionSpec spec,
      Earlier earlier,
      @Nullable LongAccumulator growth,
      boolean checkpointsByDefault) {
    Optional<SyncCheckpoint.Tasks> opened =
        source.mapping().embeds() && options.checkpoints(checkpointsByDefault)
            ? SyncCheckpoint.open(checkpoint, spec, embeddingStage().dimensionIn(spec))
            : Optional.empty();
    hasCheckpoint |= opened.isPresent();
    return new RecordBatches.Settings(
        earlier,
        source.copied(),
        source.stored(),
        source.mapping(),
        source.model(options),
        embedded,
        growth,
        opened.orElse(null),
        options.reloads());
  }

  /**
   * Updates of a collection are frequent and small, and each checkpoint takes a Raft group. So it
   * has one shard, and by default only an endpoint gets one.
   */
  RecordBatches.Settings tasksOfUpdate(CollectionSchema schema, Earlier.InCollection target) {
    boolean hasEndpoint =
        source.mapping().embeds() && source.model(options).deployment().isPresent();
    return tasks(new CollectionSpec(target.collection(), schema, 1), target, null, hasEndpoint);
  }

  /** Takes the number of rows that an update has left out, before it commits. */
  void skipInUpdate(long rows, SyncTarget target, CollectionSchema schema) {
    target.requireDimensionsOf(source, schema, rows);
    skipped = rows;
  }

  /** The same for a load of all rows. */
  void skipInLoad(long rows, Optional<? extends SyncTarget> replaced, CollectionSchema schema) {
    if (rows > 0) {
      replaced.ifPresent(target -> target.requireDimensionsOf(source, options, schema));
    }
    skipped = rows;
  }

  boolean hasSkipped() {
    return skipped > 0;
  }

  SyncOutcome updated(long upserted, long deleted) {
    return new SyncOutcome(
        "update", null, table.version(), upserted, deleted, embedded.sum(), skipped);
  }

  SyncOutcome loaded(@Nullable String reason, long upserted) {
    return new SyncOutcome(
        reason == null ? "load" : "reload",
        reason,
        table.version(),
        upserted,
        0,
        embedded.sum(),
        skipped);
  }
}
