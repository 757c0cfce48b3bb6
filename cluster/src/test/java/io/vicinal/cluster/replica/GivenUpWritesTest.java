package io.vicinal.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IdType;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.raft.ForwardingLogs;
import io.vicinal.cluster.raft.ReplicatedLogs;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.cluster.raft.entry.EntryType;
import io.vicinal.cluster.raft.entry.LogEntry;
import io.vicinal.cluster.raft.entry.SlicedEntry;
import io.vicinal.core.engine.write.EntryBatch;
import io.vicinal.core.engine.write.EntryBatchFormat;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.ObjLongConsumer;
import java.util.stream.IntStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class GivenUpWritesTest {
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(IdType.STRING, Points.SCHEMA.vectorFields(), List.of());

  private final BufferAllocator allocator = new RootAllocator();
  private final Map<Long, ByteBuffer> entries = new TreeMap<>();

  @AfterEach
  void freesAllMemory() {
    allocator.close();
  }

  @Test
  void escapesIdsAndCountsTheEntriesThatItCannotRead() {
    entries.put(1L, deletes(0, List.of("kept")).encode());
    entries.put(3L, deletes(7, List.of("unknown schema")).encode());
    entries.put(4L, deletes(0, List.of("a\nb", "c\", \"d", "a\nb")).encode());

    List<String> lines = describe(2, 4);

    assertThat(lines).hasSize(2).startsWith("deletes (3 in all): [\"a\\nb\", \"c\\\", \\\"d\"]");
    assertThat(lines.get(1)).startsWith("entries that cannot be listed (2)");
  }

  @Test
  void listsTheFirstIdsOfALargeWriteThatBeganBeforeTheConflict() {
    List<String> ids = IntStream.range(0, 1200).mapToObj(id -> "id" + id).toList();
    SlicedEntry sliced = SlicedEntry.of(deletes(0, ids), 4096, 1);
    IntStream.range(0, sliced.count()).forEach(each -> entries.put(each + 1L, sliced.slice(each)));

    assertThat(describe(2, sliced.count()))
        .hasSize(20)
        .allMatch(line -> line.startsWith("deletes (1200 in all, 200 not listed)"))
        .anyMatch(line -> line.endsWith("\"id999\"]"));
  }

  private LogEntry deletes(int schemaId, List<String> ids) {
    List<Mutation> changes =
        ids.stream().<Mutation>map(id -> new Mutation.Delete(RecordId.of(id))).toList();
    try (VectorSchemaRoot batch = WriteBatches.of(SCHEMA).encodeCompact(changes, allocator)) {
      return LogEntry.of(
          EntryType.WRITE, EntryBatchFormat.encode(EntryBatch.of(batch).inSchema(schemaId)));
    }
  }

  private List<String> describe(long first, long last) {
    ReplicatedLogs stored =
        new ForwardingLogs(SimulatedReplicatedLogs.create()) {
          @Override
          public void read(UUID group, long from, ObjLongConsumer<Optional<ByteBuffer>> visitor) {
            entries.forEach((number, bytes) -> {
              if (number >= from) {
                visitor.accept(Optional.of(bytes), number);
              }
            });
          }
        };
    return new GivenUpWrites("shard 0", SchemaHistory.of(SCHEMA), allocator)
        .describe(stored, new UUID(1, 2), first, last);
  }
}
