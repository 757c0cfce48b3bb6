package io.vicinal.spark.verify;

import io.vicinal.api.CollectionSchema;
import io.vicinal.arrow.ArrowMemory;
import io.vicinal.arrow.digest.HashedBatch;
import io.vicinal.arrow.digest.RangeDigests;
import io.vicinal.arrow.digest.RecordHash;
import io.vicinal.spark.connection.SerialSpec;
import io.vicinal.spark.neighbors.FlatIterator;
import io.vicinal.spark.write.row.RowBatch;
import io.vicinal.spark.write.row.RowCheck;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.spark.TaskContext;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.util.TaskCompletionListener;
import scala.Tuple2;

/**
 * Hashes the rows of one task, after the writer's own conversion to Arrow batches.
 *
 * @param spec has the schema that the rows must fit
 * @param fields see {@link HashedBatch}
 * @param embedded see {@link HashedBatch}
 */
record RowHasher(
    SerialSpec spec, StructType columns, List<String> fields, SortedMap<String, String> embedded)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  /** So few that a batch is still in the processor's cache when it is hashed. */
  private static final int BATCH_ROWS = 512;

  /** Reads the ids and records of such rows. */
  RowCheck reader() {
    return new RowCheck(spec.read().schema(), columns);
  }

  Iterator<RangeDigests> ranges(Iterator<InternalRow> rows) {
    RangeDigests digests = new RangeDigests();
    batches(rows, row -> {}).forEachRemaining(digests::add);
    return List.of(digests).iterator();
  }

  Iterator<Tuple2<String, Tuple2<RecordHash, InternalRow>>> records(
      Iterator<InternalRow> rows, BitSet ranges) {
    UnsafeProjection compact = UnsafeProjection.create(columns);
    List<InternalRow> copies = new ArrayList<>();
    return new FlatIterator<>(
        batches(rows, row -> copies.add(compact.apply(row).copy())),
        batch -> {
          List<Tuple2<String, Tuple2<RecordHash, InternalRow>>> chosen = new ArrayList<>();
          for (int row = 0; row < batch.rows(); row++) {
            if (ranges.get(batch.range(row))) {
              chosen.add(
                  new Tuple2<>(
                      batch.id(row).toString(), new Tuple2<>(batch.hash(row), copies.get(row))));
            }
          }
          copies.clear();
          return chosen.iterator();
        });
  }

  /** Each batch is valid until the next is read. The end of the task frees their memory. */
  private Iterator<HashedBatch> batches(Iterator<InternalRow> rows, Consumer<InternalRow> onRow) {
    CollectionSchema schema = spec.read().schema();
    BufferAllocator allocator = ArrowMemory.newRoot();
    RowBatch batch = RowBatch.create(schema, columns, BATCH_ROWS, allocator);
    TaskCompletionListener release =
        task -> {
          batch.close();
          allocator.close();
        };
    TaskContext.get().addTaskCompletionListener(release);
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        return rows.hasNext();
      }

      @Override
      public HashedBatch next() {
        batch.clear();
        do {
          InternalRow row = rows.next();
          batch.add(row);
          onRow.accept(row);
        } while (!batch.isFull() && rows.hasNext());
        return new HashedBatch(schema, fields, embedded, batch.finish());
      }
    };
  }
}
