package io.vicinal.server.backfill;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.Printable;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.backfill.BackfillProperties;
import io.vicinal.api.internal.rules.ColumnProperties;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.job.Job;
import io.vicinal.protocol.backfill.BackfillResult;
import io.vicinal.protocol.cluster.JobResponse;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the backfill of a field to one job at a time, by a compare-and-set of a property in the
 * catalog. A claim lasts while its job runs, so it needs no clock. Thread safe.
 */
record BackfillClaim(ShardedDatabase database, String collection, BackfillProperties properties) {
  private static final Logger logger = LoggerFactory.getLogger(BackfillClaim.class);

  BackfillClaim(ShardedDatabase database, String collection, String field) {
    this(database, collection, new BackfillProperties(field));
  }

  static String runnerOf(Job job) {
    return BackfillProperties.JOB + job.id();
  }

  static boolean isJob(String runner) {
    return runner.startsWith(BackfillProperties.JOB);
  }

  CollectionSchema schema() {
    return database.collection(collection).schema();
  }

  Optional<String> latestRunner() {
    database.admin().catchUp();
    return properties.runner(schema());
  }

  /** The job that a runner names. Empty if it names none, or if the job's node is lost. */
  Optional<JobResponse> job(String runner) {
    if (!isJob(runner)) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          database.admin().jobs().find(runner.substring(BackfillProperties.JOB.length())));
    } catch (VicinalException e) {
      logger.debug(
          "a backfill of collection '{}' has lost its job: {}", collection, e.getMessage());
      return Optional.empty();
    }
  }

  /** Replaces an expected runner, and says whether the field has the next one afterwards. */
  boolean replace(Optional<String> expected, String next) {
    CollectionSchema changed =
        properties.changeIfRunBy(
            database, collection, expected, present -> List.of(properties.claim(present, next)));
    return properties.runner(changed).equals(Optional.of(next));
  }

  /**
   * Stops the backfill of an incomplete or manual field. That of any other field only pauses,
   * because nothing shows that such a field lacks vectors.
   */
  void suspend(String runner, String reason) {
    CollectionSchema schema = schema();
    if (properties.isManual(schema) || !EmbeddingSource.isComplete(schema, properties.field())) {
      stop(runner, reason);
    } else if (replace(Optional.of(runner), BackfillProperties.PAUSED)) {
      logger.warn(
          "the backfill of '{}' in collection '{}' has stopped, because {}. The nodes may resume it"
              + " in {} minutes, unless you set the property '{}' to 'manual'",
          properties.field(),
          collection,
          reason,
          BackfillProperties.LEASE_TIME.toMinutes(),
          ColumnProperties.backfill(properties.field()));
    }
  }

  /** Ends a lease, unless it has been renewed or replaced. */
  void expire(String lease) {
    logger.info(
        "the backfill '{}' of collection '{}' has expired", Printable.of(lease), collection);
    database.updateSchema(
        collection,
        present ->
            properties.lease(present).equals(Optional.of(lease))
                ? List.of(properties.release(present))
                : List.of());
  }

  /** Has the nodes start no more jobs for the field, if it still has that runner. */
  void stop(String runner, String reason) {
    if (replace(Optional.of(runner), BackfillProperties.MANUAL)) {
      logger.warn(
          "the backfill of '{}' in collection '{}' has stopped, because {}. Stored texts stay"
              + " without a vector until you run 'vicinal collections backfill'",
          properties.field(),
          collection,
          reason);
    }
  }

  /** Ends a job's claim. The field becomes complete in the same step, unless texts were refused. */
  void release(Job job, BackfillResult result) {
    properties.changeIfRunBy(
        database, collection, Optional.of(runnerOf(job)), present -> releasing(present, result));
  }

  /** On an incomplete field, {@code manual} only defers the backfill that has now run. */
  private List<SchemaChange> releasing(CollectionSchema schema, BackfillResult result) {
    SchemaChange released =
        EmbeddingSource.isComplete(schema, properties.field())
            ? properties.release(schema)
            : properties.setRunner(Optional.empty());
    SchemaChange completed =
        new SchemaChange.SetProperty(
            ColumnProperties.incomplete(properties.field()), Optional.empty());
    return result.refused() == 0 ? List.of(released, completed) : List.of(released);
  }
}
