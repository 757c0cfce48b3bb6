package io.vicinal.server.model;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ElementType;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.ChunkingProperties;
import io.vicinal.api.internal.rules.ColumnProperties;
import io.vicinal.api.internal.rules.FieldSuccession;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.api.internal.search.DefaultFields;
import io.vicinal.protocol.collection.ModelChangeRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Works out the schema changes that begin a change of model, or finds that it has begun.
 *
 * @param source the declaration of the new field
 * @param changes empty if the new field exists
 */
record ChangePlan(FieldSuccession fields, EmbeddingSource source, List<SchemaChange> changes) {
  /**
   * Validates a request against a schema.
   *
   * @param usedNames the columns of earlier schemas, in lower case. A program may still search one
   *     with vectors of another model, so no new field takes its name unasked
   */
  static ChangePlan of(
      CollectionSchema schema,
      ModelChangeRequest request,
      EmbeddingModel model,
      Set<String> usedNames) {
    VectorField old = field(schema, request);
    Optional<FieldSuccession> begun = FieldSuccession.of(schema, old.name());
    if (begun.isPresent()) {
      return continuing(schema, begun.get(), request, model);
    }
    if (EmbeddingModel.nameIn(schema, old.name()).filter(model::isNamed).isPresent()) {
      throw refused(
          "field '%s' already has the model '%s'; name another"
              .formatted(old.name(), model.name()));
    }
    String name =
        Objects.requireNonNullElseGet(
            request.newField(), () -> freeName(schema, old.name(), usedNames));
    if (schema.layout().order().stream().anyMatch(name::equalsIgnoreCase)) {
      throw refused("there is a column '%s'; give the new field another name".formatted(name));
    }
    EmbeddingSource source =
        new EmbeddingSource(name, text(schema, old.name(), request), model.name());
    List<SchemaChange> changes = new ArrayList<>();
    changes.add(
        new SchemaChange.Add(
            new VectorField(
                name,
                model.dimension(),
                old.metric(),
                old.hnsw(),
                old.quantization(),
                old.storage(),
                old.recallTarget(),
                ElementType.FLOAT32,
                true,
                old.index(),
                old.precision())));
    changes.addAll(source.changes());
    changes.add(
        new SchemaChange.SetProperty(ColumnProperties.replaces(name), Optional.of(old.name())));
    SourceProperties.checkChange(schema, SchemaChange.applyAll(schema, changes));
    return new ChangePlan(new FieldSuccession(old.name(), name, false), source, changes);
  }

  /** The change that an undo takes back. */
  static FieldSuccession toUndo(CollectionSchema schema, ModelChangeRequest request) {
    String field = field(schema, request).name();
    return FieldSuccession.of(schema, field)
        .orElseThrow(() ->
            refused(
                "field '%s' has no old field to go back to; change to the former model instead"
                    .formatted(field)));
  }

  private static VectorField field(CollectionSchema schema, ModelChangeRequest request) {
    if (request.field() != null) {
      return schema.vectorField(request.field());
    }
    try {
      return schema.vectorField(DefaultFields.forText(schema));
    } catch (VicinalException e) {
      throw new VicinalException(
          e.code(),
          "Cannot change the model: no field is named; set the option 'field' to one of "
              + schema.vectorFields().stream().map(VectorField::name).toList(),
          e);
    }
  }

  private static ChangePlan continuing(
      CollectionSchema schema,
      FieldSuccession begun,
      ModelChangeRequest request,
      EmbeddingModel model) {
    return EmbeddingSource.in(schema, begun.successor())
        .filter(source -> model.isNamed(source.model()))
        .filter(source -> request.newField() == null || request.newField().equals(source.field()))
        .filter(source -> request.source() == null || request.source().equals(source.column()))
        .map(source -> new ChangePlan(begun, source, List.of()))
        .orElseThrow(() ->
            refused(
                ("another change, from field '%s' to '%s' with the model '%s', has not"
                        + " ended; repeat or undo it, and then drop the unused field")
                    .formatted(
                        begun.former(),
                        begun.successor(),
                        EmbeddingModel.nameIn(schema, begun.successor()).orElse(""))));
  }

  /** Counts on from {@code v} to {@code v_2}, and from that to {@code v_3}. */
  private static String freeName(CollectionSchema schema, String old, Set<String> usedNames) {
    String stem =
        FieldSuccession.isSuccessor(schema.layout().properties(), old)
            ? old.replaceFirst("_[0-9]+$", "")
            : old;
    return IntStream.iterate(2, number -> number + 1)
        .mapToObj(number -> stem + "_" + number)
        .filter(name -> !usedNames.contains(name.toLowerCase(Locale.ROOT)))
        .findFirst()
        .orElseThrow();
  }

  private static String text(CollectionSchema schema, String field, ModelChangeRequest request) {
    Map<String, String> properties = schema.layout().properties();
    Optional<String> given = Optional.ofNullable(request.source());
    Optional<String> chunked = ChunkingProperties.textOf(schema, field);
    if (chunked.isPresent() && given.isPresent() && !given.equals(chunked)) {
      throw refused(
          "field '%s' has the chunks of '%s'; leave out the source"
              .formatted(field, chunked.get()));
    }
    return given
        .or(() -> Optional.ofNullable(properties.get(ColumnProperties.source(field))))
        .or(() -> chunked)
        .or(() -> syncedText(schema, field))
        .orElseThrow(() ->
            refused("field '%s' names no text column; set the option 'source'".formatted(field)));
  }

  /** A sync keeps names as its user has spelled them. */
  private static Optional<String> syncedText(CollectionSchema schema, String field) {
    Map<String, String> properties = schema.layout().properties();
    return schema.layout().order().stream()
        .filter(column -> column.equalsIgnoreCase(properties.get(ColumnProperties.SYNC_TEXT)))
        .filter(any -> field.equalsIgnoreCase(properties.get(ColumnProperties.SYNC_VECTOR)))
        .findFirst();
  }

  private static VicinalException refused(String fault) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT, Printable.of("Cannot change the model: " + fault));
  }
}
