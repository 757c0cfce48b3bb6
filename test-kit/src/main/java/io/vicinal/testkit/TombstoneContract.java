package io.vicinal.testkit;

import static io.vicinal.testkit.DatabaseUnderTest.records;
import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Condition;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.WriteResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests deletes that carry a version. The version of a point is its attribute {@code number}. */
interface TombstoneContract extends DatabaseUnderTest {
  CollectionSchema REMEMBERING =
      POINTS.withVersionField("number").withTombstoneRetention(Duration.ofDays(7));

  @Test
  default void letsNoLateWriteReviveADeletedRecord() {
    VectorCollection points = create("points", REMEMBERING);
    points.write(List.of(upsert(1, 2), delete(1, 3), upsert(1, 1), delete(2, 3), upsert(3, 5)));
    points.flush();
    points.commit(new TransactionId("loader", 1), List.of(delete(4, 3), delete(4, 1)));

    WriteResult late =
        points.write(
            List.of(upsert(1, 3), new Mutation.Merge(record(2, 2)), delete(3, 4), upsert(4, 2)));

    assertThat(List.of(late.upserted(), late.deleted())).containsOnly(0L);
    assertThat(records(points).values()).containsExactly(record(3, 5));
    assertThat(points.write(List.of(upsert(1, 4), delete(3, 5))).deleted()).isEqualTo(1);
    assertThat(records(points).values()).containsExactly(record(1, 4));
  }

  @Test
  default void restoresTheTombstonesOfASnapshotAndNoLaterOnes() {
    VectorCollection points = create("points", REMEMBERING);
    points.write(List.of(delete(1, 3)));
    points.createSnapshot("kept", Optional.empty());
    points.write(List.of(delete(2, 3)));
    points.flush();
    points.verifySnapshot("kept");

    VectorCollection copy = database().restoreCollection("points@kept", "copy", Existing.KEPT);
    copy.write(List.of(upsert(1, 1), upsert(2, 1)));

    assertThat(records(copy).values()).containsExactly(record(2, 1));
  }

  @Test
  default void remembersNeitherAPlainDeleteNorOneThatWasRefused() {
    VectorCollection points = create("points", REMEMBERING);
    points.write(List.of(upsert(1, 2), new Mutation.Delete(RecordId.of(1))));
    Mutation unmet = new Mutation.Delete(RecordId.of(1), Condition.version(9));
    assertRefused(ErrorCode.CONDITION_FAILED, () -> points.write(List.of(delete(1, 5), unmet)));

    points.write(List.of(upsert(1, 1)));

    assertThat(records(points).values()).containsExactly(record(1, 1));
  }

  @Test
  default void refusesADeleteWithAVersionThatWouldNotBeRemembered() {
    VectorCollection points = create("points", POINTS.withVersionField("number"));

    assertRefused(
        ErrorCode.INVALID_RECORD,
        () -> points.write(List.of(delete(1, 3))),
        "version 3",
        "tombstone-retention");
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> POINTS.withTombstoneRetention(Duration.ofDays(1)),
        "version field");
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> REMEMBERING.withTombstoneRetention(Duration.ZERO),
        "PT0S",
        "P7D");
  }

  private static VectorRecord record(long id, long version) {
    return new VectorRecord(
        RecordId.of(id), Map.of("v", DenseVector.of(1, 0)), Map.of("number", version));
  }

  private static Mutation upsert(long id, long version) {
    return new Mutation.Upsert(record(id, version));
  }

  private static Mutation delete(long id, long version) {
    return Mutation.Delete.at(RecordId.of(id), version);
  }
}
