package io.vicinal.api.internal.search;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.TextProperties;
import java.util.List;

/** Infers the two fields of a hybrid search from one text. */
public final class HybridFields {
  private HybridFields() {}

  /** The one column with a text index, or else {@link ErrorCode#INVALID_ARGUMENT}. */
  public static String text(CollectionSchema schema) {
    return only(
        TextProperties.declared(schema),
        "text field",
        "set the property 'text.COLUMN.analyzer' of a string column, as to 'english'"
            + TextProperties.ignored(schema));
  }

  /** The one vector field that names a model, or else {@link ErrorCode#INVALID_ARGUMENT}. */
  public static String vector(CollectionSchema schema) {
    return only(
        schema.vectorFields().stream()
            .map(VectorField::name)
            .filter(name -> EmbeddingModel.nameIn(schema, name).isPresent())
            .toList(),
        "vector field with a model",
        "set the property '%s' to the model of a field's vectors, or pass a vector in a branch"
            .formatted(EmbeddingModel.property("FIELD")));
  }

  private static String only(List<String> fields, String kind, String remedyForNone) {
    if (fields.size() == 1) {
      return fields.get(0);
    }
    throw new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "Cannot run a hybrid search from one text: the collection has "
            + (fields.isEmpty()
                ? "no %s; %s".formatted(kind, remedyForNone)
                : "more than one %s; name one of %s".formatted(kind, fields)));
  }
}
