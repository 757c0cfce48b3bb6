package io.vicinal.testkit;

import static io.vicinal.testkit.DatabaseUnderTest.ids;
import static io.vicinal.testkit.DatabaseUnderTest.point;
import static io.vicinal.testkit.DatabaseUnderTest.records;
import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CommitSummary;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.Mutation;
import io.vicinal.api.Snapshot;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the times and properties of commits, and reads as of a moment. */
interface CommitContract extends DatabaseUnderTest {
  @Test
  default void keepsTheTimeAndPropertiesOfEachWritersLastCommit() {
    VectorCollection points = points();
    Map<String, String> properties = Map.of("source", "l\u00e4ke", "empty", "");
    assertThat(points.keepsCommitProperties()).isTrue();
    assertThat(points.lastCommit("loader")).isEqualTo(CommitSummary.NONE);

    points.commit(
        new TransactionId("loader", 3, properties), List.of(new Mutation.Upsert(point(1, 1, 0))));
    CommitSummary first = points.lastCommit("loader");
    points.commit(new TransactionId("loader", 3, Map.of("replay", "ignored")), List.of());
    points.createSnapshot("kept", Optional.empty());

    assertThat(first.properties()).isEqualTo(properties);
    assertThat(first.time()).isPresent();
    assertThat(points.lastCommit("loader")).isEqualTo(first);
    points.commit(new TransactionId("loader", 4), List.of());
    assertThat(points.lastCommit("loader").properties()).isEmpty();
    assertThat(database().collection("points@kept").lastCommit("loader")).isEqualTo(first);
    assertThat(
            database().restoreCollection("points@kept", "copy", Existing.KEPT).lastCommit("loader"))
        .isEqualTo(first);
  }

  @Test
  default void readsThePresentAtOrAfterTheLastWrite() {
    VectorCollection points = points();
    points.upsert(List.of(point(1, 1, 0), point(2, 2, 0)));
    points.createSnapshot("old", Optional.empty());
    points.delete(ids(1));
    points.commit(new TransactionId("clock", 1), List.of());
    Instant last = points.lastCommit("clock").time().orElseThrow();

    for (Object bound : List.of(last, "2999-01-01T00:00:00Z", 999_999)) {
      VectorCollection present = database().collection("points@" + bound);
      assertThat(present.name()).isEqualTo("points@present:" + bound);
      assertThat(records(present).values()).containsExactly(point(2, 2, 0));
      assertRefused(ErrorCode.INVALID_ARGUMENT, () -> present.delete(ids(2)), "never changes");
    }
  }

  @Test
  default void neverReadsAPlainWriteThatIsAfterTheMoment() {
    VectorCollection points = points();
    points.upsert(List.of(point(1, 1, 0)));
    Snapshot old = points.createSnapshot("old", Optional.empty());
    Instant moment = commitAfter(old.createdAt(), points);
    VectorCollection then = database().collection("points@" + moment);
    commitAfter(moment, create("other", POINTS));
    points.upsert(List.of(point(2, 2, 0)));

    assertThat(database().collection("points@" + moment).name()).isEqualTo("points@old");
    assertRefused(
        ErrorCode.UNKNOWN_SNAPSHOT, () -> database().collection(then.name()), "written since");
    try {
      assertThat(records(then).values()).containsExactly(point(1, 1, 0));
    } catch (VicinalException e) {
      assertThat(e).hasMessageContaining("written since");
    }
  }

  /** Commits until the database's clock has passed a moment, and returns the last time. */
  private static Instant commitAfter(Instant moment, VectorCollection collection) {
    for (long number = 1; ; number++) {
      collection.commit(new TransactionId("clock", number), List.of());
      Instant time = collection.lastCommit("clock").time().orElseThrow();
      if (time.isAfter(moment)) {
        return time;
      }
    }
  }
}
