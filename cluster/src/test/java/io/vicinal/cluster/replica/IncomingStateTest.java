package io.vicinal.cluster.replica;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.peer.OfferedState;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.EngineOptions;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.manifest.ManifestStore;
import io.vicinal.core.manifest.StateCopier;
import io.vicinal.core.segment.SegmentFiles;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.Test;

class IncomingStateTest {
  private final FaultyDirectory collection = FaultyDirectory.create();
  private final IncomingState incoming = new IncomingState(collection, 0);
  private final Set<String> sent = new TreeSet<>();
  private String garbled = "";
  private String cutOff = "";

  @Test
  void takesThePlaceOfAnOlderOne() {
    write("shard-0", 3);
    write("incoming-0", 7);
    incoming.settle();
    assertThat(collection.subdirectories()).containsExactly("shard-0");
    assertThat(write("shard-0", 8)).isEqualTo(7);
  }

  /**
   * It did, when the leader did not answer and another member that was behind did. The log had been
   * trimmed, and did not reach back to the older state: the shard was taken for damaged for ever.
   */
  @Test
  void doesNotTakeThePlaceOfANewerOne() {
    write("shard-0", 7);
    write("incoming-0", 3);
    incoming.settle();
    assertThat(collection.subdirectories()).containsExactly("shard-0");
    assertThat(write("shard-0", 8)).isEqualTo(7);
  }

  /** Of a collection that was restored on another node. */
  @Test
  void isTakenAtTheStartOfALogWhereThereIsNone() {
    write("incoming-0", 0);
    incoming.settle();
    assertThat(collection.subdirectories()).containsExactly("shard-0");
  }

  @Test
  void isDeletedWhereItsManifestHasNotCome() {
    write("shard-0", 7);
    collection.subdirectory("incoming-0").overwrite("deletes-1-1.bin", new byte[1]);
    incoming.settle();
    assertThat(collection.subdirectories()).containsExactly("shard-0");
  }

  /** The shard could not be opened again, and the state that it had was gone. */
  @Test
  void isDeletedWhereACrashCutItsManifest() {
    write("shard-0", 3);
    write("incoming-0", 7);
    collection.subdirectory("incoming-0").overwrite("manifest-2.json", new byte[0]);
    incoming.settle();
    assertThat(collection.subdirectories()).containsExactly("shard-0");
    assertThat(write("shard-0", 8)).isEqualTo(3);
  }

  @Test
  void isSentWithoutTheSegmentsThatAreHere() {
    write("leader", 1);
    assertThat(install()).containsExactly("segment-1");
    write("shard-0", 2);
    write("leader", 3);

    // The segment of that number which was sealed here is another one.
    assertThat(install()).containsExactly("segment-3");
    assertThat(write("shard-0", 0)).isEqualTo(3);
  }

  @Test
  void isSentWithASegmentThatIsDamagedHere() {
    write("leader", 1);
    install();
    write("leader", 2);
    collection
        .subdirectory("shard-0")
        .subdirectory("segment-1")
        .overwrite(SegmentFiles.ROWS, new byte[9]);

    assertThat(install()).containsExactly("segment-1", "segment-3");
    assertThat(write("shard-0", 0)).isEqualTo(2);
  }

  @Test
  void goesOnWhereItWasCutOff() {
    write("leader", 1);
    write("leader", 2);
    cutOff = "segment-3";
    assertRefused(ErrorCode.UNAVAILABLE, this::install, "cut off");
    cutOff = "";

    assertThat(install()).containsExactly("segment-3");
    assertThat(write("shard-0", 0)).isEqualTo(2);
  }

  /** It did, and the shard could never be opened again. */
  @Test
  void doesNotTakeThePlaceOfASoundOneWhenItArrivesDamaged() {
    write("shard-0", 1);
    write("leader", 2);
    garbled = SegmentFiles.ROWS;

    assertRefused(ErrorCode.DAMAGED_FILE, this::install, SegmentFiles.ROWS);
    incoming.settle();

    assertThat(write("shard-0", 0)).isEqualTo(1);
  }

  /** Copies the state of the leader; returns the segments whose rows were sent. */
  private Set<String> install() {
    sent.clear();
    FaultyDirectory offer = FaultyDirectory.create();
    StorageDirectory leader = collection.subdirectory("leader");
    new StateCopier(leader, ManifestStore.open(leader, 1)).copyNewest(offer);
    incoming.fetch(
        (node, request) ->
            CompletableFuture.completedFuture(answer(offer, PeerRequest.decode(request))),
        "leader",
        new UUID(0, 0));
    incoming.settle();
    return sent;
  }

  private ByteBuffer answer(FaultyDirectory offer, PeerRequest request) {
    if (request.kind() != PeerRequest.Kind.READ_STATE) {
      return new OfferedState(request.group(), StateOffers.files(offer)).encode();
    }
    OfferedState.File file = OfferedState.Part.decode(request.body()).file();
    if (file.name().equals(SegmentFiles.ROWS)) {
      if (file.directory().equals(cutOff)) {
        throw new VicinalException(ErrorCode.UNAVAILABLE, "cut off");
      }
      sent.add(file.directory());
    }
    byte[] bytes =
        (file.directory().isEmpty() ? offer : offer.subdirectory(file.directory()))
            .bytes(file.name());
    if (file.name().equals(garbled)) {
      bytes[bytes.length / 2]++;
    }
    return ByteBuffer.wrap(bytes);
  }

  /** Writes one record with an entry of a log, 0 for none; returns the entry that was the last. */
  private long write(String directory, long entry) {
    StorageDirectory files = collection.subdirectory(directory);
    List<Mutation> record = List.of(new Mutation.Upsert(Points.point(entry)));
    try (BufferAllocator allocator = new RootAllocator();
        CollectionEngine engine =
            CollectionEngine.open(
                files, SchemaHistory.of(Points.SCHEMA), EngineOptions.singleThreaded(), allocator);
        VectorSchemaRoot batch = WriteBatches.of(Points.SCHEMA).encode(record, allocator)) {
      long before = engine.durableSequence();
      if (entry > 0) {
        engine.apply(entry, List.of(batch));
        engine.checkpoint();
      }
      return before;
    }
  }
}
