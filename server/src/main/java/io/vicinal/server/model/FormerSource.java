package io.vicinal.server.model;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.Printable;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.internal.rules.ColumnProperties;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.server.text.DocumentModel;
import io.vicinal.server.text.EmbeddingCalls;
import io.vicinal.server.text.WaitPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the old field of a change of model a lenient source, so that it stays current for an undo.
 * Its vectors may be of another column than the new field's, so stored vectors must confirm the
 * source.
 */
record FormerSource(EmbeddingSource source) {
  private static final Logger logger = LoggerFactory.getLogger(FormerSource.class);
  private static final int SAMPLED_RECORDS = 8;

  /** Relative to the squared length. A quantized model's vectors vary with their batch. */
  private static final double MOST_SQUARED_ERROR = 0.05;

  /** Whether a field serves searches by text, but keeps its vectors when the texts change. */
  static boolean isMissing(CollectionSchema schema, String field) {
    return EmbeddingModel.nameIn(schema, field).isPresent()
        && SourceProperties.find(schema, field).isEmpty();
  }

  /** The source to try. There is none after the switch, because vectors may be stale by then. */
  static Optional<FormerSource> candidate(CollectionSchema schema, ChangePlan plan) {
    String field = plan.fields().former();
    return EmbeddingModel.nameIn(schema, field)
        .filter(any -> !plan.fields().switched() && isMissing(schema, field))
        .map(model -> new FormerSource(new EmbeddingSource(field, plan.source().column(), model)));
  }

  /** Whether the old model gives at least half of some records the vectors that they have. */
  boolean isConfirmed(ModelChanges node, VectorCollection collection, WaitPolicy waitPolicy) {
    List<VectorRecord> records = recordsWithVector(collection);
    try {
      DocumentModel model = node.models().of(node.database(), collection, source.field());
      Map<String, float[]> vectors = embed(new EmbeddingCalls(model, waitPolicy), records);
      if (2 * records.stream().filter(each -> matches(vectors, each)).count() >= records.size()) {
        return true;
      }
      warn(collection, "its vectors are not those of '" + source.column() + "'");
    } catch (VicinalException e) {
      waitPolicy.proceed();
      // The loss of the old model may be the reason for the change.
      warn(collection, String.valueOf(e.getMessage()));
    }
    return false;
  }

  List<SchemaChange> changes(CollectionSchema schema) {
    String field = source.field();
    return isMissing(schema, field)
        ? List.of(
            new SchemaChange.SetProperty(
                ColumnProperties.mode(field), Optional.of(SourceProperties.LENIENT)),
            new SchemaChange.SetProperty(
                ColumnProperties.source(field), Optional.of(source.column())))
        : List.of();
  }

  private List<VectorRecord> recordsWithVector(VectorCollection collection) {
    ScanRequest request =
        ScanRequest.ALL
            .returning(Projection.of(source.column(), source.field()))
            .limit(SAMPLED_RECORDS);
    if (collection.schema().vectorField(source.field()).nullable()) {
      request = request.where(new Filter.Not(ModelChanges.isNull(source.field())));
    }
    List<VectorRecord> records = new ArrayList<>();
    try (RecordCursor cursor = collection.scan(request)) {
      cursor.forEachRemaining(records::add);
    }
    return records;
  }

  private Map<String, float[]> embed(EmbeddingCalls calls, List<VectorRecord> records) {
    List<String> texts =
        records.stream().map(this::textOf).filter(text -> !text.isBlank()).toList();
    // A call that has a vector to lose waits out an outage, which must not cost the undo.
    return calls.embedPastRefusals(texts, /* earlier= */ 1).vectors();
  }

  private String textOf(VectorRecord record) {
    return record.attributes().get(source.column()) instanceof String text ? text : "";
  }

  private boolean matches(Map<String, float[]> vectors, VectorRecord record) {
    DenseVector stored = record.vectors().get(source.field());
    float[] embedded = vectors.get(textOf(record));
    if (stored == null || embedded == null) {
      return false;
    }
    double error = 0;
    double length = 0;
    for (int i = 0; i < embedded.length; i++) {
      error += Math.pow(embedded[i] - stored.component(i), 2);
      length += Math.pow(embedded[i], 2);
    }
    return error <= MOST_SQUARED_ERROR * length;
  }

  private void warn(VectorCollection collection, String reason) {
    logger.warn(
        "collection '{}': the old field '{}' gets no source, so an undo will be refused: {}",
        collection.name(),
        Printable.of(source.field()),
        Printable.of(reason));
  }
}
