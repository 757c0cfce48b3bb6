package io.vicinal.server.model;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.ReadLevel;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.TextQuery;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.backfill.BackfillProperties;
import io.vicinal.api.internal.document.TokenCounter;
import io.vicinal.api.internal.rules.FieldSuccession;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.job.Job;
import io.vicinal.cluster.job.ModelPreflight;
import io.vicinal.protocol.backfill.BackfillResult;
import io.vicinal.protocol.collection.ModelChangeReport;
import io.vicinal.protocol.collection.ModelChangeRequest;
import io.vicinal.protocol.collection.ModelChangeRequest.Mode;
import io.vicinal.server.backfill.TextSample;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Takes one collection through the steps of a change of model.
 *
 * @param found the collection as the request has found it
 */
record ChangeRun(
    ModelChanges node,
    ShardedCollection found,
    ModelChangeRequest request,
    EmbeddingModel model,
    ChangePlan plan) {
  private static final int DEFAULT_K = 10;
  private static final int SAMPLED_QUERIES = 100;

  /** Refuses a request that does not suit the collection or the nodes. */
  static ChangeRun validated(
      ModelChanges node, ShardedCollection found, ModelChangeRequest request) {
    EmbeddingModel model = node.models().named(Objects.requireNonNull(request.model()));
    ChangePlan plan = ChangePlan.of(found.schema(), request, model, usedNames(found));
    if (!plan.changes().isEmpty()) {
      new ModelPreflight(node.database().admin().jobs()).require(model);
    }
    return new ChangeRun(node, found, request, model, plan);
  }

  private static Set<String> usedNames(ShardedCollection collection) {
    return IntStream.rangeClosed(0, collection.schemaId())
        .boxed()
        .flatMap(id -> collection.atSchema(id).schema().layout().order().stream())
        .map(name -> name.toLowerCase(Locale.ROOT))
        .collect(Collectors.toSet());
  }

  ModelChangeReport run(Job job) {
    FieldSuccession fields = plan.fields();
    List<TextQuery> queries =
        Objects.requireNonNullElse(request.queries(), List.<String>of()).stream()
            .map(TextQuery::new)
            .toList();
    job.progress().begin("counting the texts");
    TokenCounter counter =
        node.models()
            .counter(SchemaChange.applyAll(found.schema(), plan.changes()), fields.successor());
    TextSample sample = TextSample.of(present(), plan.source().column(), counter, job.progress());
    if (request.mode() == Mode.ESTIMATE) {
      return report(fields.active(), sample, OptionalDouble.empty());
    }
    // Before any change, because the node may lack the old model.
    List<DenseVector> ofOldModel =
        queries.isEmpty() ? List.of() : present().embed(fields.former(), queries);

    job.progress().begin("adding the field '" + fields.successor() + "'");
    FormerSource.candidate(found.schema(), plan)
        .filter(former -> former.isConfirmed(node, present(), job.progress()::checkCancelled))
        .ifPresent(former -> alter(former::changes));
    alter(schema -> adding(schema, job));
    backfill(job);

    job.progress().begin("comparing old and new results");
    Overlap comparison =
        new Overlap(
            present(), fields, Objects.requireNonNullElse(request.k(), DEFAULT_K), job.progress());
    OptionalDouble overlap =
        queries.isEmpty()
            ? comparison.ofRecords(sample.ids().stream().limit(SAMPLED_QUERIES).toList())
            : comparison.ofQueries(queries, ofOldModel);
    if (request.mode() == Mode.PREPARE) {
      return report(replanned(present().schema()).fields().active(), sample, overlap);
    }
    requireEnough(overlap);

    // A transaction that was staged before the field existed can commit at any time.
    if (hasLateTexts()) {
      backfill(job);
    }
    job.progress().begin("switching searches");
    job.progress().checkCancelled();
    alter(this::switching);
    if (hasLateTexts()) {
      // It is too late to stop for a refused text, which the backfill logs.
      BackfillResult unused = node.backfills().run(found.name(), fields.successor(), job);
    }
    return report(fields.successor(), sample, overlap);
  }

  /** Claims the field in the same step, or the nodes would start a job that a cancel misses. */
  private List<SchemaChange> adding(CollectionSchema schema, Job job) {
    List<SchemaChange> changes = new ArrayList<>(replanned(schema).changes());
    if (!changes.isEmpty()) {
      BackfillProperties properties = new BackfillProperties(plan.source().field());
      changes.add(properties.claim(schema, BackfillProperties.JOB + job.id()));
    }
    return changes;
  }

  private boolean hasLateTexts() {
    return node.backfills().estimate(found.name(), plan.source().field()).rows() > 0;
  }

  private void backfill(Job job) {
    BackfillResult result = node.backfills().run(found.name(), plan.source().field(), job);
    if (result.refused() > 0) {
      throw stopped(
          ("the model refuses the texts of %s records; change or delete them, and repeat"
                  + " the command: %s")
              .formatted(result.refused(), result.refusals()));
    }
  }

  private void requireEnough(OptionalDouble overlap) {
    Double least = request.minOverlap();
    if (least != null && overlap.orElse(0) < least) {
      String measured =
          overlap.isPresent()
              ? String.format(Locale.ROOT, "%.3f", overlap.getAsDouble())
              : "unknown";
      throw stopped(
          ("the overlap is %s, and at least %s is required. The field is filled; repeat the"
                  + " command with a lower limit, or drop the field")
              .formatted(measured, least));
    }
  }

  private List<SchemaChange> switching(CollectionSchema schema) {
    String field = plan.source().field();
    if (!replanned(schema).changes().isEmpty() || !EmbeddingSource.isComplete(schema, field)) {
      throw stopped("the field was dropped, or is incomplete again; repeat the command");
    }
    return List.of(plan.fields().switchTo(field));
  }

  /** What is left of the plan in a later schema. */
  private ChangePlan replanned(CollectionSchema schema) {
    // An added field has its source in the schema, which follows a renamed column.
    boolean isAdded = schema.findVectorField(plan.source().field()).isPresent();
    ModelChangeRequest same =
        new ModelChangeRequest(
            model.name(),
            null,
            plan.fields().former(),
            plan.source().field(),
            isAdded ? null : plan.source().column(),
            null,
            null,
            null);
    return ChangePlan.of(schema, same, model, Set.of());
  }

  private void alter(Function<CollectionSchema, List<SchemaChange>> changes) {
    node.database().updateSchema(present().name(), changes);
  }

  private VectorCollection present() {
    ShardedCollection present = node.database().collection(found.name());
    if (!present.uuid().equals(found.uuid())) {
      throw stopped("another collection has taken the name; repeat the command");
    }
    return present.embeddingWith(node.models()).reading(ReadOptions.of(ReadLevel.LINEARIZABLE));
  }

  private ModelChangeReport report(String active, TextSample sample, OptionalDouble overlap) {
    return new ModelChangeReport(
        plan.fields().former(),
        plan.source().field(),
        plan.source().model(),
        active,
        sample.texts(),
        sample.tokens(),
        sample.truncatedTexts(),
        overlap.isPresent() ? overlap.getAsDouble() : null);
  }

  private VicinalException stopped(String reason) {
    return new VicinalException(
        ErrorCode.CONDITION_FAILED,
        Printable.of(
            "Cannot switch '%s' to the field '%s': %s"
                .formatted(found.name(), plan.source().field(), reason)));
  }
}
