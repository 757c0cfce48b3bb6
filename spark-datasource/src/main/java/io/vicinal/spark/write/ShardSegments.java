package io.vicinal.spark.write;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.RecordId;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.ColumnValues;
import io.vicinal.core.bulk.SegmentBuilder;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.spark.columns.ArrowColumns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.vectorized.ColumnarBatch;

/**
 * Builds sealed segments of some upserts, one for each shard that they have records of. Of rows
 * with the same id it keeps the one that a node would.
 *
 * @param columns of the table
 * @param allocator for the rows of one segment at a time
 */
record ShardSegments(CollectionSpec spec, StructType columns, BufferAllocator allocator) {
  private record Row(VectorSchemaRoot batch, int index) {}

  /**
   * Builds them on the calling thread.
   *
   * @param taker is given the directory of each, which is deleted when it returns
   */
  void build(List<VectorSchemaRoot> batches, Consumer<Path> taker) {
    Map<Integer, Map<VectorSchemaRoot, List<Integer>>> shards = new TreeMap<>();
    survivors(batches)
        .forEach(
            (id, row) ->
                shards
                    .computeIfAbsent(SegmentBuilder.shard(id, spec), shard -> new LinkedHashMap<>())
                    .computeIfAbsent(row.batch(), batch -> new ArrayList<>())
                    .add(row.index()));
    shards.values().forEach(rows -> buildOne(rows, taker));
  }

  private Map<RecordId, Row> survivors(List<VectorSchemaRoot> batches) {
    Map<RecordId, Row> survivors = new LinkedHashMap<>();
    for (VectorSchemaRoot batch : batches) {
      FieldVector ids = batch.getVector(CollectionSchema.ID);
      for (int i = 0; i < batch.getRowCount(); i++) {
        survivors.merge(
            ColumnValues.readId(spec.schema().idType(), ids, i),
            new Row(batch, i),
            (earlier, later) -> version(earlier) > version(later) ? earlier : later);
      }
    }
    return survivors;
  }

  /** A row that lacks its version survives, to be refused by name when it is added. */
  private long version(Row row) {
    return spec.schema()
        .versionField()
        .map(field -> (Number) row.batch().getVector(field).getObject(row.index()))
        .map(Number::longValue)
        .orElse(Long.MAX_VALUE);
  }

  private void buildOne(Map<VectorSchemaRoot, List<Integer>> rows, Consumer<Path> taker) {
    Path folder = temporaryFolder();
    try {
      Path segment;
      try (SegmentBuilder builder = new SegmentBuilder(spec, allocator)) {
        rows.forEach((batch, indexes) -> add(batch, indexes, builder));
        // Spark has given the task one processor.
        segment = builder.seal(folder, Runnable::run, 1);
      }
      taker.accept(segment);
    } finally {
      FileSystemDirectory.open(Objects.requireNonNull(folder.getParent()))
          .deleteSubdirectory(folder.getFileName().toString());
    }
  }

  private void add(VectorSchemaRoot batch, List<Integer> indexes, SegmentBuilder builder) {
    ColumnarBatch source = ArrowColumns.batch(batch, columns.fieldNames());
    source.setNumRows(batch.getRowCount());
    try (RowBatch chosen = RowBatch.create(spec.schema(), columns, indexes.size(), allocator)) {
      indexes.forEach(index -> chosen.add(source.getRow(index)));
      builder.add(chosen.finish());
    }
  }

  private static Path temporaryFolder() {
    try {
      return Files.createTempDirectory("vicinal-segment-").toAbsolutePath();
    } catch (IOException e) {
      throw new VicinalException(
          ErrorCode.STORAGE_FAILURE,
          "no folder for a segment in java.io.tmpdir; expected one that the executor can write to",
          e);
    }
  }
}
