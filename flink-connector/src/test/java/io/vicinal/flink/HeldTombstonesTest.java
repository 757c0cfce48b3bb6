package io.vicinal.flink;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.flink.batch.Batching;
import io.vicinal.flink.connection.Patience;
import io.vicinal.flink.connection.Target;
import io.vicinal.formats.KeyEvidence;
import io.vicinal.formats.Message;
import io.vicinal.formats.MessageDecoder;
import io.vicinal.formats.MessageFormat;
import io.vicinal.formats.UndecidedTombstone;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.arrow.memory.RootAllocator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tombstones under {@code id-field}, for a collection that has a record and no evidence. */
final class HeldTombstonesTest {
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.STRING, List.of(VectorField.of("v", 2, Metric.COSINE)), List.of());
  private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(1);

  @SuppressWarnings("NullAway.Init") // By startTheNode.
  private static TestNode node;

  private static int collections;

  private final String name = "c" + collections++;
  private final List<Subtask> subtasks = new ArrayList<>();

  @BeforeAll
  static void startTheNode(@TempDir Path directory) {
    node = TestNode.start(directory);
  }

  @AfterAll
  static void stopTheNode() {
    node.close();
  }

  @BeforeEach
  void fillTheCollection() {
    node.create(CollectionSpec.of(name, SCHEMA)).write(List.of(upsert("a")));
  }

  @AfterEach
  void closeTheSubtasks() throws IOException {
    for (Subtask subtask : subtasks) {
      subtask.writer.close();
    }
  }

  @Test
  void aTombstoneWaitsUntilARowShowsThatKeysAreIds() throws Exception {
    assertThat(started().tombstone("a").row("a", "a").checkpoint())
        .containsExactly(delete("a"), upsert("a"));
  }

  @Test
  void aTombstoneFailsTheJobIfARowShowsThatKeysAreNoIds() throws Exception {
    Subtask subtask = started().tombstone("a");

    assertThatThrownBy(() -> subtask.row("a", "b"))
        .hasMessageContainingAll("offset 0", "not the ids");
  }

  @Test
  void neitherACheckpointNorTheRetryTimeoutPassesOneInANewJobAlsoOnceItIsRestored()
      throws Exception {
    started().checkpoint();

    for (Subtask subtask : List.of(started(), restored())) {
      subtask.tombstone("a");
      assertThatThrownBy(subtask::checkpoint).isInstanceOf(UndecidedTombstone.class);
      assertThatThrownBy(subtask::timeOut).isInstanceOf(UndecidedTombstone.class);
      assertThat(subtask.written.changes()).isEmpty();
    }
  }

  @Test
  void aJobThatContinuesTheFirstReleaseDeletesByKeyAfterEachRestart() throws Exception {
    assertThat(restored().tombstone("a").checkpoint()).containsExactly(delete("a"));
    assertThat(restored().tombstone("b").checkpoint()).containsExactly(delete("b"));
  }

  @Test
  void suchAJobDeletesAnyNumberOfLeadingTombstones() throws Exception {
    Subtask subtask = restored();
    for (int i = 0; i < 10_005; i++) {
      subtask.tombstone("k" + i);
    }

    assertThat(subtask.checkpoint()).hasSize(10_005);
  }

  @Test
  void aHeldTombstoneStaysBeforeALaterRowOfItsRecord() throws Exception {
    assertThat(restored().tombstone("a").row(null, "a").checkpoint())
        .containsExactly(delete("a"), upsert("a"));
  }

  @Test
  void theRetryTimeoutAsksWhatAnotherSubtaskHasSeen() throws Exception {
    Subtask waiting = started().tombstone("a");
    started().row("b", "b");

    waiting.timeOut();

    assertThat(waiting.checkpoint()).containsExactly(delete("a"));
  }

  @Test
  void aSubtaskStopsDeletingOnceAnotherHasSeenAKeyThatIsNoId() throws Exception {
    Subtask trusting = started();
    assertThat(trusting.row("b", "b").tombstone("b").checkpoint()).endsWith(delete("b"));

    started().row("a", "c");

    assertThatThrownBy(() -> trusting.tombstone("a")).hasMessageContaining("not the ids");
  }

  private static Mutation upsert(String id) {
    return new Mutation.Upsert(VectorRecord.of(RecordId.of(id), "v", DenseVector.of(1, 2)));
  }

  private static Mutation delete(String id) {
    return new Mutation.Delete(RecordId.of(id));
  }

  private Subtask started() throws Exception {
    return new Subtask(new FakeTask());
  }

  private Subtask restored() throws Exception {
    FakeTask task = new FakeTask();
    task.restored = true;
    return new Subtask(task);
  }

  /** A writer whose evidence goes to the node, and whose changes are only recorded. */
  private final class Subtask {
    final FakeNode written = new FakeNode(SCHEMA);
    final MutationWriter<Message> writer;
    private final FakeTask task;
    private long offset;

    Subtask(FakeTask task) throws Exception {
      SinkOptions options =
          new SinkOptions(
              new Target(node.uri(), null, name, null),
              new Batching(1_000, 1 << 20, Duration.ofSeconds(1), 2),
              new Patience(RETRY_TIMEOUT, RETRY_TIMEOUT));
      WriterParts<Message> parts =
          new WriterParts<>(
              options,
              new BySku(),
              InvalidRecordHandler.fail(),
              FakeNode::noDocuments,
              FakeNode.noSources(),
              new RootAllocator());
      this.task = task;
      this.writer = MutationWriter.open(parts, task.services(), written);
      subtasks.add(this);
    }

    Subtask tombstone(String key) throws Exception {
      return write(key, null);
    }

    Subtask row(@Nullable String key, String sku) throws Exception {
      return write(key, ("{\"sku\": \"" + sku + "\", \"v\": [1, 2]}").getBytes(UTF_8));
    }

    private Subtask write(@Nullable String key, byte @Nullable [] value) throws Exception {
      byte[] bytes = key == null ? null : key.getBytes(UTF_8);
      writer.write(new Message("t", 0, offset++, bytes, value), MutationWriterTest.CONTEXT);
      return this;
    }

    void timeOut() throws Exception {
      task.timers.advance(RETRY_TIMEOUT.toMillis());
    }

    /** All that it has written. */
    List<Mutation> checkpoint() throws Exception {
      writer.flush(false);
      return written.changes();
    }
  }

  private static final class BySku implements MutationConverter<Message> {
    private static final long serialVersionUID = 1L;

    private transient @Nullable MessageDecoder decoder;

    @Override
    public void open(CollectionSchema schema, KeyEvidence keys) {
      decoder = MessageFormat.of(Map.of("id-field", "sku")).decoder(schema, keys);
    }

    @Override
    public Mutation convert(Message message) {
      return changeOf(message).orElseThrow();
    }

    @Override
    public Optional<Mutation> changeOf(Message message) {
      return Objects.requireNonNull(decoder).read(message);
    }
  }
}
