package io.vicinal.api;

import io.vicinal.api.internal.rules.ColumnProperties;
import io.vicinal.api.internal.rules.SourceProperties;
import java.util.List;
import java.util.Optional;

/**
 * Declares that the vectors of a field are a model's embeddings of a text column. A node embeds the
 * text of each write, unless the write brings the vector and names its model. A database without
 * models refuses a text without its vector.
 *
 * <p>A collection keeps the declaration in the properties {@code vicinal.embedding.FIELD.source}
 * and {@code embedding.FIELD.model}. A change of either makes a new version of the schema. With the
 * property {@code vicinal.embedding.FIELD.mode} set to {@code lenient}, a node only fills missing
 * vectors. Such a field guarantees nothing, so {@link #in} and {@link #allIn} leave it out.
 *
 * @param field a vector field. It must be nullable, because a blank text has no vector
 * @param column a string column outside the primary key. Under a {@link Chunking} of that column,
 *     the text is that of each chunk
 * @param model the {@linkplain EmbeddingModel#name name} of the model
 */
public record EmbeddingSource(String field, String column, String model) {
  /** The name of the model that every node has. Its vectors have 384 components. */
  public static final String BUILT_IN_MODEL = "all-MiniLM-L6-v2";

  /** The declarations of a collection, in the order of its vector fields. */
  public static List<EmbeddingSource> allIn(CollectionSchema schema) {
    return schema.vectorFields().stream()
        .flatMap(each -> in(schema, each.name()).stream())
        .toList();
  }

  /** The declaration of a vector field, if it has one. */
  public static Optional<EmbeddingSource> in(CollectionSchema schema, String field) {
    return SourceProperties.read(schema, field);
  }

  /**
   * Whether a vector field has the vectors of all stored texts. It is false only for a field with a
   * source that awaits its backfill, as the property {@code vicinal.embedding.FIELD.incomplete}
   * says.
   */
  public static boolean isComplete(CollectionSchema schema, String field) {
    return !Boolean.parseBoolean(
            schema.layout().properties().get(ColumnProperties.incomplete(field)))
        || in(schema, field).isEmpty();
  }

  /**
   * The schema with this declaration.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_FIELD} or {@link ErrorCode#INVALID_ARGUMENT}
   *     if the field or the column does not suit it
   */
  public CollectionSchema applyTo(CollectionSchema schema) {
    CollectionSchema declared = SchemaChange.applyAll(schema, changes());
    SourceProperties.check(declared, declared.vectorField(field));
    return declared;
  }

  /** The changes that make this declaration, for {@link VectorDatabase#updateSchema}. */
  public List<SchemaChange> changes() {
    return List.of(
        new SchemaChange.SetProperty(ColumnProperties.source(field), Optional.of(column)),
        new SchemaChange.SetProperty(ColumnProperties.mode(field), Optional.empty()),
        new SchemaChange.SetProperty(EmbeddingModel.property(field), Optional.of(model)));
  }

  /** Whether a name stands for this model; see {@link EmbeddingModel#isNamed}. */
  public boolean hasModel(String name) {
    return new EmbeddingModel(model, 1).isNamed(name);
  }
}
