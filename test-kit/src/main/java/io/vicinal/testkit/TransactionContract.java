package io.vicinal.testkit;

import static io.vicinal.testkit.DatabaseUnderTest.ids;
import static io.vicinal.testkit.DatabaseUnderTest.point;
import static io.vicinal.testkit.DatabaseUnderTest.records;
import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.Condition;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.Mutation;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.WriteResult;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The numbered transactions of writers. */
interface TransactionContract extends DatabaseUnderTest {
  @Test
  default void aReplayedTransactionChangesNothing() {
    VectorCollection points = onOneShard();
    WriteResult first = points.commit(number(1), upserts(0, 8));
    points.delete(ids(1, 2, 3));
    points.flush();

    WriteResult again = points.commit(number(1), upserts(0, 8));

    assertThat(first).isEqualTo(new WriteResult(first.sequenceNumber(), 8, 0));
    assertThat(again).isEqualTo(WriteResult.ofReplay(again.sequenceNumber()));
    assertThat(records(points)).hasSize(5);
  }

  @Test
  default void everyNumberUpToTheLastIsAReplayWhateverItsChanges() {
    VectorCollection points = onOneShard();
    points.commit(number(10), upserts(0, 1));

    assertThat(points.commit(number(10), upserts(1, 9)).replayed()).isTrue();
    assertThat(points.commit(number(3), upserts(1, 9)).replayed()).isTrue();
    assertThat(points.lastCommitted("loader")).isEqualTo(10);
    assertThat(records(points)).hasSize(1);
  }

  @Test
  default void eachWriterHasItsOwnNumbersAlsoOfTransactionsWithoutChanges() {
    VectorCollection points = onOneShard();
    String other = "#/\"~".repeat(TransactionId.MAX_WRITER_LENGTH / 4);
    points.commit(new TransactionId(other, Long.MAX_VALUE), List.of());

    assertThat(points.lastCommitted("loader")).isZero();
    assertThat(points.commit(number(1), upserts(0, 1)).replayed()).isFalse();
    assertThat(points.lastCommitted(other)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  default void aRefusedTransactionLeavesItsNumberAndAReplayHasNoConditions() {
    VectorCollection points = onOneShard();
    List<Mutation> insert = List.of(new Mutation.Upsert(point(0, 0, 0), Condition.ABSENT));
    points.commit(number(1), insert);

    assertThat(points.commit(number(1), insert).replayed()).isTrue();
    assertRefused(ErrorCode.CONDITION_FAILED, () -> points.commit(number(2), insert));
    assertThat(points.lastCommitted("loader")).isEqualTo(1);
    assertThat(points.commit(number(2), upserts(0, 8)).upserted()).isEqualTo(8);
  }

  @Test
  default void aTransactionThatIsSentSeveralTimesAtOnceIsAppliedOnce() {
    VectorCollection points = onOneShard();
    Executor threads = task -> new Thread(task).start();
    Supplier<WriteResult> commit = () -> points.commit(number(1), upserts(0, 8));

    List<CompletableFuture<WriteResult>> calls =
        Stream.generate(() -> CompletableFuture.supplyAsync(commit, threads)).limit(6).toList();

    assertThat(calls.stream().mapToLong(call -> call.join().upserted()).sum()).isEqualTo(8);
  }

  @Test
  default void theNumbersOfWritersGoBackWithTheRecords() {
    VectorCollection points = onOneShard();
    points.commit(number(1), upserts(0, 2));
    points.createSnapshot("early", Optional.empty());
    points.commit(number(2), upserts(2, 4));
    points.flush();
    VectorCollection early = database().collection("points@early");

    assertThat(early.lastCommitted("loader")).isEqualTo(1);
    assertRefused(ErrorCode.INVALID_ARGUMENT, () -> early.commit(number(3), List.of()));
    for (String name : List.of("copy", "points")) {
      VectorCollection restored =
          database().restoreCollection("points@early", name, Existing.REPLACED);
      assertThat(restored.commit(number(1), upserts(0, 2)).replayed()).isTrue();
      assertThat(restored.commit(number(2), upserts(2, 4)).upserted()).isEqualTo(2);
    }
  }

  @Test
  default void refusesWhatIsNoWriterOrNoNumber() {
    VectorCollection points = onOneShard();
    for (String writer : List.of("", "a b", "é", "w".repeat(129))) {
      assertRefused(ErrorCode.INVALID_ARGUMENT, () -> points.lastCommitted(writer), "1..128");
      assertRefused(ErrorCode.INVALID_ARGUMENT, () -> new TransactionId(writer, 1), "1..128");
    }
    assertRefused(ErrorCode.INVALID_ARGUMENT, () -> number(0), "transaction 0", "1 or more");
  }

  private VectorCollection onOneShard() {
    return database().createCollection(CollectionSpec.of("points", POINTS));
  }

  private static TransactionId number(long number) {
    return new TransactionId("loader", number);
  }

  private static List<Mutation> upserts(int from, int to) {
    return IntStream.range(from, to)
        .<Mutation>mapToObj(id -> new Mutation.Upsert(point(id, id, 0)))
        .toList();
  }
}
