package io.vicinal.protocol.backfill;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.Printable;
import io.vicinal.api.RecordId;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.backfill.BackfillProperties;
import io.vicinal.api.internal.backfill.VectorFill;
import io.vicinal.protocol.json.Required;
import java.util.List;

/**
 * Carries the vectors of a backfill that runs outside the nodes.
 *
 * @param field a vector field with a source
 * @param model the name of the model that has computed the vectors
 */
public record FillRequest(String field, String model, List<Fill> records) {
  /** Refuses a request that lacks a key. */
  public FillRequest {
    field = Required.present(field, "field");
    model = Required.present(model, "model");
    records = Required.elements(records, "records");
  }

  /**
   * Holds the vector of one record.
   *
   * @param id as text, even if it is a number
   */
  @SuppressWarnings("ArrayRecordComponent") // Only read and written as JSON.
  public record Fill(String id, String text, float[] vector) {
    /** Refuses a record that lacks a key. */
    public Fill {
      id = Required.present(id, "id");
      text = Required.present(text, "text");
      vector = Required.present(vector, "vector");
    }
  }

  /** The JSON form of vectors that a field's model has computed. */
  public static FillRequest of(EmbeddingSource source, List<VectorFill> fills) {
    return new FillRequest(
        source.field(),
        source.model(),
        fills.stream()
            .map(each -> new Fill(each.id().toString(), each.text(), each.vector().toArray()))
            .toList());
  }

  /**
   * The vectors for a collection.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} if the field has another model
   */
  public List<VectorFill> toFills(CollectionSchema schema) {
    EmbeddingSource source = new BackfillProperties(field).source(schema);
    if (!source.hasModel(model)) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          Printable.of(
              "Cannot fill '%s' with vectors of the model '%s'; expected '%s'"
                  .formatted(field, model, source.model())));
    }
    return records.stream()
        .map(each ->
            new VectorFill(parseId(schema, each.id()), each.text(), DenseVector.of(each.vector())))
        .toList();
  }

  /** The inverse of {@code toString} of a {@link RecordId}. */
  public static RecordId parseId(CollectionSchema schema, String id) {
    try {
      return schema.idType() == IdType.INT64 ? RecordId.of(Long.parseLong(id)) : RecordId.of(id);
    } catch (NumberFormatException e) {
      throw new VicinalException(
          ErrorCode.INVALID_RECORD, Printable.of("id is '" + id + "'; expected a whole number"), e);
    }
  }
}
