package io.vicinal.arrow.digest;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IdType;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.arrow.ColumnValues;
import io.vicinal.arrow.WriteBatches;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiConsumer;
import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;

/** Writes and reads the batches in which a node returns digests. */
public final class DigestBatches {
  private static final String RANGE = "range";
  private static final String RECORDS = "records";
  private static final String DIGEST = "digest";
  private static final String ID = "id";
  private static final String ATTRIBUTES = "attributes";
  private static final String VECTORS = "vectors";
  private static final String VERSION = "version";

  private DigestBatches() {}

  /** The columns of the digests of key ranges. */
  public static Schema rangeColumns() {
    return new Schema(List.of(int64(RANGE), int64(RECORDS), int64(DIGEST)));
  }

  /** The columns of the digests of single records. */
  public static Schema recordColumns(CollectionSchema schema) {
    Field id = Field.notNullable(ID, ArrowSchemas.id(schema).getType());
    return new Schema(List.of(id, int64(ATTRIBUTES), int64(VECTORS), int64(VERSION)));
  }

  /** Fills an empty batch with the ranges that have records. */
  public static void writeRanges(RangeDigests digests, VectorSchemaRoot batch) {
    int written = 0;
    for (int range = 0; range < RangeDigests.RANGES; range++) {
      if (digests.count(range) > 0) {
        column(batch, RANGE).setSafe(written, range);
        column(batch, RECORDS).setSafe(written, digests.count(range));
        column(batch, DIGEST).setSafe(written++, digests.sum(range));
      }
    }
    batch.setRowCount(written);
  }

  /** Adds the ranges of a batch to some digests. */
  public static void readRanges(VectorSchemaRoot batch, RangeDigests into) {
    for (int row = 0; row < batch.getRowCount(); row++) {
      into.add(
          Math.toIntExact(column(batch, RANGE).get(row)),
          column(batch, RECORDS).get(row),
          column(batch, DIGEST).get(row));
    }
  }

  /** Fills an empty batch with the digests of the records in some ranges. */
  public static void writeRecords(HashedBatch records, BitSet ranges, VectorSchemaRoot batch) {
    int written = 0;
    for (int row = 0; row < records.rows(); row++) {
      if (ranges.get(records.range(row))) {
        writeRecord(records.id(row), records.hash(row), batch, written++);
      }
    }
    batch.setRowCount(written);
  }

  private static void writeRecord(RecordId id, RecordHash hash, VectorSchemaRoot batch, int row) {
    ColumnValues.writeId(batch.getVector(ID), row, id);
    column(batch, ATTRIBUTES).setSafe(row, hash.attributes());
    column(batch, VECTORS).setSafe(row, hash.vectors());
    hash.version().ifPresent(version -> column(batch, VERSION).setSafe(row, version));
  }

  /** Reads the digests of the records in a batch. */
  public static void readRecords(VectorSchemaRoot batch, BiConsumer<RecordId, RecordHash> each) {
    FieldVector ids = batch.getVector(ID);
    IdType type = ids instanceof BigIntVector ? IdType.INT64 : IdType.STRING;
    for (int row = 0; row < batch.getRowCount(); row++) {
      each.accept(
          ColumnValues.readId(type, ids, row),
          new RecordHash(
              column(batch, ATTRIBUTES).get(row),
              column(batch, VECTORS).get(row),
              WriteBatches.version(column(batch, VERSION), row)));
    }
  }

  private static Field int64(String name) {
    return ArrowSchemas.column(name, ScalarType.INT64);
  }

  private static BigIntVector column(VectorSchemaRoot batch, String name) {
    return (BigIntVector) batch.getVector(name);
  }
}
