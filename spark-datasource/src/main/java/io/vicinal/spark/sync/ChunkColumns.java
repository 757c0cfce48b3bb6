package io.vicinal.spark.sync;

import io.vicinal.api.Attribute;
import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.ChunkingProperties;
import io.vicinal.spark.columns.ColumnNames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;

/**
 * Says what a target has beyond the source's columns if it keeps each row as chunks.
 *
 * @param text the source's column that is cut
 * @param vector the target's column that gets the embeddings
 * @param number its column that numbers the chunks, and ends its key
 * @param settings the other properties {@code chunking.*}: the target's, unless the call has them
 * @param target its schema, if it exists
 */
record ChunkColumns(
    String text,
    String vector,
    String number,
    Map<String, String> settings,
    Optional<CollectionSchema> target) {
  private static final String NUMBER = "chunk";

  /** Those of a sync whose call or whose target asks for chunks. */
  static Optional<ChunkColumns> of(
      LakeTable table, Optional<? extends SyncTarget> target, SyncOptions options) {
    Map<String, String> given = settingsIn(options.given());
    Optional<? extends SyncTarget> chunked =
        target.filter(found -> takesDocuments(found, table, options));
    if (given.isEmpty() && chunked.isEmpty()) {
      return Optional.empty();
    }
    Optional<CollectionSchema> schema = target.map(SyncTarget::schema);
    Map<String, String> settings =
        settingsIn(schema.map(found -> found.layout().properties()).orElse(Map.of()));
    ColumnMapping earlier =
        target.map(found -> found.mappingIn(table)).orElse(ColumnMapping.in(Map.of()));
    Map<String, String> names = target.map(found -> found.sourceNames(table)).orElse(Map.of());
    String text =
        option(options, ChunkingProperties.TEXT, SyncOptions.EMBED)
            .or(() ->
                Optional.ofNullable(settings.get(ChunkingProperties.TEXT))
                    .map(name -> names.getOrDefault(name, name)))
            .orElse(earlier.text());
    if (text.isEmpty()) {
      throw refusal("no column is named; expected the text's in the option 'embed'");
    }
    String vector =
        option(options, ChunkingProperties.VECTOR, SyncOptions.EMBED_INTO)
            .or(() -> chunked.map(found -> vectorOf(found.schema())))
            .orElse(earlier.vector());
    settings.putAll(given);
    settings.values().removeIf(String::isEmpty);
    settings.keySet().removeAll(List.of(ChunkingProperties.TEXT, ChunkingProperties.VECTOR));
    String number =
        schema
            .flatMap(ChunkColumns::numberOf)
            .filter(name -> chunked.isPresent() || !has(table.columns(), name))
            .orElseGet(() -> unused(NUMBER, table.columns()));
    return Optional.of(new ChunkColumns(text, vector, number, settings, schema));
  }

  /** A source that has the vectors of a new collection's chunks is a table of chunks itself. */
  private static boolean takesDocuments(SyncTarget target, LakeTable table, SyncOptions options) {
    if (!target.state().source().isEmpty()) {
      return target.mapping().hasChunks();
    }
    return target.schema().layout().properties().containsKey(ChunkingProperties.TEXT)
        && (options.given().containsKey(SyncOptions.EMBED)
            || !has(table.columns(), vectorOf(target.schema())));
  }

  private static Map<String, String> settingsIn(Map<String, String> properties) {
    Map<String, String> settings = new TreeMap<>(properties);
    settings.keySet().removeIf(key -> !ChunkingProperties.isSetting(key));
    return settings;
  }

  /** A column that the call names by a property, or by the option that means the same. */
  private static Optional<String> option(SyncOptions options, String property, String option) {
    String named = options.given().get(property);
    String other = options.given().get(option);
    if (named != null && other != null && !named.equalsIgnoreCase(other)) {
      throw refusal(
          "'%s' is '%s', and '%s' is '%s'; expected one column"
              .formatted(property, Printable.of(named), option, Printable.of(other)));
    }
    return Optional.ofNullable(named == null ? other : named);
  }

  private static String vectorOf(CollectionSchema schema) {
    return schema
        .layout()
        .properties()
        .getOrDefault(ChunkingProperties.VECTOR, schema.vectorFields().get(0).name());
  }

  private static Optional<String> numberOf(CollectionSchema schema) {
    List<String> key = schema.key().names();
    return key.size() > 1 ? Optional.of(key.get(key.size() - 1)) : Optional.empty();
  }

  private static String unused(String name, StructType columns) {
    return has(columns, name) ? unused("_" + name, columns) : name;
  }

  private static boolean has(StructType columns, String name) {
    return ColumnNames.find(columns, name).isPresent();
  }

  /** What the target remembers, to load all rows again once they would be cut in another way. */
  String cuts() {
    Map<String, String> all = new TreeMap<>(settings);
    all.putIfAbsent(ChunkingProperties.TOKENS, Integer.toString(Chunking.DEFAULT_TOKENS));
    return all.toString();
  }

  /** The model that the target names for the embeddings. */
  Optional<String> namedModel() {
    return target.flatMap(schema -> EmbeddingModel.nameIn(schema, vector));
  }

  /** Whether the target has the field of the embeddings, whose nullability then stays. */
  boolean hasVectorField() {
    return target.flatMap(schema -> schema.findVectorField(vector)).isPresent();
  }

  /** Some columns, and then the number, the offsets and the digest. */
  StructType addedTo(StructType columns) {
    StructType all = with(columns, number, integerType(number));
    for (String property : ChunkingProperties.OF_OFFSETS) {
      String name = settings.get(property);
      all = name == null ? all : with(all, name, integerType(name));
    }
    return with(all, Chunking.DIGEST, DataTypes.LongType);
  }

  /** That of a number or an offset: the target's, if it has the column. */
  private DataType integerType(String name) {
    boolean isLong =
        target
            .flatMap(schema -> schema.findAttribute(name))
            .map(Attribute::type)
            .equals(Optional.of(ScalarType.INT64));
    return isLong ? DataTypes.LongType : DataTypes.IntegerType;
  }

  private static StructType with(StructType columns, String name, DataType type) {
    if (has(columns, name)) {
      throw refusal(
          ("each chunk gets a column '%s', and the rows have one; rename it, or leave the"
                  + " source's out of the option 'columns'")
              .formatted(Printable.of(name)));
    }
    return columns.add(name, type);
  }

  /**
   * A schema of chunks whose properties tell every other writer and reader how they were made.
   *
   * @param column the {@link #text} as the source spells it
   * @throws VicinalException as {@link Chunking#in} does
   */
  CollectionSchema declaredIn(CollectionSchema schema, String column, String model) {
    Map<String, String> properties = new HashMap<>(schema.layout().properties());
    properties.keySet().removeIf(ChunkingProperties::isSetting);
    properties.putAll(settings);
    properties.put(ChunkingProperties.TEXT, column);
    properties.put(ChunkingProperties.VECTOR, vector);
    properties.put(EmbeddingModel.property(vector), model);
    CollectionSchema declared = schema.withLayout(schema.layout().withProperties(properties));
    Chunking.in(declared);
    return declared;
  }

  private static VicinalException refusal(String why) {
    return new VicinalException(ErrorCode.INVALID_ARGUMENT, "Cannot chunk documents: " + why);
  }
}
