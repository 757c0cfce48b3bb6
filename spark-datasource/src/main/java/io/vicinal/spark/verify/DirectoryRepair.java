package io.vicinal.spark.verify;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.verify.ComparedColumns;
import io.vicinal.client.verify.RepairVectors;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.sync.StoredModel;
import io.vicinal.spark.write.job.NumberedJob;
import io.vicinal.spark.write.row.RowCheck;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.JoinedRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeArrayData;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;
import org.jspecify.annotations.Nullable;

/**
 * Writes the repairs of one task to an index directory. Segments hold whole records, so each row of
 * the source is completed with the stored columns that the source lacks.
 */
record DirectoryRepair(
    ComparedColumns columns, RowHasher source, RowHasher stored, StoredModel model)
    implements NumberedJob.Tasks {
  private static final long serialVersionUID = 1L;
  private static final int BATCH_ROWS = 256;
  private static final int KEY = 0;
  private static final int SOURCE = 1;
  private static final int STORED = 2;

  /** The columns of a {@link #change}. */
  StructType changeColumns() {
    return new StructType()
        .add("key", DataTypes.StringType)
        .add("source", source.columns())
        .add("stored", stored.columns());
  }

  /** The input of a task for one finding and its stored record. */
  static InternalRow change(String key, Finding finding, @Nullable InternalRow record) {
    InternalRow row = finding.source == null ? null : finding.source._2();
    return new GenericInternalRow(new Object[] {UTF8String.fromString(key), row, record});
  }

  /** The source's columns, and then the others. */
  StructType writtenColumns() {
    StructType written = source.columns();
    for (StructField column : lackingColumns()) {
      boolean isEmbedded = columns.texts().containsKey(column.name());
      written = written.add(column.name(), isEmbedded ? SparkTypes.VECTOR : column.dataType());
    }
    return written;
  }

  private List<StructField> lackingColumns() {
    Set<String> given = Set.of(source.columns().fieldNames());
    return Arrays.stream(stored.columns().fields())
        .filter(column -> !given.contains(column.name()))
        .toList();
  }

  @Override
  public NumberedJob.Task open(NumberedJob.Output output) {
    return new Writer(output);
  }

  private record Upsert(InternalRow row, VectorRecord values, @Nullable InternalRow record) {}

  private final class Writer implements NumberedJob.Task {
    private final NumberedJob.Output output;
    private final CollectionSchema schema = stored.spec().read().schema();
    private final RowCheck sourceReader = source.reader();
    private final RowCheck storedReader = stored.reader();
    private final List<StructField> lacking = lackingColumns();
    private final List<Upsert> batch = new ArrayList<>();
    private final Map<RecordId, VectorRecord> records = new HashMap<>();

    Writer(NumberedJob.Output output) {
      this.output = output;
    }

    @Override
    public void accept(InternalRow change) throws IOException {
      RecordId id = Finding.id(schema, change.getString(KEY));
      if (change.isNullAt(SOURCE)) {
        output.delete(id);
        return;
      }
      InternalRow record = null;
      if (!change.isNullAt(STORED)) {
        record = change.getStruct(STORED, stored.columns().size()).copy();
        records.put(id, storedReader.record(record));
      }
      InternalRow row = change.getStruct(SOURCE, source.columns().size()).copy();
      batch.add(new Upsert(row, sourceReader.record(row), record));
      if (batch.size() == BATCH_ROWS) {
        finish();
      }
    }

    @Override
    public void finish() throws IOException {
      RepairVectors vectors =
          new RepairVectors(schema, columns, (field, texts) -> model.embed(schema, field, texts));
      vectors.embed(batch.stream().map(Upsert::values).toList(), records);
      for (Upsert upsert : batch) {
        Object[] rest = new Object[lacking.size()];
        for (int i = 0; i < rest.length; i++) {
          rest[i] = value(lacking.get(i), upsert, vectors);
        }
        output.upsert(new JoinedRow(upsert.row(), new GenericInternalRow(rest)));
      }
      batch.clear();
      records.clear();
    }

    private @Nullable Object value(StructField column, Upsert upsert, RepairVectors vectors) {
      if (columns.texts().containsKey(column.name())) {
        return vectors
            .find(column.name(), upsert.values(), records.get(upsert.values().id()))
            .map(vector -> UnsafeArrayData.fromPrimitiveArray(vector.toArray()))
            .orElse(null);
      }
      if (vectors.writesDigests() && column.name().equals(Chunking.DIGEST)) {
        return vectors.digest(upsert.values(), records.get(upsert.values().id())).orElse(null);
      }
      InternalRow record = upsert.record();
      return record == null
          ? null
          : record.get(stored.columns().fieldIndex(column.name()), column.dataType());
    }
  }
}
