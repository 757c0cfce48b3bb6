package io.vicinal.core.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.Expiry;
import io.vicinal.api.IdType;
import io.vicinal.api.LogicalType;
import io.vicinal.api.Metric;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.core.DatabaseOptions;
import io.vicinal.core.EmbeddedDatabase;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExpirySweeperTest {
  private static final CollectionSchema SCHEMA =
      new Expiry("Seen at", Duration.ofDays(1))
          .applyTo(
              new CollectionSchema(
                  IdType.INT64,
                  List.of(VectorField.of("v", 1, Metric.EUCLIDEAN)),
                  List.of(
                      new Attribute("local", LogicalType.TIMESTAMP_NTZ),
                      new Attribute("Seen at", ScalarType.TIMESTAMP))));

  private final SettableClock clock = new SettableClock();
  private final EmbeddedDatabase database;
  private final VectorCollection events;

  ExpirySweeperTest(@TempDir Path folder) {
    database = EmbeddedDatabase.open(folder, DatabaseOptions.DEFAULT);
    events = database.createCollection(CollectionSpec.of("events", SCHEMA));
  }

  @AfterEach
  void close() {
    database.close();
  }

  @Test
  void deletesARecordWhenItsTimeIsOverAndNoSooner() {
    Instant start = startInTheFuture();
    events.upsert(List.of(event(1, start), event(2, start.plusNanos(1000)), event(3, null)));
    try (ExpirySweeper sweeper = new ExpirySweeper(clock, () -> {}, database::collection)) {
      clock.advance(Duration.ofDays(1).minusNanos(1));
      assertThat(sweep(sweeper)).containsExactly(1L, 2L, 3L);

      database.updateSchema("events", List.of(new SchemaChange.Rename(List.of("Seen at"), "at")));
      clock.advance(Duration.ofNanos(1));
      assertThat(sweep(sweeper)).containsExactly(2L, 3L);
    }
  }

  @Test
  void believesNeitherAJumpOfTheClockNorAnOutdatedTimeToLive() {
    events.upsert(List.of(event(1, startInTheFuture())));
    Runnable learnOfChange = () -> set(Expiry.AFTER, "P3D");
    try (ExpirySweeper sweeper = new ExpirySweeper(clock, learnOfChange, database::collection)) {
      clock.jump(Duration.ofDays(400));
      assertThat(sweep(sweeper)).containsExactly(1L);

      clock.jump(Duration.ofDays(-400));
      clock.advance(Duration.ofDays(2));
      assertThat(sweep(sweeper)).containsExactly(1L);
    }
  }

  @Test
  void runsByItselfInAnEmbeddedDatabase() {
    events.upsert(List.of(event(1, Instant.EPOCH), event(2, startInTheFuture())));

    await().atMost(Duration.ofMinutes(2)).until(() -> ids().equals(List.of(2L)));
  }

  @Test
  void refusesSettingsThatWouldExpireNothing() {
    assertThatThrownBy(() -> set(Expiry.COLUMN, "local"))
        .hasMessageContainingAll("'local'", "[Seen at]");
    assertThatThrownBy(() -> set(Expiry.AFTER, "30 days"))
        .hasMessageContainingAll("'30 days'", "P30D");
    assertThatThrownBy(() -> set(Expiry.AFTER, null)).hasMessageContaining("together");
    assertThatThrownBy(() ->
            database.updateSchema("events", List.of(new SchemaChange.Drop(List.of("Seen at")))))
        .hasMessageContainingAll(Expiry.COLUMN, "'Seen at'");
  }

  /** So that the database's own sweeper, which has the real clock, deletes nothing. */
  private Instant startInTheFuture() {
    clock.jump(Duration.ofDays(100 * 365));
    return clock.instant();
  }

  private void set(String property, @Nullable String value) {
    database.updateSchema(
        "events", List.of(new SchemaChange.SetProperty(property, Optional.ofNullable(value))));
  }

  private List<Long> sweep(ExpirySweeper sweeper) {
    sweeper.run(Stream.of(events.spec()));
    sweeper.underway().join();
    return ids();
  }

  private List<Long> ids() {
    List<RecordId> all = Stream.of(1L, 2L, 3L).map(RecordId::of).toList();
    return events.get(all, Projection.ID_ONLY).stream()
        .map(each -> Long.valueOf(each.id().toString()))
        .toList();
  }

  private static VectorRecord event(long id, @Nullable Instant seen) {
    return new VectorRecord(
        RecordId.of(id),
        Map.of("v", DenseVector.of(1)),
        seen == null ? Map.of() : Map.of("Seen at", seen));
  }
}
