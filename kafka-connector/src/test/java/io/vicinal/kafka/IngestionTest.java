package io.vicinal.kafka;

import static io.vicinal.kafka.ScriptedConsumer.GROUP;
import static io.vicinal.kafka.ScriptedConsumer.RETRY_TIMEOUT;
import static io.vicinal.kafka.ScriptedConsumer.book;
import static io.vicinal.kafka.ScriptedConsumer.failing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitMode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.Staging;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriterClaim;
import io.vicinal.client.internal.NameHistory;
import io.vicinal.client.internal.WriterSession;
import io.vicinal.kafka.options.BatchLimits;
import io.vicinal.kafka.options.StartPosition;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(Platform.Shared.class)
class IngestionTest {
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(5);
  private static final BatchLimits LIMITS = new BatchLimits(3, 1000, INTERVAL);
  private static final int PUBLISHED = 5;

  private final Platform platform;
  private final Books books;
  private final List<ScriptedConsumer> consumers = new ArrayList<>();

  IngestionTest(Platform platform) {
    this.platform = platform;
    this.books = platform.books(1);
    fillTopic();
  }

  @AfterEach
  void cleanUp() {
    consumers.forEach(ScriptedConsumer::close);
    platform.dropCollections();
  }

  @Test
  void commitsAtSoManyRowsBytesOrAfterTheInterval() {
    ScriptedConsumer consumer = owner();
    String longTitle = "t".repeat(600);

    consumer.reads(book("a", "1")).reads(book("b", "1")).reads(book("c", "1"));
    consumer.reads(book("d", longTitle)).reads(book("e", longTitle)).reads(book("f", "1")).works();
    consumer.worksAfter(INTERVAL.minusNanos(1));
    assertThat(consumer.transactions).containsExactly(3, 2);
    assertThat(books.stored(GROUP, 0)).isEqualTo(5);

    consumer.worksAfter(Duration.ofNanos(1));
    consumer.worksAfter(INTERVAL);
    assertThat(consumer.transactions).containsExactly(3, 2, 1);
    assertThat(books.titles()).containsOnlyKeys("a", "b", "c", "d", "e", "f");
  }

  @Test
  void setsAsideARecordThatIsLargerThanABatch() {
    ScriptedConsumer consumer = owner();

    consumer.reads(book("a", "t".repeat(1000))).flushes();

    assertThat(consumer.reasons)
        .containsExactly(
            place() + ", offset 0: a record of 1010 bytes; expected at most the 1000 of a batch");
    assertThat(books.titles()).isEmpty();
    assertThat(books.stored(GROUP, 0)).isEqualTo(1);
  }

  @Test
  void takesTurnsWithAReaderThatKnowsOnlyTransactionNumbers() {
    String writer = books.writer(GROUP, 0);
    owner().reads(book("a", "first")).flushes();
    assertThat(books.collection().lastCommitted(writer)).isEqualTo(1);
    Staging released = books.collection().staging();
    released.commit(released.claim(writer), 3, List.of(), CommitMode.APPEND);

    ScriptedConsumer next = owner();
    assertThat(next.position).isEqualTo(3);
    next.reads(book("b", "first")).flushes();

    assertThat(books.collection().lastCommit(writer).properties()).isEqualTo(Map.of("offset", "4"));
    assertThat(books.collection().lastCommit(writer.replace("/0", "/id")).properties())
        .containsOnlyKeys("topic-id");
  }

  @Test
  // aSessionResendsOnlyTheFirstCommitWhosePropertiesDoNotFit also has properties that do not fit.
  @Tag("slow")
  void commitsWhenOtherWritersHaveUsedAllRoomForProperties() {
    Map<String, String> most = Map.of("k", "v".repeat(TransactionId.MAX_PROPERTY_CHARACTERS - 1));
    for (int other = 0; other < 128; other++) {
      books.collection().commit(new TransactionId("w" + other, 1, most), List.of());
    }

    owner().reads(book("a", "first")).flushes();

    assertThat(books.titles()).containsOnlyKeys("a");
    assertThat(books.collection().lastCommit(books.writer(GROUP, 0)).properties()).isEmpty();
    assertThat(owner().position).isEqualTo(1);
  }

  @Test
  @Tag("slow") // It fills the room for properties with the commits of 64 writers.
  void offsetsLeaveOtherWritersAllTheirRoomForProperties() {
    owner().reads(book("a", "first")).flushes();

    Map<String, String> most = Map.of("k", "v".repeat(TransactionId.MAX_PROPERTY_CHARACTERS - 1));
    for (int other = 0; other < 64; other++) {
      books.collection().commit(new TransactionId("w" + other, 1, most), List.of());
    }

    assertThat(books.collection().lastCommit("w63").properties()).isEqualTo(most);
    assertThat(books.collection().lastCommit(books.writer(GROUP, 0)).properties()).isNotEmpty();
  }

  @Test
  void aSessionResendsOnlyTheFirstCommitWhosePropertiesDoNotFit() {
    WriterSession session = new WriterSession();
    List<Long> sent = new ArrayList<>();
    Consumer<TransactionId> node =
        id -> {
          sent.add(id.number());
          if (!id.properties().isEmpty() || id.number() == 3) {
            throw new VicinalException(ErrorCode.TOO_LARGE, "no room");
          }
        };
    LongConsumer commit =
        number ->
            session.commit(
                books.collection(), new TransactionId("w", number, Map.of("k", "v")), node);

    commit.accept(1);
    commit.accept(2);

    assertThatThrownBy(() -> commit.accept(3)).hasMessageContaining("no room");
    assertThat(sent).containsExactly(1L, 1L, 2L, 3L);
  }

  @Test
  void theHistoryOfNamesKeepsItsSchemasUntilTheCollectionIsReplaced() {
    CollectionSpec spec = books.collection().spec();
    NameHistory history = new NameHistory();
    history.followOrRestart(books.collection());
    CollectionSchema first = history.columns().get(0);

    platform.database().updateSchema(spec.name(), List.of(new SchemaChange.Drop("title")));
    history.followOrRestart(books.collection());
    assertThat(history.columns()).hasSize(2).first().isSameAs(first);
    assertThat(history.dropped()).containsOnlyKeys("title");

    platform.database().dropCollection(spec.name());
    history.followOrRestart(platform.database().createCollection(spec));
    assertThat(history.columns()).hasSize(1);
    assertThat(history.dropped()).isEmpty();
  }

  @Test
  void refusesTheCommitOfAZombie() {
    ScriptedConsumer zombie = owner();
    zombie.reads(book("a", "first")).flushes();
    zombie.reads(book("a", "second")).reads(book("b", "first")).reads(book("c", "first"));
    ScriptedConsumer owner = owner();
    assertThat(owner.position).isEqualTo(1);
    owner.reads(book("a", "second")).flushes();

    zombie.works();

    assertThat(zombie.paused).isTrue();
    assertThat(zombie.ingestion.storedOffsets()).isEmpty();
    assertThat(books.titles()).isEqualTo(Map.of("a", "second"));
    assertThat(books.stored(GROUP, 0)).isEqualTo(2);
  }

  @Test
  void stopsWhenItsWriterIsDeletedAndDoesNotStartAgain() {
    ScriptedConsumer running = owner();
    running.reads(book("a", "first")).flushes();

    String writers = "/v1/collections/" + books.name() + "/writers";
    platform.rest().call("DELETE", writers + "?writer=" + books.writer(GROUP, 0), null);

    assertThatThrownBy(running.reads(book("a", "second"))::flushes)
        .hasMessageContaining("has deleted it");
    assertThatThrownBy(this::owner).hasMessageContaining("a new Kafka group");
    platform.rest().call("DELETE", writers + "?prefix=kafka:", null);
    assertThatThrownBy(this::owner).hasMessageContaining("a new Kafka group");
    assertThat(books.titles()).isEqualTo(Map.of("a", "first"));
  }

  @Test
  void claimsAgainWhatAZombieTookIfTheGroupLeavesItThePartition() {
    ScriptedConsumer owner = owner();
    owner().reads(book("a", "first")).flushes();
    owner.reads(book("a", "first")).reads(book("b", "first")).flushes();

    owner.worksAfter(Ingestion.AFTER_FENCING.minusNanos(1));
    assertThat(owner.paused).isTrue();
    owner.worksAfter(Duration.ofNanos(1));

    assertThat(owner.paused).isFalse();
    assertThat(owner.position).isEqualTo(1);
    owner.reads(book("b", "first")).flushes();
    assertThat(books.titles()).containsOnlyKeys("a", "b");
  }

  /** Dead letters are waited for between the two, so one that fails ends the consumer there. */
  @Test
  void readsAgainAfterACrashBetweenStageAndCommit() {
    ScriptedConsumer crashing = owner();
    crashing.reads(book("a", "first")).flushes();
    crashing.deadLetter = CompletableFuture.failedFuture(new IOException("the power is gone"));
    crashing.reads(book("b", "staged")).reads(failing(ErrorCode.INVALID_RECORD));
    assertThatThrownBy(crashing::flushes)
        .hasMessageStartingWith(
            place() + ", offset 2: a bad message cannot be set aside in topic dead: ");

    ScriptedConsumer next = owner();

    assertThat(next.position).isEqualTo(1);
    assertThat(books.titles()).containsOnlyKeys("a");
    next.reads(book("b", "committed")).flushes();
    assertThat(books.titles()).isEqualTo(Map.of("a", "first", "b", "committed"));
  }

  @Test
  void sendsDeadLettersAgainThatExpiredWhileTheBrokersWereAway() {
    ScriptedConsumer consumer = owner();
    consumer.deadLetter = CompletableFuture.failedFuture(new TimeoutException("expired"));
    consumer.reads(failing(ErrorCode.INVALID_RECORD)).reads(failing(ErrorCode.INVALID_RECORD));
    consumer.flushes();
    assertThat(books.stored(GROUP, 0)).isZero();

    consumer.reasons.clear();
    consumer.deadLetter = CompletableFuture.completedFuture(null);
    consumer.worksAfter(LONGEST_PAUSE);

    assertThat(consumer.reasons).hasSize(2);
    assertThat(books.stored(GROUP, 0)).isEqualTo(2);
  }

  @Test
  void appliesOnceWhatAnAttemptWithoutAnswerHadCommitted() {
    ScriptedConsumer consumer = owner();
    Staging staging = books.collection().staging();
    var part = staging.stage(List.of(book("a", "attempt").get()), Duration.ofMinutes(1));
    staging.commit(new WriterClaim(books.writer(GROUP, 0), 1), 1, List.of(part), CommitMode.APPEND);

    consumer.reads(book("a", "repetition")).flushes();
    consumer.reads(book("b", "first")).flushes();

    assertThat(books.titles()).isEqualTo(Map.of("a", "attempt", "b", "first"));
  }

  @Test
  void pausesWhileTheNodeIsAwayAndGivesUpAfterTheRetryTimeout() {
    ScriptedConsumer impatient = new ScriptedConsumer(books, LIMITS);
    consumers.add(impatient);
    ScriptedConsumer consumer = owner();
    consumer.reads(book("a", "first")).works();

    platform.withoutNode(() -> {
      for (int minute = 0; minute < RETRY_TIMEOUT.toMinutes(); minute++) {
        consumer.worksAfter(Duration.ofMinutes(1));
        assertThat(consumer.paused).isTrue();
      }
      consumer.reads(book("a", "second"));
      impatient.works();
      assertThatThrownBy(() -> impatient.worksAfter(RETRY_TIMEOUT))
          .hasMessageContaining("the retry timeout is PT10M: nothing answers at");
    });
    consumer.worksAfter(LONGEST_PAUSE);
    consumer.worksAfter(INTERVAL);

    assertThat(consumer.paused).isFalse();
    assertThat(consumer.transactions).as("a batch that was tried is closed").containsExactly(1, 1);
    assertThat(books.titles()).isEqualTo(Map.of("a", "second"));
  }

  @Test
  void keepsAMessageWhoseRegistryIsAwayBeforeThoseBehindIt() {
    ScriptedConsumer consumer = owner();
    AtomicBoolean away = new AtomicBoolean(true);
    consumer.reads(() -> (away.get() ? failing(ErrorCode.UNAVAILABLE) : book("a", "first")).get());
    consumer.reads(book("a", "second")).works();
    assertThat(consumer.paused).isTrue();

    away.set(false);
    consumer.worksAfter(LONGEST_PAUSE);
    consumer.flushes();

    assertThat(consumer.reasons).isEmpty();
    assertThat(consumer.transactions).containsExactly(2);
    assertThat(books.titles()).isEqualTo(Map.of("a", "second"));
  }

  @Test
  void passesOffsetsWithoutAMessageUnlessRetentionTookThem() {
    ScriptedConsumer consumer = owner();
    consumer.position = 1;
    consumer.reads(book("a", "behind a marker")).flushes();
    assertThat(books.stored(GROUP, 0)).isEqualTo(2);

    books.expireBelow(4);
    consumer.position = 4;
    consumer.reads(book("b", "behind a gap"));

    String gap = place() + ": the collection goes on at offset 2, and retention has deleted those";
    assertThatThrownBy(consumer::flushes).hasMessageStartingWith(gap);
    assertThatThrownBy(this::owner).hasMessageStartingWith(gap);
    assertThat(books.titles()).containsOnlyKeys("a");
  }

  @Test
  void beginsWithWhatRetentionLeftUnlessTheGroupHasSeenMore() {
    books.expireBelow(2);
    assertThat(owner().position).isEqualTo(2);
    books.mirror(GROUP, 2);
    assertThat(owner().position).isEqualTo(2);

    platform.dropCollections();
    books.createCollection();

    assertThatThrownBy(this::owner).hasMessageContaining("the collection has none of its offsets");
  }

  @Test
  void refusesATopicThatWasMadeAnewThoughItHasTheOffset() {
    ScriptedConsumer consumer = owner();
    consumer.reads(book("a", "first")).flushes();

    books.deleteTopic();
    books.createTopic(1);
    fillTopic();

    consumer.reads(book("b", "of another topic"));
    assertThatThrownBy(consumer::flushes).hasMessageContaining("a former topic of this name");
    assertThatThrownBy(this::owner).hasMessageContaining("a former topic of this name");
  }

  @Test
  void refusesAnOffsetThatThePartitionDoesNotReach() {
    ScriptedConsumer consumer = owner();
    consumer.position = PUBLISHED;
    consumer.reads(book("a", "cut off later")).flushes();

    consumer.position = 0;
    assertThatThrownBy(() -> consumer.reads(book("b", "first")))
        .hasMessageStartingWith(place() + ": the partition went back from offset 6 to 0");
    assertThatThrownBy(this::owner).hasMessageContaining("offset 6, and the partition ends at 5");
  }

  @Test
  void stopsAtARestoreAndGoesOnFromThereAfterARestart() {
    ScriptedConsumer consumer = owner();
    consumer.reads(book("a", "first")).flushes();
    books.collection().createSnapshot("early", Optional.empty());
    consumer.reads(book("b", "first")).flushes();

    platform.database().restoreCollection(books.name() + "@early", books.name(), Existing.REPLACED);

    consumer.reads(book("c", "first"));
    assertThatThrownBy(consumer::flushes)
        .hasMessageContaining(
            "%s: collection %s went back from offset 2 to 1", place(), books.name());
    // A staged batch that was left behind would block this.
    books.alter(schema -> schema.withAttributes(List.of(new Attribute("isbn", ScalarType.STRING))));
    assertThat(owner().position).isEqualTo(1);
    assertThat(books.titles()).containsOnlyKeys("a");
  }

  @Test
  void waitsForWhatOtherMembersHaveToStore() {
    ScriptedConsumer consumer = owner();
    var ends = Map.of(books.partition(0), 1L, books.partition(1), 7L);
    consumer.reads(book("a", "first")).flushes();
    assertThat(consumer.ingestion.hasStored(ends)).isFalse();

    Staging staging = books.collection().staging();
    staging.commit(staging.claim(books.writer(GROUP, 1)), 7, List.of(), CommitMode.APPEND);

    assertThat(consumer.ingestion.hasStored(ends)).isTrue();
  }

  @Test
  void stopsAtARecreatedCollectionThoughNoMessageComes() {
    ScriptedConsumer consumer = owner();
    consumer.reads(book("a", "first")).flushes();
    platform.withoutNode(() -> {
      consumer.worksAfter(RETRY_TIMEOUT);
      consumer.worksAfter(RETRY_TIMEOUT);
    });

    platform.dropCollections();
    books.createCollection();

    assertThatThrownBy(() -> consumer.worksAfter(Ingestion.WATCH_INTERVAL))
        .hasMessageContaining("collection %s went back from offset 1 to 0", books.name());
  }

  @Test
  void followsAReplacementThatLacksNothing() {
    ScriptedConsumer consumer = owner();
    platform.dropCollections();
    books.createCollection();

    consumer.worksAfter(Ingestion.WATCH_INTERVAL);
    consumer.reads(book("a", "first")).flushes();

    assertThat(books.titles()).containsOnlyKeys("a");
  }

  @Test
  void appliesAStartPositionToAllPartitionsAndOnlyOnce() {
    Books two = platform.books(2);
    two.publish(1, "key", "old");
    assertThat(startOf(two, "latest")).isZero();
    assertThat(two.stored(GROUP, 1)).isEqualTo(1);

    two.publish(0, "key", "new");
    assertThat(startOf(two, "latest")).isZero();
  }

  @Test
  void startsAtATimeOrAtTheEndIfNoMessageIsThatLate() {
    Books two = platform.books(2);
    Instant time = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    for (int late = -1; late <= 1; late++) {
      Books.done(
          platform
              .producer()
              .send(new ProducerRecord<>(two.name(), 0, time.toEpochMilli() + late, "k", "v")));
      Books.done(
          platform
              .producer()
              .send(new ProducerRecord<>(two.name(), 1, time.toEpochMilli() - 1, "k", "v")));
    }

    assertThat(startOf(two, time.atOffset(ZoneOffset.ofHours(2)).toString())).isEqualTo(1);
    assertThat(two.stored(GROUP, 1)).isEqualTo(3);
  }

  @Test
  void refusesAStartPositionThatCouldLoseRows() {
    books.mirror(GROUP, 2);
    Map.of(
            "latest",
            "has read it before",
            "2026-11-24T12:00:00",
            "a time with a zone",
            "a:0:1,a:0:2",
            "once for each partition",
            "misspelled:0:1",
            "for each of 0 to 0",
            books.name() + ":0:6",
            "expected an offset from 0 to 5",
            books.name() + ":0:4",
            "none of its offsets and no records",
            "2999-01-01T00:00:00Z",
            "none of its offsets and no records")
        .forEach((start, error) ->
            assertThatThrownBy(() -> startOf(books, start)).hasMessageContaining(error));

    books.collection().write(List.of(book("a", "loaded").get()));
    try (CapturedLog log = CapturedLog.open()) {
      assertThat(startOf(books, books.name() + ":0:4")).isEqualTo(4);
      assertThat(log.lines()).anyMatch(line -> line.contains("missing unless they were loaded"));
    }
  }

  @Test
  void warnsThatAResetOfTheGroupHasNoEffect() {
    owner().reads(book("a", "first")).flushes();
    books.mirror(GROUP, 0);

    try (CapturedLog log = CapturedLog.open()) {
      assertThat(owner().position).isEqualTo(1);
      assertThat(log.lines()).anyMatch(line -> line.contains("group scripted has no effect"));
    }
  }

  @Test
  void warnsThatStoredOffsetsOverrideEarliestOnlyIfItWasGiven() {
    String warning = "a start position applies only on the first start";
    try (CapturedLog log = CapturedLog.open()) {
      assertThat(startOf(books, "earliest")).isZero();
      owner().reads(book("a", "first")).flushes();
      assertThat(owner().position).isEqualTo(1);
      assertThat(log.lines()).noneMatch(line -> line.contains(warning));

      assertThat(startOf(books, "earliest")).isEqualTo(1);
      assertThat(log.lines()).anyMatch(line -> line.contains(warning));
    }
  }

  private static long startOf(Books books, String start) {
    try (var consumer =
        new ScriptedConsumer(books, LIMITS, StartPosition.parse("--start", start))) {
      consumer.works();
      return consumer.position;
    }
  }

  /** A consumer that has claimed the partition. */
  private ScriptedConsumer owner() {
    ScriptedConsumer consumer = new ScriptedConsumer(books, LIMITS);
    consumers.add(consumer);
    consumer.works();
    return consumer;
  }

  /** Only the offsets of these messages count. */
  private void fillTopic() {
    for (int i = 0; i < PUBLISHED; i++) {
      books.publish(0, "key", "value");
    }
  }

  private String place() {
    return "topic " + books.name() + ", partition 0";
  }
}
