package io.vicinal.server;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.Attribute;
import io.vicinal.api.ChangeCounts;
import io.vicinal.api.ChangeRange;
import io.vicinal.api.ChangeSelection;
import io.vicinal.api.ChangeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.arrow.ChangeColumns;
import io.vicinal.client.BatchStream;
import io.vicinal.client.ChangeFollower;
import io.vicinal.client.ChangeFollower.Step;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes over Flight, and the positions that a client keeps for them. */
class ChangeFollowerTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.INT64,
          List.of(VectorField.of("v", 2, Metric.EUCLIDEAN)),
          List.of(new Attribute("title", ScalarType.STRING)));

  private final TestNode node;
  private final RemoteDatabase database;
  private final RemoteCollection books;

  ChangeFollowerTest(@TempDir Path data) {
    node = TestNode.start(data);
    database = node.connect();
    books = database.createCollection(new CollectionSpec("books", SCHEMA, 2));
    books.upsert(List.of(book(1, "Emma"), book(2, "Ulysses")));
  }

  @AfterEach
  void close() {
    database.close();
    node.close();
  }

  @Test
  void followsFromAllRecordsThroughWhatChangesThem() {
    ChangeFollower follower = books.changes().follower("f", HOUR);
    Step first = follower.begin();
    String position = first.range().to();
    assertThat(first.counts()).isEqualTo(books.changes().count(first.range()));
    assertThat(follower.next(position)).isEmpty();
    books.upsert(List.of(book(1, "Emma")));
    assertThat(follower.next(position)).isEmpty();
    assertThat(snapshots()).containsExactly(position);

    books.upsert(List.of(book(1, "Persuasion"), book(3, "Dune")));
    long last = books.delete(List.of(RecordId.of(2))).sequenceNumber();
    Step second = follower.next(position).orElseThrow();

    assertThat(second.counts()).isEqualTo(new ChangeCounts(1, 1, 1));
    assertThat(rows(second.range(), ChangeSelection.ALL.returning(Projection.of("title"))))
        .containsExactlyInAnyOrder(
            "[1, Emma, update_preimage, " + last + "]",
            "[1, Persuasion, update_postimage, " + last + "]",
            "[2, Ulysses, delete, " + last + "]",
            "[3, Dune, insert, " + last + "]");
    ChangeSelection ids = ChangeSelection.ALL.returning(Projection.ID_ONLY);
    assertThat(rows(second.range(), ids.only(Set.of(ChangeType.DELETE))))
        .containsExactly("[2, delete, " + last + "]");
  }

  @Test
  void goesOnAfterARestartAndReleasesOnlyItsOwnOlderSnapshots() {
    books.createSnapshot("monday", Optional.empty());
    String ofAnother = books.changes().follower("f-2", HOUR).mark();
    String stored = books.changes().follower("f", HOUR).mark();

    ChangeFollower restarted = books.changes().follower("f", HOUR);
    Step step = restarted.next(stored).orElseThrow();
    String ahead = restarted.mark();
    restarted.release(step.range().to());

    assertThat(step.counts()).isEqualTo(ChangeCounts.NONE);
    assertThat(snapshots()).containsExactly("monday", ofAnother, step.range().to(), ahead);
    assertRefused(ErrorCode.UNKNOWN_SNAPSHOT, () -> restarted.next(stored), stored, "start anew");
    assertThat(snapshots()).hasSize(4);
  }

  @Test
  void noticesARestorationThatComesToTheSameSequenceNumber() {
    books.createSnapshot("two", Optional.empty());
    books.delete(List.of(RecordId.of(2)));
    books.createSnapshot("one", Optional.empty());
    database.restoreCollection("books@two", "books", Existing.REPLACED);
    ChangeFollower follower = books.changes().follower("f", HOUR);
    String position = follower.mark();

    database.restoreCollection("books@one", "books", Existing.REPLACED);

    assertThat(follower.next(position).map(Step::counts)).contains(new ChangeCounts(0, 0, 1));
  }

  @Test
  void replacesAPositionLongBeforeItExpiresAlthoughNothingChanges() {
    ChangeFollower follower = books.changes().follower("f", Duration.ofSeconds(20));
    String position = follower.mark();

    Optional<Step> step = await().until(() -> follower.next(position), Optional::isPresent);

    assertThat(step.orElseThrow().counts()).isEqualTo(ChangeCounts.NONE);
  }

  private static VectorRecord book(long id, String title) {
    return new VectorRecord(
        RecordId.of(id), Map.of("v", DenseVector.of(1, 0)), Map.of("title", title));
  }

  private List<String> snapshots() {
    return books.snapshots().stream().map(Snapshot::name).toList();
  }

  private List<String> rows(ChangeRange range, ChangeSelection selection) {
    List<String> rows = new ArrayList<>();
    try (BatchStream batches = books.openScan(books.changes().endpoint(range, selection))) {
      while (batches.loadNext()) {
        for (int i = 0; i < batches.root().getRowCount(); i++) {
          int row = i;
          rows.add(
              batches.root().getFieldVectors().stream()
                  .filter(column -> !column.getName().equals(ChangeColumns.TIMESTAMP))
                  .map(column -> column.getObject(row))
                  .toList()
                  .toString());
        }
      }
    }
    return rows;
  }
}
