package io.vicinal.flink.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.Mutation;
import io.vicinal.api.StagedPart;
import io.vicinal.client.RemoteCollection;
import io.vicinal.flink.KeyedChanges;
import io.vicinal.flink.TestNode;
import io.vicinal.flink.connection.Patience;
import io.vicinal.flink.connection.Target;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.apache.flink.api.connector.sink2.Committer;
import org.apache.flink.api.connector.sink2.mocks.MockCommitRequest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Committers of several attempts and jobs against one node, without Flink. */
final class TransactionCommitterTest {
  private static final String WRITER = "flink/job";
  private static final int KEYS = 3;
  private static final long NOT_RESTORED = 0;

  private static TestNode node;

  private final List<TransactionCommitter> committers = new ArrayList<>();
  private RemoteCollection points;

  @BeforeAll
  static void startNode(@TempDir Path directory) {
    node = TestNode.start(directory);
  }

  @AfterAll
  static void stopNode() {
    node.close();
  }

  @BeforeEach
  void create() {
    points = node.create(new CollectionSpec("points", KeyedChanges.SCHEMA, 2));
  }

  @AfterEach
  void drop() {
    committers.forEach(TransactionCommitter::close);
    node.database().dropCollection("points");
  }

  @Test
  void aRestoredStateCommitsWhatIsMissingAndNothingTwice() throws Exception {
    Transaction first = stage(Link.of(0), 1, 1, 3);
    Transaction second = stage(first.link(), 2, 4, 6);
    Transaction third = stage(second.link(), 3, 7, 9);
    assertThat(commit(committer(NOT_RESTORED), second, first)).isZero();
    assertHolds(6);

    TransactionCommitter restored = committer(3);
    assertThat(List.of(commit(restored, first), commit(restored, second), commit(restored, third)))
        .containsExactly(1, 1, 0);

    assertHolds(9);
    assertThat(points.lastCommitted(WRITER)).isEqualTo(3);
  }

  @Test
  void aCommitterInBatchModeMayBeGivenItsTransactionsAgain() throws Exception {
    Transaction first = stage(Link.of(0), 1, 1, 3);
    Transaction second = stage(first.link(), 1, 4, 6);
    commit(committer(NOT_RESTORED), first, second);

    assertThat(commit(committer(NOT_RESTORED), first, second)).isEqualTo(2);
    assertHolds(6);
  }

  @Test
  void aZombieCommitsNothingAndDisturbsNobody() throws Exception {
    TransactionCommitter zombie = committer(NOT_RESTORED);
    Transaction common = stage(Link.of(0), 1, 1, 3);
    commit(zombie, common);
    TransactionCommitter successor = committer(1);
    commit(successor, common);
    Transaction stale = stage(common.link(), 2, 4, 4);
    assertThatThrownBy(() -> commit(zombie, stale)).hasMessageContaining("its latest claim");

    Transaction next = stage(common.link(), 2, 4, 6);
    commit(successor, next);
    assertThatThrownBy(() -> commit(committer(1), stale))
        .hasMessageContaining("is %s; expected %s", next.link(), common.link())
        .hasMessageContaining("another sink has the same transactional id");

    commit(successor, stage(next.link(), 3, 7, 9));
    assertHolds(9);
  }

  @Test
  void aCollectionThatLacksTransactionsIsRefused() {
    Transaction later = stage(Link.of(5_000_123), 6, 1, 3);

    assertThatThrownBy(() -> commit(committer(5), later))
        .hasMessageContaining("is 0; expected 5000123: the collection was restored or made anew");
    assertThat(node.records("points")).isEmpty();
  }

  @Test
  void partsThatAreGoneArePassedOverOnlyUnderANewId() throws Exception {
    Transaction expired = stage(Link.of(0), 1, 1, 3);
    points.staging().discard(expired.parts());

    assertThatThrownBy(() -> commit(committer(1), expired))
        .hasMessageContaining("3 changes of checkpoint 1 are no longer staged");
    assertThat(commit(committer("flink/renamed", 1), expired)).isEqualTo(1);
  }

  @Test
  void lostPartsNameTheCheckpointThatTheCollectionHasInFull() throws Exception {
    Transaction first = stage(Link.of(0), 6, 1, 3);
    commit(committer(NOT_RESTORED), first);
    Transaction lost = stage(first.link(), 7, 4, 6);
    points.staging().discard(lost.parts());

    assertThatThrownBy(() -> commit(committer(7), lost))
        .hasMessageContaining("3 changes of checkpoint 7 are no longer staged")
        .hasMessageContaining("restore the job from checkpoint 6,");

    TransactionCommitter restored = committer(6);
    commit(restored, first);
    commit(restored, stage(first.link(), 7, 4, 6));
    assertHolds(6);
  }

  @Test
  void lostPartsNameNoCheckpointThatTheCollectionHasInPart() throws Exception {
    Transaction first = stage(Link.of(0), 7, 1, 3);
    commit(committer(NOT_RESTORED), first);
    Transaction lost = stage(first.link(), 7, 4, 6);
    points.staging().discard(lost.parts());

    assertThatThrownBy(() -> commit(committer(7), first, lost))
        .hasMessageContaining("Give the sink a new transactional id")
        .hasMessageNotContaining("restore the job from checkpoint");
  }

  @Test
  void underANewIdItCommitsJustWhatTheFormerLeftStaged() throws Exception {
    Transaction first = stage(Link.of(0), 1, 1, 3);
    Transaction inSavepoint = stage(first.link(), 2, 4, 9);
    // The former job fails, goes on from checkpoint 1, and does not get as far.
    Transaction second = stage(first.link(), 3, 4, 4);
    Transaction third = stage(second.link(), 4, 5, 5);
    TransactionCommitter former = committer(NOT_RESTORED);
    commit(former, first, second, third);

    assertThat(commit(committer("flink/renamed", 2), first, inSavepoint)).isEqualTo(1);
    assertHolds(9);

    commit(former, stage(third.link(), 5, 6, 12));
    assertHolds(12);
  }

  @Test
  void aDeletedWriterGoesOnOnlyUnderANewIdAndCommitsNothingTwice() throws Exception {
    Transaction first = stage(Link.of(0), 1, 1, 3);
    Transaction second = stage(first.link(), 2, 4, 6);
    TransactionCommitter running = committer(NOT_RESTORED);
    commit(running, first);

    node.deleteWriter("points", WRITER);

    assertThatThrownBy(() -> commit(running, second)).hasMessageContaining("has deleted it");
    assertThatThrownBy(() -> commit(committer(2), first)).hasMessageContaining("has deleted it");
    assertHolds(3);
    assertThat(commit(committer("flink/renamed", 2), first, second)).isEqualTo(1);
    assertHolds(6);
  }

  @Test
  void readsTheBytesOfVersion1() throws Exception {
    StagedBatch batch = new StagedBatch(new StagedPart(new UUID(1, -2)), 3, 4, 5);
    Transaction transaction =
        new Transaction("w", Link.of(6_000_007), 8, List.of(batch), Link.Form.PACKED);
    byte[] golden =
        HexFormat.of()
            .parseHex(
                "000177"
                    + "00000000005b8d87"
                    + "0000000000000008"
                    + "00000001"
                    + "0000000000000001fffffffffffffffe"
                    + "00000003"
                    + "0000000000000004"
                    + "0000000000000005");

    assertThat(StateFormat.TRANSACTION.deserialize(1, golden)).isEqualTo(transaction);

    assertThat(transaction.number()).isEqualTo(7_999_998);
    assertThatThrownBy(() -> StateFormat.TRANSACTION.deserialize(3, golden))
        .hasMessageContaining("in version 3; expected 2");
  }

  @Test
  void writesTheBytesOfVersion2() throws Exception {
    StagedBatch batch = new StagedBatch(new StagedPart(new UUID(1, -2)), 3, 4, 5);
    Transaction transaction =
        new Transaction(
            "w", new Link(6, Optional.of(new UUID(9, 10))), 8, List.of(batch), Link.Form.PROPERTY);
    byte[] golden =
        HexFormat.of()
            .parseHex(
                "000177"
                    + "000000000000000601"
                    + "0000000000000009000000000000000a"
                    + "0000000000000008"
                    + "00000001"
                    + "0000000000000001fffffffffffffffe"
                    + "00000003"
                    + "0000000000000004"
                    + "0000000000000005"
                    + "01");

    assertThat(StateFormat.TRANSACTION.serialize(transaction)).isEqualTo(golden);
    assertThat(StateFormat.TRANSACTION.deserialize(2, golden)).isEqualTo(transaction);
  }

  @Test
  void aChainOfPackedNumbersGoesOnWithProperties() throws Exception {
    Transaction packed =
        new Transaction(
            WRITER, Link.of(0), 1, stage(Link.of(0), 1, 1, 3).batches(), Link.Form.PACKED);
    Transaction next = stage(packed.link(), 2, 4, 6);

    commit(committer(1), packed);
    assertThat(points.lastCommit(WRITER).properties()).isEmpty();
    commit(committer(2), packed, next);

    assertHolds(6);
    assertThat(points.lastCommitted(WRITER)).isEqualTo(packed.number() + 1);
    assertThat(points.lastCommit(WRITER).properties())
        .containsOnlyKeys("flink.first-part", "flink.checkpoint")
        .containsEntry("flink.checkpoint", "2");
  }

  private void assertHolds(long changes) {
    assertThat(KeyedChanges.versions(node)).isEqualTo(KeyedChanges.lastChanges(changes, KEYS));
  }

  private Transaction stage(Link previous, long checkpoint, long from, long to) {
    List<Mutation> changes =
        LongStream.rangeClosed(from, to).mapToObj(n -> KeyedChanges.change(n, KEYS)).toList();
    StagedPart part = points.staging().stage(changes, Duration.ofHours(1));
    return new Transaction(
        WRITER,
        previous,
        checkpoint,
        List.of(new StagedBatch(part, changes.size(), 1, 0)),
        Link.Form.PROPERTY);
  }

  private TransactionCommitter committer(long restoredCheckpoint) {
    return committer(WRITER, restoredCheckpoint);
  }

  private TransactionCommitter committer(String writer, long restoredCheckpoint) {
    Target target = Target.of(node.uri(), null, "points", null);
    committers.add(new TransactionCommitter(target, Patience.DEFAULT, writer, restoredCheckpoint));
    return committers.get(committers.size() - 1);
  }

  /** How many were committed before. */
  private static int commit(TransactionCommitter committer, Transaction... transactions)
      throws InterruptedException {
    AtomicInteger before = new AtomicInteger();
    List<Committer.CommitRequest<Transaction>> requests = new ArrayList<>();
    for (Transaction transaction : transactions) {
      requests.add(
          new MockCommitRequest<>(transaction) {
            @Override
            public void signalAlreadyCommitted() {
              before.incrementAndGet();
            }
          });
    }
    committer.commit(requests);
    return before.get();
  }
}
