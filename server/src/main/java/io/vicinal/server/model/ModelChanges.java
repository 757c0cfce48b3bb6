package io.vicinal.server.model;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.FieldReference;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.internal.rules.ColumnProperties;
import io.vicinal.api.internal.rules.FieldSuccession;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.job.Job;
import io.vicinal.cluster.job.JobKind;
import io.vicinal.cluster.job.LocalJobs;
import io.vicinal.protocol.backfill.BackfillResult;
import io.vicinal.protocol.cluster.JobResponse;
import io.vicinal.protocol.collection.ModelChangeReport;
import io.vicinal.protocol.collection.ModelChangeRequest;
import io.vicinal.protocol.collection.ModelChangeRequest.Mode;
import io.vicinal.server.backfill.Backfills;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Runs changes of model as jobs. Each step reads from the catalog whether it is still due, so a job
 * continues any earlier one. Thread safe.
 */
public final class ModelChanges {
  private final ShardedDatabase database;
  private final ModelLookup models;
  private final Backfills backfills;

  /** Guarded by this. */
  private final Map<Call, Job> started = new HashMap<>();

  private record Call(UUID collection, ModelChangeRequest request) {}

  /** The changes of a node's database. */
  public ModelChanges(ShardedDatabase database, ModelLookup models, Backfills backfills) {
    this.database = database;
    this.models = models;
    this.backfills = backfills;
  }

  ShardedDatabase database() {
    return database;
  }

  ModelLookup models() {
    return models;
  }

  Backfills backfills() {
    return backfills;
  }

  /**
   * Validates a request, and starts a job whose result is a {@link ModelChangeReport}. A repeated
   * request gets the job that this node is running for it.
   *
   * @throws VicinalException {@link ErrorCode#CONDITION_FAILED} during another change or undo for
   *     the collection, unless the request is for an estimate
   */
  public synchronized Job start(String name, ModelChangeRequest request) {
    SnapshotAddress.requireCollection(name);
    database.admin().catchUp();
    ShardedCollection collection = database.collection(name);
    started.values().removeIf(job -> job.isCancelled() || job.document().hasEnded());
    return started.computeIfAbsent(
        new Call(collection.uuid(), request), any -> submit(collection, request));
  }

  private Job submit(ShardedCollection collection, ModelChangeRequest request) {
    String name = collection.name();
    LocalJobs jobs = database.admin().jobs().local();
    if (request.mode() == Mode.ESTIMATE) {
      return jobs.submit(
          JobKind.ESTIMATE, name, "", ChangeRun.validated(this, collection, request)::run);
    }
    requireNoJobFor(name);
    if (request.mode() == Mode.UNDO) {
      FieldSuccession fields = ChangePlan.toUndo(collection.schema(), request);
      // An undo is urgent and fills few vectors, so it does not queue behind backfills.
      return jobs.submit(JobKind.CHANGE_MODEL, name, "", job -> undo(name, fields, job));
    }
    return jobs.submitBackfill(
        JobKind.CHANGE_MODEL, name, ChangeRun.validated(this, collection, request)::run);
  }

  /** Such a job would switch after an undo, or after the cancellation of its twin. */
  private void requireNoJobFor(String name) {
    for (JobResponse job : database.admin().jobs().list().jobs()) {
      if (job.kind().equals(JobKind.CHANGE_MODEL.text())
          && job.subject().equals(name)
          && !job.hasEnded()) {
        throw new VicinalException(
            ErrorCode.CONDITION_FAILED,
            ("Cannot change the model of '%s': its job %s is %s; wait with 'vicinal jobs watch"
                    + " %2$s', or stop it with 'vicinal jobs cancel %2$s'")
                .formatted(name, job.id(), job.state()));
      }
    }
  }

  private ModelChangeReport undo(String name, FieldSuccession fields, Job job) {
    if (fields.switched()) {
      catchUp(database.collection(name), fields, job);
    }
    job.progress().checkCancelled();
    CollectionSchema schema =
        database
            .updateSchema(
                name,
                present -> {
                  VectorField unused = present.vectorField(fields.former());
                  return List.of(fields.switchTo(fields.former()));
                })
            .schema();
    String model = EmbeddingModel.nameIn(schema, fields.successor()).orElse("");
    return new ModelChangeReport(
        fields.former(), fields.successor(), model, fields.former(), 0, 0, 0, null);
  }

  /** Fills the vectors that the old field has missed, or refuses the undo. */
  private void catchUp(ShardedCollection collection, FieldSuccession fields, Job job) {
    String name = collection.name();
    if (FormerSource.isMissing(collection.schema(), fields.former())) {
      throw refusal(name, fields, "it has no source, so it may have the vectors of former texts");
    }
    long gaps = countGaps(collection, fields);
    if (gaps > 0
        && SourceProperties.find(collection.schema(), fields.former())
            .filter(models::has)
            .isPresent()) {
      BackfillResult unused = backfills.run(name, fields.former(), job);
      gaps = countGaps(collection, fields);
    }
    if (gaps > 0) {
      throw refusal(
          name,
          fields,
          ("it has no vector for %d of the records that searches find now, and the node's log"
                  + " names any text that the old model has refused")
              .formatted(gaps));
    }
  }

  private static long countGaps(ShardedCollection collection, FieldSuccession fields) {
    if (!collection.schema().vectorField(fields.former()).nullable()) {
      return 0;
    }
    collection.awaitLatest();
    Filter onlyInSuccessor =
        new Filter.And(
            List.of(isNull(fields.former()), new Filter.Not(isNull(fields.successor()))));
    return collection.count(Optional.of(onlyInSuccessor));
  }

  private static VicinalException refusal(String name, FieldSuccession fields, String reason) {
    return new VicinalException(
        ErrorCode.CONDITION_FAILED,
        Printable.of(
            ("Cannot switch '%s' back to the field '%s': %s. Write the current vectors, and then"
                    + " unset the property '%s', which switches without this check")
                .formatted(
                    name, fields.former(), reason, ColumnProperties.switched(fields.successor()))));
  }

  static Filter isNull(String field) {
    return new Filter.IsNull(new FieldReference(field, List.of()));
  }
}
