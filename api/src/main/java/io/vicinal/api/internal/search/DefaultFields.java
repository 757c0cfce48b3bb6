package io.vicinal.api.internal.search;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.ColumnProperties;
import io.vicinal.api.internal.rules.FieldSuccession;
import io.vicinal.api.internal.rules.TextProperties;
import java.util.List;
import java.util.Optional;

/** Chooses the fields of a search that names none. */
public final class DefaultFields {
  private DefaultFields() {}

  /**
   * The field for vectors that the caller holds. A change of model never moves it, because the
   * caller may still compute them with the old model.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} unless there is exactly one
   */
  public static String forVectors(CollectionSchema schema) {
    String first = schema.vectorFields().get(0).name();
    if (schema.vectorFields().size() == 1
        && !FieldSuccession.isSuccessor(schema.layout().properties(), first)) {
      return first;
    }
    List<String> all = names(schema);
    List<String> original =
        all.stream()
            .filter(name -> !FieldSuccession.isSuccessor(schema.layout().properties(), name))
            .toList();
    Optional<String> heir =
        withModel(schema, all).stream()
            .filter(name ->
                FieldSuccession.DROPPED.equals(
                    schema.layout().properties().get(ColumnProperties.replaces(name))))
            .findFirst();
    if (heir.isPresent()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          Printable.of(
              ("Cannot choose a field for query vectors: the collection's model was changed to"
                      + " '%s'. Use that model and name the field '%s'. Once all callers use it,"
                      + " you can unset the property '%s' instead")
                  .formatted(
                      EmbeddingModel.nameIn(schema, heir.get()).orElseThrow(),
                      heir.get(),
                      ColumnProperties.replaces(heir.get()))));
    }
    return single(schema, original);
  }

  /**
   * The field for a recommendation by stored records. It follows the switch of a change of model.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} unless there is exactly one
   */
  public static String forExamples(CollectionSchema schema) {
    return single(schema, schema.vectorFields().size() == 1 ? names(schema) : active(schema));
  }

  /** The same for a text. That field is always complete, and has a model if any has one. */
  public static String forText(CollectionSchema schema) {
    List<String> active = active(schema);
    List<String> embedded = withModel(schema, active);
    return single(schema, embedded.isEmpty() ? active : embedded);
  }

  private static List<String> active(CollectionSchema schema) {
    List<String> active = names(schema).stream().filter(name -> isActive(schema, name)).toList();
    if (active.isEmpty()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          ("Cannot choose a vector field: none of %s is complete; run its backfill, or name it to"
                  + " search the records that have a vector")
              .formatted(names(schema)));
    }
    return active;
  }

  private static boolean isActive(CollectionSchema schema, String field) {
    // An earlier snapshot shows a successor as an empty column without a model.
    boolean isEmpty =
        FieldSuccession.isSuccessor(schema.layout().properties(), field)
            && EmbeddingModel.nameIn(schema, field).isEmpty();
    return !isEmpty
        && EmbeddingSource.isComplete(schema, field)
        && FieldSuccession.of(schema, field)
            .map(FieldSuccession::active)
            .orElse(field)
            .equals(field);
  }

  private static List<String> names(CollectionSchema schema) {
    return schema.vectorFields().stream().map(VectorField::name).toList();
  }

  private static List<String> withModel(CollectionSchema schema, List<String> fields) {
    return fields.stream().filter(name -> EmbeddingModel.nameIn(schema, name).isPresent()).toList();
  }

  private static String single(CollectionSchema schema, List<String> fields) {
    if (fields.size() != 1) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "no key 'field' in a search of a collection with several vector fields; expected one of "
              + names(schema));
    }
    return fields.get(0);
  }

  /** The one column with a text index, or else {@link ErrorCode#INVALID_ARGUMENT}. */
  public static String hybridText(CollectionSchema schema) {
    return only(
        TextProperties.declared(schema),
        "text field",
        "set the property 'text.COLUMN.analyzer' of a string column, as to 'english'"
            + TextProperties.ignored(schema));
  }

  /** The one active vector field that names a model, or else {@link ErrorCode#INVALID_ARGUMENT}. */
  public static String hybridVector(CollectionSchema schema) {
    return only(
        withModel(schema, active(schema)),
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
