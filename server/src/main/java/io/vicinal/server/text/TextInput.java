package io.vicinal.server.text;

import io.vicinal.api.Attribute;
import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.ScalarType;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.api.internal.model.VectorModels;
import io.vicinal.api.internal.rules.ChunkingProperties;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.protocol.json.Required;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Says how the changes of a writer differ from those that its collection takes.
 *
 * @param documents whether they are whole documents, to be split by the {@link Chunking}
 * @param embed for each vector field that they lack, the string column to embed into it
 * @param unstored those of these columns that upserts have only to be embedded
 * @param models for some vector fields, the model that the writer says has made its vectors
 */
public record TextInput(
    boolean documents,
    Map<String, String> embed,
    Set<String> unstored,
    Map<String, String> models) {
  /** They do not differ. */
  public static final TextInput NONE = new TextInput(false, Map.of(), Set.of(), Map.of());

  /** Copies the maps and the set. */
  public TextInput {
    embed = Collections.unmodifiableMap(new TreeMap<>(embed));
    unstored = Set.copyOf(unstored);
    models = Map.copyOf(models);
  }

  /** What the optional keys of a request say. */
  public static TextInput of(
      @Nullable Boolean documents,
      @Nullable Map<String, String> embed,
      @Nullable Map<String, String> models) {
    return new TextInput(
        documents != null && documents,
        embed == null ? Map.of() : Required.values(embed, "embed"),
        Set.of(),
        models == null ? Map.of() : Required.values(models, "models"));
  }

  /** The same changes, whose vectors are of these models. */
  public TextInput withModels(Map<String, String> named) {
    return new TextInput(documents, embed, unstored, named);
  }

  /**
   * The schema that such changes are read in, whose embedded fields are nullable.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} or {@link ErrorCode#UNKNOWN_FIELD}
   *     if the collection cannot take them; {@link ErrorCode#INVALID_CONFIGURATION} if a field
   *     names another model or source
   */
  public CollectionSchema schema(CollectionSchema collection) {
    SourceProperties.checkOption(collection, embed);
    VectorModels.check(models, collection);
    CollectionSchema stored = documents ? chunking(collection).documents(collection) : collection;
    if (embed.isEmpty()) {
      return stored;
    }
    CollectionSchema rows =
        stored.withAttributes(
            unstored.stream().map(name -> new Attribute(name, ScalarType.STRING)).toList());
    embed.forEach((vector, text) -> check(rows, vector, text));
    if (documents && embed.containsKey(chunking(collection).vector())) {
      throw Invalid.argument(
          "Cannot embed a column into '%s', which each chunk gets from its own text; leave that out"
              .formatted(chunking(collection).vector()));
    }
    List<VectorField> fields = new ArrayList<>(rows.vectorFields());
    fields.replaceAll(field -> embed.containsKey(field.name()) ? field.asNullable() : field);
    return new CollectionSchema(
        rows.idType(),
        fields,
        rows.sparseFields(),
        rows.attributes(),
        rows.versionField(),
        rows.layout());
  }

  private static void check(CollectionSchema rows, String vector, String text) {
    VectorField unused = rows.vectorField(vector);
    List<String> strings =
        rows.columns().stream()
            .filter(column -> column instanceof Attribute each && each.type() == ScalarType.STRING)
            .map(TableColumn::name)
            .toList();
    if (!strings.contains(text)) {
      throw Invalid.argument(
          "Cannot embed '%s' into '%s'; expected a string column, which are %s"
              .formatted(Printable.of(text), vector, strings));
    }
  }

  private static Chunking chunking(CollectionSchema collection) {
    return Chunking.in(collection)
        .orElseThrow(() ->
            Invalid.argument(
                "Cannot write documents to a collection without the property '%s'"
                        .formatted(ChunkingProperties.TEXT)
                    + "; set it to the column of their text, or write records"));
  }
}
