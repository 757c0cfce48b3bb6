package io.vicinal.spark.sync;

import io.vicinal.api.Chunking;
import io.vicinal.api.DenseVector;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.columns.StoredTypes;
import io.vicinal.spark.interop.Spark40;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;

/**
 * Gives the rows of a source the embeddings that a target has of their keys and texts. They come as
 * one more column, which is null where a text has to be embedded. For a document, it lists the
 * number, text, embedding and digest of each of its stored chunks.
 *
 * @param stored the target's records; empty if it has no embeddings of this model
 */
record KeptEmbeddings(SourceRows source, Optional<Dataset<Row>> stored) {
  private static final String PREFIX = "__vicinal_kept_";
  private static final String VECTOR = PREFIX + "vector";

  /** Up to so many keys make a filter, with which a scan reads only their texts and vectors. */
  private static final int MOST_LISTED_KEYS = 10_000;

  /** Those of a target, under the names that its columns have had so far. */
  static KeptEmbeddings in(
      SyncTarget target, Dataset<Row> records, SourceRows source, SyncOptions options) {
    ColumnMapping earlier = target.mapping();
    if (options.reloads()
        || !source.mapping().embeds()
        || !source.mapping().model().equals(earlier.model())
        || !Stream.of(earlier.text(), earlier.vector())
            .allMatch(name -> ColumnNames.find(records.schema(), name).isPresent())) {
      return none(source);
    }
    String text = earlier.textColumn(records.schema()).name();
    List<String> had = new ArrayList<>(target.schema().key().names());
    Column kept = functions.col(ColumnNames.quoted(earlier.vector())).cast(SparkTypes.VECTOR);
    Dataset<Row> stored;
    if (earlier.hasChunks()) {
      Column number = functions.col(ColumnNames.quoted(had.remove(had.size() - 1)));
      Column chunk =
          functions.struct(
              number.cast(DataTypes.IntegerType).as("number"),
              functions.col(ColumnNames.quoted(text)).as("text"),
              kept.as("vector"),
              functions.col(Chunking.DIGEST));
      stored =
          records.groupBy(ColumnNames.columns(had)).agg(functions.collect_list(chunk).as(VECTOR));
    } else {
      had.add(text);
      stored = records.withColumn(VECTOR, kept);
    }
    List<String> wanted = matched(source);
    if (had.size() != wanted.size() || earlier.hasChunks() != source.mapping().hasChunks()) {
      return none(source);
    }
    List<Column> columns = new ArrayList<>();
    for (int i = 0; i < had.size(); i++) {
      DataType type = source.copied().apply(wanted.get(i)).dataType();
      DataType before = records.schema().apply(had.get(i)).dataType();
      if (!before.sameType(type) && !StoredTypes.takes(type, before)) {
        return none(source);
      }
      columns.add(functions.col(ColumnNames.quoted(had.get(i))).cast(type).as(PREFIX + i));
    }
    columns.add(functions.col(VECTOR));
    return new KeptEmbeddings(source, Optional.of(stored.select(columns.toArray(Column[]::new))));
  }

  static KeptEmbeddings none(SourceRows source) {
    return new KeptEmbeddings(source, Optional.empty());
  }

  /** The key, and then the text unless that is cut. */
  private static List<String> matched(SourceRows source) {
    if (source.mapping().hasChunks()) {
      return source.key();
    }
    String text = source.mapping().textColumn(source.copied()).name();
    return Stream.concat(source.key().stream(), Stream.of(text)).toList();
  }

  /** The chunks in the added column of a document's row, with what it takes to reuse them. */
  static List<VectorRecord> chunksIn(
      ArrayData column, IntFunction<RecordId> ids, Chunking chunking) {
    List<VectorRecord> chunks = new ArrayList<>();
    for (int i = 0; i < column.numElements(); i++) {
      InternalRow chunk = column.getStruct(i, 4);
      boolean isEmbedded = !chunk.isNullAt(1) && !chunk.isNullAt(2) && !chunk.isNullAt(3);
      chunks.add(
          new VectorRecord(
              ids.apply(chunk.getInt(0)),
              isEmbedded
                  ? Map.of(chunking.vector(), DenseVector.of(chunk.getArray(2).toFloatArray()))
                  : Map.of(),
              Map.of(),
              isEmbedded
                  ? Map.of(
                      chunking.text(),
                      chunk.getUTF8String(1).toString(),
                      Chunking.DIGEST,
                      chunk.getLong(3))
                  : Map.of()));
    }
    return chunks;
  }

  /** The same for some changes alone, which it reads to learn their keys. */
  KeptEmbeddings forChanges(Dataset<Row> changes) {
    if (stored.isEmpty()) {
      return this;
    }
    // A document that is only removed needs its chunks too, which are deleted by their numbers.
    Column needsStored =
        source.mapping().hasChunks() ? functions.lit(true) : functions.col(LakeTable.SIGN).gt(0);
    // As Spark's own values: a java.sql.Date, for one, cannot hold every date.
    InternalRow[] keys =
        changes
            .where(needsStored)
            .select(ColumnNames.columns(source.key()))
            .limit(MOST_LISTED_KEYS + 1)
            .queryExecution()
            .executedPlan()
            .executeCollect();
    if (keys.length > MOST_LISTED_KEYS) {
      return this;
    }
    Dataset<Row> listed = stored.get();
    for (int i = 0; i < source.key().size(); i++) {
      DataType type = changes.schema().apply(source.key().get(i)).dataType();
      listed = listed.where(functions.col(PREFIX + i).isin(literals(keys, i, type)));
    }
    return new KeptEmbeddings(source, Optional.of(listed));
  }

  private static Object[] literals(InternalRow[] rows, int column, DataType type) {
    return Stream.of(rows)
        .filter(row -> !row.isNullAt(column))
        .map(row -> Spark40.column(new Literal(row.get(column, type), type)))
        .toArray();
  }

  /** Some rows of the source, with that column last if the sync embeds. */
  Dataset<Row> addTo(Dataset<Row> rows) {
    if (stored.isEmpty()) {
      return source.mapping().embeds()
          ? rows.withColumn(VECTOR, functions.lit(null).cast(SparkTypes.VECTOR))
          : rows;
    }
    Column isSame = functions.lit(true);
    List<String> names = matched(source);
    for (int i = 0; i < names.size(); i++) {
      isSame =
          isSame.and(
              ColumnNames.uncollated(rows.schema().apply(names.get(i)))
                  .equalTo(ColumnNames.uncollated(stored.get().schema().apply(PREFIX + i))));
    }
    List<String> columns = Stream.concat(Stream.of(rows.columns()), Stream.of(VECTOR)).toList();
    return rows.join(stored.get(), isSame, "left").select(ColumnNames.columns(columns));
  }
}
