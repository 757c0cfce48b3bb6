package io.vicinal.arrow;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Condition;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorField;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VectorLoader;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.ReadChannel;
import org.apache.arrow.vector.ipc.message.ArrowRecordBatch;
import org.apache.arrow.vector.ipc.message.MessageSerializer;
import org.junit.jupiter.api.Test;

class AbsentVectorsTest {
  private static final int ROWS = 1_000;
  private static final WriteBatches WRITES =
      WriteBatches.of(
          new CollectionSchema(
              IdType.INT64,
              List.of(VectorField.of("v", 1024, Metric.DOT), VectorField.of("w", 3, Metric.DOT)),
              List.of()));
  private static final List<Mutation> DELETES =
      IntStream.range(0, ROWS)
          .<Mutation>mapToObj(id -> new Mutation.Delete(RecordId.of(id), Condition.NONE))
          .toList();

  @Test
  void deletesTakeNoRoomForVectorsInBatchesOrMessages() {
    try (BufferAllocator allocator = new RootAllocator(100 * ROWS);
        VectorSchemaRoot batch = WRITES.encodeCompact(DELETES, allocator)) {
      ByteBuffer message = BatchMessages.encode(batch);

      assertThat(message.remaining()).isLessThan(12 * ROWS);
      try (VectorSchemaRoot read =
          BatchMessages.decode(message, WRITES.schemas(), allocator, "a")) {
        assertThat(WRITES.decode(read)).isEqualTo(DELETES);
        assertThat(read.getVector("v").getNullCount()).isEqualTo(ROWS);
      }
    }
  }

  @Test
  void removalsOfDocumentsTakeNoRoomForVectors() {
    CollectionSchema chunks =
        CollectionSchema.ofTable(
                List.of(
                    new Attribute("doc", ScalarType.INT32),
                    new Attribute("chunk", ScalarType.INT32),
                    VectorField.of("v", 1024, Metric.DOT)),
                List.of("doc", "chunk"))
            .withPartitionKey("doc");
    WriteBatches writes = WriteBatches.of(chunks);
    List<Mutation> removals =
        IntStream.range(0, ROWS)
            .<Mutation>mapToObj(doc -> Mutation.Replace.remove(chunks.key().id(List.of(doc, 0))))
            .toList();
    try (BufferAllocator allocator = new RootAllocator(1024 * ROWS);
        VectorSchemaRoot whole = writes.encodeCompact(removals, allocator);
        VectorSchemaRoot conformed =
            writes.conform(
                new VectorSchemaRoot(
                    whole.getFieldVectors().stream()
                        .filter(column -> !column.getName().equals("v"))
                        .toList()),
                allocator)) {
      assertThat(writes.decode(conformed)).isEqualTo(removals);
    }
  }

  @Test
  void deletesOfAClientThatSendsIdsOnlyGetNoRoomForVectors() {
    try (BufferAllocator allocator = new RootAllocator(100 * ROWS);
        VectorSchemaRoot whole = WRITES.encodeCompact(DELETES, allocator);
        VectorSchemaRoot conformed =
            WRITES.conform(
                new VectorSchemaRoot(whole.getFieldVectors().subList(0, 2)), allocator)) {
      assertThat(WRITES.decode(conformed)).isEqualTo(DELETES);
    }
  }

  @Test
  void filledUpTheyAreTheMessageOfTheFirstRelease() {
    try (BufferAllocator allocator = new RootAllocator();
        VectorSchemaRoot compact = WRITES.encodeCompact(DELETES, allocator);
        VectorSchemaRoot ordinary = WRITES.encode(DELETES, allocator)) {
      ByteBuffer message = AbsentVectors.filledUp(compact, BatchMessages::encode);

      assertThat(message).isEqualTo(BatchMessages.encode(ordinary));
    }
  }

  /** That is how nodes of the first release read the entries of a log. */
  @Test
  void arrowsLoaderReadsThemAsOrdinaryNulls() throws IOException {
    try (BufferAllocator allocator = new RootAllocator();
        VectorSchemaRoot compact = WRITES.encodeCompact(DELETES, allocator);
        VectorSchemaRoot ordinary = WRITES.encode(DELETES, allocator);
        VectorSchemaRoot loaded = VectorSchemaRoot.create(WRITES.schema(), allocator);
        ReadChannel channel = channel(BatchMessages.encode(compact));
        ArrowRecordBatch message = MessageSerializer.deserializeRecordBatch(channel, allocator)) {
      new VectorLoader(loaded).load(message);

      assertThat(BatchMessages.encode(loaded)).isEqualTo(BatchMessages.encode(ordinary));
    }
  }

  private static ReadChannel channel(ByteBuffer message) {
    byte[] bytes = new byte[message.remaining()];
    message.get(bytes);
    return new ReadChannel(Channels.newChannel(new ByteArrayInputStream(bytes)));
  }
}
