package io.vicinal.server.model;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VectorField;
import io.vicinal.api.internal.rules.FieldSuccession;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.job.Job;
import io.vicinal.cluster.job.JobKind;
import io.vicinal.protocol.collection.ModelChangeReport;
import io.vicinal.protocol.collection.ModelChangeRequest;
import io.vicinal.protocol.collection.ModelChangeRequest.Mode;
import io.vicinal.server.backfill.Backfills;
import java.util.List;
import java.util.function.Function;

/**
 * Runs changes of model as jobs. Each step reads from the catalog whether it is still due, so a job
 * continues any earlier one. Thread safe.
 */
public record ModelChanges(ShardedDatabase database, ModelLookup models, Backfills backfills) {
  /** Validates a request, and starts a job whose result is a {@link ModelChangeReport}. */
  public Job start(String name, ModelChangeRequest request) {
    SnapshotAddress.requireCollection(name);
    database.admin().catchUp();
    ShardedCollection collection = database.collection(name);
    Function<Job, Record> work;
    if (request.mode() == Mode.UNDO) {
      FieldSuccession fields = ChangePlan.toUndo(collection.schema(), request);
      work = job -> undo(name, fields);
    } else {
      work = ChangeRun.validated(this, collection, request)::run;
    }
    return database.admin().jobs().local().submit(JobKind.CHANGE_MODEL, name, "", work);
  }

  private ModelChangeReport undo(String name, FieldSuccession fields) {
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
}
