package io.vicinal.protocol.search;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Examples;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.RecordId;
import io.vicinal.api.SearchQuery;
import io.vicinal.api.SparseField;
import io.vicinal.api.SparseVector;
import io.vicinal.api.TextQuery;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.TextProperties;
import io.vicinal.api.internal.search.DefaultFields;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Chooses the vector field of a search whose body leaves the name out. */
public final class FieldChoice {
  private FieldChoice() {}

  /**
   * The name of the field searched. Whether it takes the query is checked with the request.
   *
   * @param field the name in the body, if there is one
   * @throws VicinalException {@link ErrorCode#UNKNOWN_FIELD}, or {@link ErrorCode#INVALID_ARGUMENT}
   *     if no field is named and the collection has none of the query's kind or several
   */
  public static String of(CollectionSchema schema, @Nullable String field, SearchQuery query) {
    if (query instanceof MatchQuery) {
      return field == null ? text(schema) : field;
    }
    if (field != null && schema.findSparseField(field).isPresent()) {
      return field;
    }
    if (field == null && query instanceof TextQuery) {
      return DefaultFields.forText(schema);
    }
    if (field == null && query instanceof Examples examples && areStored(examples)) {
      return DefaultFields.forExamples(schema);
    }
    return query instanceof SparseVector ? sparse(schema, field) : dense(schema, field).name();
  }

  /**
   * The field of a search for dense vectors.
   *
   * @throws VicinalException as {@link #of} does
   */
  public static VectorField dense(CollectionSchema schema, @Nullable String field) {
    return schema.vectorField(field == null ? DefaultFields.forVectors(schema) : field);
  }

  /** The name that the body gives a request's field; null if the node is to choose. */
  public static @Nullable String sent(String field, SearchQuery query) {
    return query instanceof TextQuery text && text.followsSwitch() ? null : field;
  }

  private static boolean areStored(Examples examples) {
    return Stream.concat(examples.positives().stream(), examples.negatives().stream())
        .allMatch(RecordId.class::isInstance);
  }

  private static String sparse(CollectionSchema schema, @Nullable String field) {
    if (field != null) {
      return field;
    }
    if (schema.sparseFields().isEmpty()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "a sparse vector for a query of a collection without sparse vector fields; expected one"
              + " for a vector field, of which it has "
              + schema.vectorFields().stream().map(VectorField::name).toList());
    }
    if (schema.sparseFields().size() > 1) {
      throw notNamed(
          "for a sparse vector", schema.sparseFields().stream().map(SparseField::name).toList());
    }
    return schema.sparseFields().get(0).name();
  }

  private static String text(CollectionSchema schema) {
    List<String> fields = TextProperties.declared(schema);
    if (fields.isEmpty()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot match in a collection without a text index; set the property"
              + " 'text.COLUMN.analyzer' of a string column, as to 'english'"
              + TextProperties.ignored(schema));
    }
    if (fields.size() > 1) {
      throw notNamed("of a collection with several text fields", fields);
    }
    return fields.get(0);
  }

  private static VicinalException notNamed(String search, List<String> fields) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "no key 'field' in a search " + search + "; expected one of " + fields);
  }
}
