package io.vicinal.spark.verify;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DocumentKey;
import io.vicinal.client.verify.DocumentSplit;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.connection.SerialSpec;
import io.vicinal.spark.functions.FolderModel;
import io.vicinal.spark.interop.Spark40;
import io.vicinal.spark.neighbors.FlatIterator;
import io.vicinal.spark.sync.StoredModel;
import java.io.Serializable;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * Turns the rows of documents into those of their chunks.
 *
 * @param chunks the columns of the documents, and then those that the split adds
 */
record ChunkRows(SerialSpec spec, StructType documents, StructType chunks, FolderModel model)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  /** The rows themselves, unless they are documents of the target. */
  static Dataset<Row> of(Dataset<Row> rows, CollectionSpec target, StoredModel model) {
    CollectionSchema schema = target.schema();
    List<String> added = DocumentSplit.addedColumns(schema, Set.of(rows.columns()));
    if (added.isEmpty()) {
      return rows;
    }
    StructType chunks = rows.schema();
    for (String name : added) {
      chunks = chunks.add(SparkTypes.table(schema).apply(name));
    }
    FolderModel ofChunks = model.of(schema, Chunking.in(schema).orElseThrow().vector());
    ChunkRows task = new ChunkRows(SerialSpec.of(target), rows.schema(), chunks, ofChunks);
    return Spark40.rows(
        rows.sparkSession(),
        rows.queryExecution().toRdd().toJavaRDD().mapPartitions(task::split).rdd(),
        chunks);
  }

  private Iterator<InternalRow> split(Iterator<InternalRow> rows) {
    CollectionSchema schema = spec.read().schema();
    DocumentSplit split = new DocumentSplit(schema, model.tokenCounter());
    int text = documents.fieldIndex(Chunking.in(schema).orElseThrow().text());
    List<Integer> key =
        DocumentKey.of(schema).ofDocuments().names().stream().map(documents::fieldIndex).toList();
    return new FlatIterator<>(
        rows,
        row ->
            split
                .columnsOfChunks(values(row, key), row.isNullAt(text) ? null : row.getString(text))
                .stream()
                .map(own -> chunk(row, own))
                .iterator());
  }

  private List<String> values(InternalRow row, List<Integer> columns) {
    return columns.stream()
        .map(i -> String.valueOf(row.get(i, documents.fields()[i].dataType())))
        .toList();
  }

  private InternalRow chunk(InternalRow document, Map<String, Object> own) {
    Object[] values = new Object[chunks.size()];
    for (int i = 0; i < values.length; i++) {
      StructField column = chunks.fields()[i];
      Object value = own.get(column.name());
      if (value == null) {
        values[i] = document.get(i, column.dataType());
      } else {
        values[i] = value instanceof String text ? UTF8String.fromString(text) : value;
      }
    }
    return new GenericInternalRow(values);
  }
}
