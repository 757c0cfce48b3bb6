package io.vicinal.spark.sync;

import static io.vicinal.api.internal.rules.ColumnProperties.SYNC_MODEL;
import static io.vicinal.api.internal.rules.ColumnProperties.SYNC_TEXT;
import static io.vicinal.api.internal.rules.ColumnProperties.SYNC_VECTOR;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.columns.StoredTypes;
import io.vicinal.spark.table.definition.ColumnProperties;
import java.io.Serializable;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

/**
 * Which columns of a source a collection has. The collection remembers it, so that later calls need
 * not repeat their options.
 *
 * @param columns their names, separated by commas; empty for all, also future ones
 * @param text the column that is embedded, or empty
 * @param vector the column of the collection that has those embeddings
 * @param model see {@link SyncModel#identity}
 * @param chunking how texts are {@linkplain ChunkColumns#cuts cut}; empty if a row is one record
 */
record ColumnMapping(String columns, String text, String vector, String model, String chunking)
    implements Serializable {
  private static final long serialVersionUID = 1L;
  private static final String CHUNKING = "sync.chunking";

  static ColumnMapping in(Map<String, String> properties) {
    return new ColumnMapping(
        properties.getOrDefault(ColumnProperties.SYNC_COLUMNS, ""),
        properties.getOrDefault(SYNC_TEXT, ""),
        properties.getOrDefault(SYNC_VECTOR, "embedding"),
        properties.getOrDefault(SYNC_MODEL, ""),
        properties.getOrDefault(CHUNKING, ""));
  }

  Map<String, String> properties() {
    return Map.of(
        ColumnProperties.SYNC_COLUMNS,
        columns,
        SYNC_TEXT,
        text,
        SYNC_VECTOR,
        vector,
        SYNC_MODEL,
        model,
        CHUNKING,
        chunking);
  }

  /**
   * The same after the source has renamed or dropped columns.
   *
   * @param sourceNames see {@link SyncedColumns#sourceNames}
   */
  ColumnMapping following(Map<String, String> sourceNames, StructType present) {
    List<String> chosen =
        Arrays.stream(columns.split(",", -1))
            .map(name -> renamed(name, sourceNames))
            .filter(name -> ColumnNames.find(present, name.strip()).isPresent())
            .toList();
    // An empty list would mean all columns.
    return new ColumnMapping(
        chosen.isEmpty() ? columns : String.join(",", chosen).strip(),
        renamed(text, sourceNames),
        vector,
        model,
        chunking);
  }

  /** A name that still fits keeps the user's spelling. */
  private static String renamed(String name, Map<String, String> sourceNames) {
    String now = sourceNames.getOrDefault(name.strip(), name.strip());
    return now.equalsIgnoreCase(name.strip()) ? name : now;
  }

  /** The same with what a call sets, and its model. */
  ColumnMapping with(SyncOptions options) {
    String embedded = options.given().getOrDefault(SyncOptions.EMBED, text);
    SyncModel embedder = SyncModel.of(options);
    if (embedded.isEmpty() && embedder.folder() != null) {
      throw invalid(
          SyncOptions.EMBED_MODEL,
          embedder.folder().folder(),
          "which has no effect; expected it with the option 'embed'");
    }
    if (!embedded.isEmpty() && !options.reloads()) {
      embedder.requireFolderFor(model);
    }
    return new ColumnMapping(
        options.given().getOrDefault(SyncOptions.COLUMNS, columns).strip(),
        embedded,
        options.given().getOrDefault(SyncOptions.EMBED_INTO, vector),
        embedded.isEmpty() ? "" : embedder.identity(model),
        "");
  }

  /** The same for rows that become chunks. */
  ColumnMapping with(SyncOptions options, ChunkColumns chunks) {
    String earlier = model.isEmpty() ? chunks.namedModel().orElse("") : model;
    SyncModel embedder = SyncModel.of(options);
    if (!options.reloads()) {
      embedder.requireFolderFor(earlier);
    }
    return new ColumnMapping(
        options.given().getOrDefault(SyncOptions.COLUMNS, columns).strip(),
        chunks.text().equalsIgnoreCase(text) ? text : chunks.text(),
        chunks.vector(),
        embedder.forChunks().identity(earlier),
        chunks.cuts());
  }

  boolean hasChunks() {
    return !chunking.isEmpty();
  }

  boolean embedsLike(ColumnMapping other) {
    return embeds()
        && List.of(text, vector, model).equals(List.of(other.text, other.vector, other.model));
  }

  boolean embeds() {
    return !text.isEmpty();
  }

  /** The columns that are copied. All are nullable: the source may drop a constraint. */
  StructType copied(LakeTable source) {
    StructType all = source.columns();
    Set<StructField> chosen = new HashSet<>();
    if (!columns.isEmpty()) {
      for (String name : columns.split(",", -1)) {
        chosen.add(find(SyncOptions.COLUMNS, name.strip(), all));
      }
    }
    StructType copied = new StructType();
    for (StructField column : all.fields()) {
      if (chosen.isEmpty() || chosen.contains(column)) {
        copied = copied.add(column.name(), column.dataType());
      }
    }
    return copied.asNullable();
  }

  /** The columns of the collection: the copied ones, and then the embedding. */
  StructType stored(StructType copied) {
    if (!embeds()) {
      return copied;
    }
    DataType type = textColumn(copied).dataType();
    if (!StoredTypes.isText(type)) {
      throw invalid(SyncOptions.EMBED, text, "of type " + type.sql() + "; expected a STRING");
    }
    if (ColumnNames.find(copied, vector).isPresent()) {
      throw invalid(SyncOptions.EMBED_INTO, vector, "which the source has; expected a new name");
    }
    return copied.add(vector, SparkTypes.VECTOR);
  }

  StructField textColumn(StructType among) {
    return find(SyncOptions.EMBED, text, among);
  }

  private static StructField find(String option, String name, StructType among) {
    return ColumnNames.find(among, name)
        .orElseThrow(() -> invalid(option, name, "expected one of " + List.of(among.fieldNames())));
  }

  private static VicinalException invalid(String option, String column, String fault) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "option '%s' names the column '%s', %s".formatted(option, Printable.of(column), fault));
  }
}
