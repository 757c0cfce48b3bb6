package io.vicinal.cluster.search.remote;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Neighbor;
import io.vicinal.api.Projection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.arrow.BatchMessages;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.engine.search.Hit;
import io.vicinal.protocol.NearestColumns;
import io.vicinal.protocol.search.PackedNeighbors;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.FloatingPointPrecision;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.FieldType;
import org.apache.arrow.vector.types.pojo.Schema;

/** Records with the fields of a projection as Arrow messages, and back. Thread safe. */
final class RowMessages {
  private final DatabaseMemory memory;
  private final CollectionSchema schema;
  private final Projection projection;

  /**
   * Messages of a collection's records.
   *
   * @param memory where batches are that are being encoded or decoded
   */
  RowMessages(CollectionSchema schema, Projection projection, DatabaseMemory memory) {
    this.memory = memory;
    this.schema = schema;
    this.projection = projection;
  }

  private Schema withDistances() {
    List<Field> columns = new ArrayList<>();
    ArrowType float32 = new ArrowType.FloatingPoint(FloatingPointPrecision.SINGLE);
    columns.add(
        new Field(
            schema.systemColumn(NearestColumns.DISTANCE), FieldType.notNullable(float32), null));
    columns.addAll(ArrowSchemas.records(schema, projection).getFields());
    return new Schema(columns);
  }

  /** See {@link PackedNeighbors#encode}. */
  ByteBuffer pack(List<Neighbor> neighbors) {
    retain();
    try {
      return PackedNeighbors.encode(neighbors, schema, projection, memory.allocator());
    } finally {
      memory.release();
    }
  }

  /** See {@link PackedNeighbors#decode}. */
  List<Neighbor> unpack(ByteBuffer bytes) {
    retain();
    try {
      return PackedNeighbors.decode(bytes, schema, projection, memory.allocator());
    } finally {
      memory.release();
    }
  }

  private RecordBatches batches() {
    return RecordBatches.of(schema, projection);
  }

  ByteBuffer encode(List<VectorRecord> records) {
    return encode(batches().schema(), records, List.of());
  }

  ByteBuffer encodeHits(List<Hit> hits) {
    return encode(withDistances(), hits.stream().map(Hit::read).toList(), hits);
  }

  private ByteBuffer encode(Schema schema, List<VectorRecord> records, List<Hit> distances) {
    RequestMeter.current().take(records.size() * vectorBytes(schema));
    RecordBatches batches = batches();
    retain();
    try (VectorSchemaRoot batch = VectorSchemaRoot.create(schema, memory.allocator())) {
      batch.getFieldVectors().forEach(column -> column.setInitialCapacity(records.size()));
      batch.allocateNew();
      for (int row = 0; row < records.size(); row++) {
        batches.write(batch, row, records.get(row));
      }
      for (int row = 0; row < distances.size(); row++) {
        distances(batch).setSafe(row, distances.get(row).distance());
      }
      batch.setRowCount(records.size());
      return encodeCharged(batch);
    } finally {
      memory.release();
    }
  }

  /** What a row takes in a batch even if its vectors are null. */
  private static long vectorBytes(Schema schema) {
    return schema.getFields().stream()
        .mapToLong(column ->
            column.getType() instanceof ArrowType.FixedSizeList vectors
                ? (long) vectors.getListSize() * Float.BYTES
                : 0)
        .sum();
  }

  /**
   * The message of a batch. The current request is charged for it, and for the copy that is sent.
   */
  static ByteBuffer encodeCharged(VectorSchemaRoot batch) {
    long bytes = batch.getFieldVectors().stream().mapToLong(FieldVector::getBufferSize).sum();
    RequestMeter.current().take(2 * bytes);
    return BatchMessages.encode(batch);
  }

  List<VectorRecord> decode(ByteBuffer message) {
    RecordBatches batches = batches();
    retain();
    try (VectorSchemaRoot batch = load(message, batches.schema())) {
      List<VectorRecord> records = new ArrayList<>();
      for (int row = 0; row < batch.getRowCount(); row++) {
        records.add(batches.read(batch, row));
      }
      return records;
    } finally {
      memory.release();
    }
  }

  List<Neighbor> decodeHits(ByteBuffer message) {
    RecordBatches batches = batches();
    retain();
    try (VectorSchemaRoot batch = load(message, withDistances())) {
      List<Neighbor> rows = new ArrayList<>();
      for (int row = 0; row < batch.getRowCount(); row++) {
        rows.add(new Neighbor(batches.read(batch, row), distances(batch).get(row)));
      }
      return rows;
    } finally {
      memory.release();
    }
  }

  private VectorSchemaRoot load(ByteBuffer message, Schema schema) {
    return BatchMessages.decode(
        message, List.of(schema), memory.allocator(), "a response of another node");
  }

  private static Float4Vector distances(VectorSchemaRoot batch) {
    return (Float4Vector) batch.getVector(0);
  }

  private void retain() {
    if (!memory.tryRetain()) {
      throw new VicinalException(ErrorCode.UNAVAILABLE, "the database is closed");
    }
  }
}
