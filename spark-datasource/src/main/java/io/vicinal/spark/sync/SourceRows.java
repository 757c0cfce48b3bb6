package io.vicinal.spark.sync;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ElementType;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Expiry;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.ChunkingProperties;
import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.columns.StoredTypes;
import io.vicinal.spark.table.definition.Dimensions;
import io.vicinal.spark.table.definition.TableProperties;
import io.vicinal.spark.table.definition.WantedTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A source as its collection sees it.
 *
 * @param copied the columns that are read
 * @param key their primary key
 * @param vectors the columns that are vector fields even if no option names them
 * @param chunks present if each row is a document
 */
record SourceRows(
    LakeTable table,
    ColumnMapping mapping,
    StructType copied,
    List<String> key,
    List<String> vectors,
    Optional<ChunkColumns> chunks) {
  private static final Logger logger = LoggerFactory.getLogger(SourceRows.class);

  /** The key is that of the options, of the collection, of the source, or else {@code id}. */
  static SourceRows of(
      LakeTable table, Optional<? extends SyncTarget> target, SyncOptions options) {
    Map<String, String> sourceNames =
        target.map(found -> found.sourceNames(table)).orElse(Map.of());
    Optional<ChunkColumns> chunks = ChunkColumns.of(table, target, options);
    ColumnMapping earlier =
        target.map(found -> found.mappingIn(table)).orElse(ColumnMapping.in(Map.of()));
    ColumnMapping mapping =
        chunks.map(cut -> earlier.with(options, cut)).orElseGet(() -> earlier.with(options));
    target.ifPresent(found -> found.requireChangedModel(mapping, options));
    target.ifPresent(found -> found.requireDeclaredSource(mapping, sourceNames));
    StructType copied = mapping.copied(table);
    Predicate<String> isCopied = name -> ColumnNames.find(copied, name).isPresent();
    Optional<String> kept =
        target
            .map(found ->
                found.schema().key().names().stream()
                    .filter(name -> chunks.filter(cut -> cut.number().equals(name)).isEmpty())
                    .map(name -> sourceNames.getOrDefault(name, name))
                    .toList())
            .filter(key -> !key.isEmpty() && key.stream().allMatch(isCopied))
            .map(SourceRows::keyProperty);
    Optional<String> key =
        WantedTable.keyIn(TableProperties.inOptions(options.given()))
            .or(() -> kept)
            .or(table::declaredKey);
    List<String> names = List.of(copied.fieldNames());
    if (key.isEmpty() && !isCopied.test(CollectionSchema.ID)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          ("source %s has no key; run ALTER TABLE %s SET TBLPROPERTIES ('primary-key' = 'COLUMNS')"
                  + " with those of %s that identify a row, or pass the option 'primary-key'")
              .formatted(table.name(), table.name(), names));
    }
    List<String> vectors = new ArrayList<>();
    if (mapping.embeds() && chunks.filter(ChunkColumns::hasVectorField).isEmpty()) {
      vectors.add(mapping.vector());
    }
    // Once the embedding is named, a table no longer takes its only array for a vector field.
    // Not later: a second vector field would break the searches that name none.
    if (mapping.embeds() && target.isEmpty()) {
      onlyArray(copied)
          .filter(column -> !hasDoubles(column))
          .filter(column -> Dimensions.isUniform(table.rows(), column.name()))
          .ifPresent(column -> vectors.add(column.name()));
    }
    return new SourceRows(table, mapping, copied, PrimaryKey.resolve(key, names), vectors, chunks);
  }

  private static String keyProperty(List<String> key) {
    return key.stream().map(ColumnNames::quoted).collect(Collectors.joining(","));
  }

  private static Optional<StructField> onlyArray(StructType columns) {
    List<StructField> arrays =
        Arrays.stream(columns.fields())
            .filter(column -> StoredTypes.vectorElements(column.dataType()).isPresent())
            .toList();
    return arrays.size() == 1 ? Optional.of(arrays.get(0)) : Optional.empty();
  }

  /** Whether a vector field would round the values of a column. */
  static boolean hasDoubles(StructField column) {
    return StoredTypes.vectorElements(column.dataType()).equals(Optional.of(ElementType.FLOAT64));
  }

  List<String> names() {
    return List.of(copied.fieldNames());
  }

  StructType stored() {
    StructType columns = mapping.stored(copied);
    return chunks.map(cut -> cut.addedTo(columns)).orElse(columns);
  }

  SyncModel model(SyncOptions options) {
    SyncModel model = SyncModel.of(options);
    return chunks.isPresent() ? model.forChunks() : model;
  }

  /** Whether a valid row may have no record, so that the target cannot reveal its duplicate. */
  boolean mayVanishIn(CollectionSchema schema) {
    return schema.layout().properties().containsKey(Expiry.COLUMN)
        || (chunks.isPresent() && !schema.vectorField(mapping.vector()).nullable());
  }

  Dataset<Row> all() {
    return asPlanned(table.rows().select(ColumnNames.columns(names())));
  }

  /** See {@link NetChanges#digested}. */
  Dataset<Row> changes(long since) {
    return asPlanned(NetChanges.digested(table.changes(since), names(), key));
  }

  /** Tasks read rows by the planned types, and would make garbage of any other. */
  private Dataset<Row> asPlanned(Dataset<Row> rows) {
    for (StructField column : copied.fields()) {
      if (!rows.schema().apply(column.name()).dataType().sameType(column.dataType())) {
        throw new VicinalException(
            ErrorCode.CONDITION_FAILED,
            "column '%s' of %s was altered meanwhile; sync again"
                .formatted(column.name(), table.name()));
      }
    }
    return rows;
  }

  /** The collection for these rows. */
  WantedTable wanted(String collection, SyncOptions options) {
    Map<String, String> properties = TableProperties.inOptions(options.given());
    if (WantedTable.keyIn(properties).isEmpty()) {
      properties.put(PrimaryKey.PROPERTY, keyProperty(key));
    }
    vectors.stream()
        .map(column -> "vector." + column + ".nullable")
        .filter(property -> !options.given().containsKey(property))
        .forEach(property -> properties.put(property, "true"));
    Dimensions dimensions =
        column ->
            names().contains(column)
                ? Dimensions.in(all()).of(column)
                : OptionalInt.of(model(options).dimension());
    // Other values of these are no conflict, but a reason to reload; see withChunking.
    properties.keySet().removeIf(ChunkingProperties::isSetting);
    return new WantedTable(
        collection,
        stored(),
        chunks.map(cut -> ofChunks(cut, properties)).orElse(properties),
        dimensions);
  }

  /** The keys that {@link Chunking#chunks} gives, but a target keeps its partition key. */
  private Map<String, String> ofChunks(ChunkColumns cut, Map<String, String> properties) {
    List<String> numbered = Stream.concat(key.stream(), Stream.of(cut.number())).toList();
    // By its place, since it may have been renamed.
    int place =
        cut.target()
            .flatMap(schema -> schema.partitionKey().map(schema.key().names()::indexOf))
            .filter(found -> found >= 0 && found < key.size())
            .orElse(key.size() - 1);
    return WantedTable.keyed(properties, keyProperty(numbered), key.get(place));
  }

  /** A schema with the properties of the chunks and of their model, if there are chunks. */
  CollectionSchema withChunking(CollectionSchema schema) {
    return chunks
        .map(cut -> cut.declaredIn(schema, mapping.textColumn(copied).name(), mapping.model()))
        .orElse(schema);
  }

  /**
   * Whether the chunks of a collection are of another model or text column. No alteration can
   * change either, since their vectors would be outdated until the commit.
   *
   * @param present its schema after the source's renames
   */
  boolean outdatesChunksOf(CollectionSchema present) {
    if (chunks.isEmpty()) {
      return false;
    }
    String text = mapping.textColumn(copied).name();
    EmbeddingModel model = new EmbeddingModel(mapping.model(), 1);
    boolean isSameText =
        present.layout().properties().getOrDefault(ChunkingProperties.TEXT, text).equals(text);
    return chunks
        .get()
        .namedModel()
        .filter(name -> !isSameText || !model.isNamed(name))
        .isPresent();
  }

  /** A schema whose properties say that it follows this source from a commit on. */
  CollectionSchema describedIn(CollectionSchema schema, String writer, long firstCommit) {
    Map<String, String> properties = new HashMap<>(withChunking(schema).layout().properties());
    properties.putAll(SyncState.of(table, writer, firstCommit).properties());
    SyncedColumns.store(table, names(), properties);
    properties.putAll(mapping.properties());
    properties
        .entrySet()
        .removeIf(each -> TableProperties.isOfSync(each.getKey()) && each.getValue().isEmpty());
    return schema.withLayout(schema.layout().withProperties(properties));
  }

  /** Scans the keys. Of two rows with one key, no collection could hold both. */
  void requireUniqueKeys() {
    Column[] columns = ColumnNames.columns(key);
    List<Row> repeated =
        table
            .rows()
            .where(Arrays.stream(columns).map(Column::isNotNull).reduce(Column::and).orElseThrow())
            .groupBy(columns)
            .agg(functions.count(functions.lit(1)).as(LakeTable.SIGN))
            .where(functions.col(LakeTable.SIGN).gt(1))
            .select(columns)
            .takeAsList(1);
    if (!repeated.isEmpty()) {
      throw new VicinalException(
          ErrorCode.INVALID_RECORD,
          ("source %s has several rows with the key %s = %s; delete all but one, or name columns"
                  + " that identify a row in the option 'primary-key'")
              .formatted(table.name(), key, Printable.of(repeated.get(0).toString())));
    }
  }

  void warnOfArrays(String target, CollectionSchema schema, List<String> known) {
    for (StructField column : copied.fields()) {
      if (StoredTypes.vectorElements(column.dataType()).isPresent()
          && schema.findAttribute(column.name()).isPresent()
          && !known.contains(column.name())) {
        logger.warn(
            "column '{}' becomes an attribute of {}, without an index; to index it, sync with the"
                + " options 'reload' and 'vector.COLUMN.metric'",
            Printable.of(column.name()),
            target);
      }
    }
  }

  void warnOfRounding(String target, CollectionSchema schema) {
    for (StructField column : copied.fields()) {
      if (hasDoubles(column) && schema.findVectorField(column.name()).isPresent()) {
        logger.warn(
            "column '{}' is a vector field of {}, which rounds its doubles to float32",
            Printable.of(column.name()),
            target);
      }
    }
  }
}
