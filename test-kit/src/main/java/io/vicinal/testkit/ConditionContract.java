package io.vicinal.testkit;

import static io.vicinal.testkit.DatabaseUnderTest.ids;
import static io.vicinal.testkit.DatabaseUnderTest.point;
import static io.vicinal.testkit.DatabaseUnderTest.records;
import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Condition;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.Mutation;
import io.vicinal.api.Mutation.Patch;
import io.vicinal.api.Mutation.Upsert;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Writes that depend on the present record: by a condition, or by its version. */
interface ConditionContract extends DatabaseUnderTest {
  /** Points whose number is their version. */
  CollectionSchema VERSIONED = POINTS.withVersionField("number");

  @Test
  default void insertsARecordOnlyIfItIsAbsent() {
    VectorCollection points = points();
    Mutation insert = new Upsert(point(1, 1, 1), Condition.ABSENT);
    assertThat(points.write(List.of(insert)).upserted()).isEqualTo(1);
    assertRefused(ErrorCode.CONDITION_FAILED, () -> points.write(List.of(insert)), "record 1");
    points.flush();
    assertRefused(ErrorCode.CONDITION_FAILED, () -> points.write(List.of(insert)), "record 1");
    points.delete(ids(1));
    assertThat(points.write(List.of(insert)).upserted()).isEqualTo(1);
    assertThat(records(points).values()).containsExactly(point(1, 1, 1));
  }

  @Test
  default void makesAllChangesOfAWriteOrNone() {
    VectorCollection points = points();
    points.upsert(List.of(point(1, 1, 1)));
    long before = points.statistics().sequenceNumber();
    // The same record, so that all are on one shard.
    List<Mutation> changes =
        List.of(
            new Upsert(point(1, 2, 2)),
            new Mutation.Delete(RecordId.of(1)),
            new Upsert(point(1, 3, 3), Condition.ABSENT),
            new Upsert(point(1, 4, 4), Condition.ABSENT));
    assertRefused(ErrorCode.CONDITION_FAILED, () -> points.write(changes), "record 1");
    assertThat(records(points).values()).containsExactly(point(1, 1, 1));
    assertThat(points.write(changes.subList(0, 3)).upserted()).isEqualTo(2);
    assertThat(records(points).values()).containsExactly(point(1, 3, 3));
    assertThat(points.statistics().sequenceNumber()).isGreaterThan(before);
  }

  @Test
  default void changesARecordOnlyIfItsVersionIsWhatTheWriterSaw() {
    VectorCollection points = create("versioned", VERSIONED);
    points.upsert(List.of(point(1, 5, 0)));
    Mutation next = new Upsert(point(1, 6, 1), Condition.version(5));
    assertThat(points.write(List.of(next)).upserted()).isEqualTo(1);
    assertRefused(ErrorCode.CONDITION_FAILED, () -> points.write(List.of(next)), "version 6");
    Condition seen = Condition.version(6);
    assertRefused(
        ErrorCode.CONDITION_FAILED,
        () -> points.write(List.of(new Mutation.Delete(RecordId.of(2), seen))),
        "no record 2");
    assertThat(points.write(List.of(new Mutation.Delete(RecordId.of(1), seen))).deleted())
        .isEqualTo(1);
    assertThat(records(points)).isEmpty();
  }

  /** A counter that several writers increase: none of the steps is lost. */
  @Test
  default void letsWritersTellThatTheyWereOvertaken() {
    VectorCollection points = create("versioned", VERSIONED);
    points.upsert(List.of(point(1, 0, 0)));
    int writers = 3;
    int steps = 15;
    ExecutorService threads = Executors.newFixedThreadPool(writers);
    try {
      CompletableFuture<?>[] counting =
          IntStream.range(0, writers)
              .mapToObj(writer -> CompletableFuture.runAsync(() -> count(points, steps), threads))
              .toArray(CompletableFuture<?>[]::new);
      CompletableFuture.allOf(counting).join();
    } finally {
      threads.shutdownNow();
    }
    assertThat(number(points, 1)).isEqualTo((long) writers * steps);
  }

  private static void count(VectorCollection points, int steps) {
    for (int done = 0; done < steps; ) {
      long seen = number(points, 1);
      VectorRecord next = new VectorRecord(RecordId.of(1), Map.of(), Map.of("number", seen + 1));
      try {
        points.write(List.of(new Patch(next, Set.of(), Condition.version(seen))));
        done++;
      } catch (VicinalException e) {
        assertThat(e.code()).isEqualTo(ErrorCode.CONDITION_FAILED);
      }
    }
  }

  private static long number(VectorCollection points, long id) {
    return (Long)
        points.get(ids(id), Projection.ALL).get(0).attributes().getOrDefault("number", -1L);
  }

  @Test
  default void keepsTheLargestVersionInWhateverOrderTheyArrive() {
    Seed.ofRun()
        .run(random -> {
          VectorCollection points = create("versioned", VERSIONED);
          List<VectorRecord> states = new ArrayList<>();
          for (int id = 0; id < 5; id++) {
            for (int version = 0; version <= id + 3; version++) {
              states.add(point(id, version, id));
            }
          }
          Collections.shuffle(states, new Random(random.nextLong()));
          for (int from = 0; from < states.size(); from += 4) {
            points.upsert(states.subList(from, Math.min(states.size(), from + 4)));
            if (random.nextInt(3) == 0) {
              points.flush();
            }
          }
          assertThat(records(points).values())
              .containsExactlyElementsOf(
                  IntStream.range(0, 5).mapToObj(id -> point(id, id + 3, id)).toList());
        });
  }

  @Test
  default void replacesARecordOfTheSameVersionAndOneWithoutAny() {
    VectorCollection points = create("versioned", VERSIONED);
    VectorRecord old = point(1, 0, 0).withAttributes(Map.of("text", "no version"));
    assertThat(points.upsert(List.of(old)).upserted()).isEqualTo(1);
    points.upsert(List.of(point(1, -7, 1)));
    assertThat(points.upsert(List.of(point(1, -7, 2))).upserted()).isEqualTo(1);
    assertThat(points.upsert(List.of(old)).upserted()).isZero();
    assertThat(records(points).values()).containsExactly(point(1, -7, 2));
    // A patch without a version is no older state.
    Patch text = new Patch(new VectorRecord(RecordId.of(1), Map.of(), Map.of("text", "new")));
    Patch late =
        new Patch(
            new VectorRecord(RecordId.of(1), Map.of(), Map.of("number", -8L, "text", "late")));
    assertThat(points.write(List.of(text, late)).upserted()).isEqualTo(1);
    assertThat(records(points).values())
        .containsExactly(point(1, -7, 2).withAttributes(Map.of("number", -7L, "text", "new")));
  }

  @Test
  default void takesTimestampsAsVersions() {
    Instant noon = Instant.parse("2026-12-19T12:00:00.000001Z");
    CollectionSchema schema =
        new CollectionSchema(
                IdType.INT64,
                POINTS.vectorFields(),
                List.of(new Attribute("changed", ScalarType.TIMESTAMP)))
            .withVersionField("changed");
    VectorCollection points = create("times", schema);
    VectorRecord first = point(1, 0, 0).withAttributes(Map.of("changed", noon));
    VectorRecord earlier = point(1, 1, 1).withAttributes(Map.of("changed", noon.minusNanos(1000)));
    VectorRecord later = point(1, 2, 2).withAttributes(Map.of("changed", noon.plusSeconds(1)));
    points.upsert(List.of(first, earlier));
    assertThat(records(points).values()).containsExactly(first);
    points.write(List.of(new Upsert(later, Condition.version(noon))));
    assertThat(records(points).values()).containsExactly(later);
    assertThat(points.spec().schema()).isEqualTo(schema);
  }

  @Test
  default void refusesVersionsWhereRecordsHaveNone() {
    VectorCollection points = points();
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> points.write(List.of(new Upsert(point(1, 1, 1), Condition.version(1)))),
        "versionField");
    assertRefused(
        ErrorCode.INVALID_ARGUMENT, () -> POINTS.withVersionField("text"), "text", "[number]");
  }
}
