package io.vicinal.protocol.search;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IdType;
import io.vicinal.api.Neighbor;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.size.HeapSize;
import io.vicinal.arrow.BatchMessages;
import io.vicinal.arrow.ColumnWidth;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.protocol.records.ResponseColumns;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * Neighbours as columns in one buffer, for answers that are no Arrow stream. Little-endian:
 *
 * <pre>
 * rows: int32, distances: float32[rows], layout: int8, then by the layout
 *   0  ids: int64[rows]
 *   1  for each id, length: int32 and UTF-8
 *   2  length: int32 and an Arrow schema message; length: int32 and a record batch message
 * </pre>
 *
 * <p>Only records with fields take Arrow's layout, which has a high fixed cost. Both directions
 * charge the current request.
 */
public final class PackedNeighbors {
  private static final byte INTEGERS = 0;
  private static final byte STRINGS = 1;
  private static final byte ARROW = 2;

  /** The buffer, and its copies in a message and on the way to the network. */
  private static final long COPIES = 3;

  private PackedNeighbors() {}

  /** The bytes of neighbours that have the fields of a projection. */
  public static ByteBuffer encode(
      List<Neighbor> neighbors,
      CollectionSchema schema,
      Projection fields,
      BufferAllocator allocator) {
    if (!neighbors.stream().allMatch(each -> isBare(each.record()))) {
      return withParts(
          neighbors, ARROW, arrow(neighbors, RecordBatches.of(schema, fields), allocator));
    }
    if (schema.idType() == IdType.STRING) {
      return withParts(
          neighbors,
          STRINGS,
          neighbors.stream()
              .map(each ->
                  ByteBuffer.wrap(each.record().id().toString().getBytes(StandardCharsets.UTF_8)))
              .toList());
    }
    ByteBuffer bytes = begin(neighbors, INTEGERS, (long) Long.BYTES * neighbors.size());
    neighbors.forEach(each -> bytes.putLong(((RecordId.Int64) each.record().id()).value()));
    return bytes.flip();
  }

  private static boolean isBare(VectorRecord record) {
    return record.attributes().isEmpty()
        && record.vectors().isEmpty()
        && record.sparseVectors().isEmpty();
  }

  private static List<ByteBuffer> arrow(
      List<Neighbor> neighbors, RecordBatches layout, BufferAllocator allocator) {
    try (RequestMeter meter = RequestMeter.current().part();
        VectorSchemaRoot batch = VectorSchemaRoot.create(layout.schema(), allocator)) {
      long width = ColumnWidth.of(layout.schema().getFields());
      // The batch and its message. A row takes its width even where its vectors are null.
      meter.take(
          2
              * neighbors.stream()
                  .mapToLong(each -> Math.max(width, HeapSize.of(each.record())))
                  .sum());
      batch.getFieldVectors().forEach(column -> column.setInitialCapacity(neighbors.size()));
      batch.allocateNew();
      for (int row = 0; row < neighbors.size(); row++) {
        layout.write(batch, row, neighbors.get(row).record());
      }
      batch.setRowCount(neighbors.size());
      return List.of(
          ByteBuffer.wrap(layout.schema().serializeAsMessage()), BatchMessages.encode(batch));
    }
  }

  private static ByteBuffer withParts(
      List<Neighbor> neighbors, byte layout, List<ByteBuffer> parts) {
    ByteBuffer bytes =
        begin(
            neighbors,
            layout,
            parts.stream().mapToLong(part -> Integer.BYTES + part.remaining()).sum());
    parts.forEach(part -> bytes.putInt(part.remaining()).put(part));
    return bytes.flip();
  }

  private static ByteBuffer begin(List<Neighbor> neighbors, byte layout, long rest) {
    long size = Integer.BYTES + (long) Float.BYTES * neighbors.size() + Byte.BYTES + rest;
    RequestMeter.current().take(COPIES * size);
    ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(size)).order(ByteOrder.LITTLE_ENDIAN);
    bytes.putInt(neighbors.size());
    neighbors.forEach(each -> bytes.putFloat(each.distance()));
    return bytes.put(layout);
  }

  /** Reads the neighbours at the position of a little-endian buffer, and moves behind them. */
  public static List<Neighbor> decode(
      ByteBuffer bytes, CollectionSchema schema, Projection fields, BufferAllocator allocator) {
    float[] distances = new float[bytes.getInt()];
    for (int row = 0; row < distances.length; row++) {
      distances[row] = bytes.getFloat();
    }
    byte layout = bytes.get();
    if (layout != ARROW) {
      return neighbors(
          distances,
          row ->
              bare(
                  layout == INTEGERS
                      ? RecordId.of(bytes.getLong())
                      : RecordId.of(StandardCharsets.UTF_8.decode(part(bytes)).toString())));
    }
    // The sender's columns: the collection may have got more since the reader learned its schema.
    Schema columns = Schema.deserializeMessage(part(bytes));
    RecordBatches records = RecordBatches.of(schema, fields);
    ResponseColumns.require(records.schema(), columns);
    try (VectorSchemaRoot batch =
        BatchMessages.decode(part(bytes), List.of(columns), allocator, "neighbours from a node")) {
      return neighbors(distances, row -> records.read(batch, row));
    }
  }

  private static VectorRecord bare(RecordId id) {
    VectorRecord record = new VectorRecord(id, Map.of(), Map.of());
    RequestMeter.current().take(HeapSize.of(record));
    return record;
  }

  private static List<Neighbor> neighbors(float[] distances, IntFunction<VectorRecord> records) {
    List<Neighbor> neighbors = new ArrayList<>(distances.length);
    for (int row = 0; row < distances.length; row++) {
      neighbors.add(new Neighbor(records.apply(row), distances[row]));
    }
    return neighbors;
  }

  private static ByteBuffer part(ByteBuffer bytes) {
    int length = bytes.getInt();
    ByteBuffer part = bytes.slice(bytes.position(), length);
    bytes.position(bytes.position() + length);
    return part;
  }
}
