package io.vicinal.server.cli;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitMode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.Mutation;
import io.vicinal.api.StagedPart;
import io.vicinal.api.TransactionId;
import io.vicinal.api.WriterClaim;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.client.SharedWriters;
import io.vicinal.server.TestNode;
import io.vicinal.testkit.Erasure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lists and deletes the writers of a node in this process. */
class WritersCommandTest {
  private static final List<Mutation> CHANGES =
      Erasure.records(20).stream().<Mutation>map(Mutation.Upsert::new).toList();
  private static final TransactionId LOADED = new TransactionId("a+b&c/%#", 7);
  private static final TransactionId KEPT =
      new TransactionId("kafka:g2/t/0", 3, Map.of("offset", "3", "note", "two\nlines"));

  private final Path folder;
  private TestNode node;
  private RemoteDatabase database;

  WritersCommandTest(@TempDir Path folder) {
    this.folder = folder;
    node = TestNode.start(folder);
    database = node.connect();
    database
        .createCollection(new CollectionSpec("books", Erasure.SCHEMA, 1))
        .commit(KEPT, List.of());
  }

  @AfterEach
  void stop() {
    database.close();
    node.close();
  }

  @Test
  void deletedWritersStayFencedAcrossRestartsSplitsAndSnapshots() {
    RemoteCollection books = database.collection("books");
    books.commit(LOADED, CHANGES.subList(0, 5));
    WriterClaim running = books.staging().claim("kafka:g/t/0");
    done("snapshot create books@before");

    assertThat(
            done("collections writers delete books --yes --prefix kafka:g/ --writer "
                    + LOADED.writer())
                .lines())
        .containsExactly("deleted " + LOADED.writer(), "deleted kafka:g/t/0");
    assertFenced("books", running);

    done("snapshot create books@after");
    done("cluster split books 2");
    await().ignoreExceptions().until(() -> database.collection("books").shards().size() == 2);
    assertThat(database.collection("books").shards().get(1).contents().writers()).isEmpty();
    stop();
    node = TestNode.start(folder);
    database = node.connect();
    assertFenced("books", running);

    database.restoreCollection("books@after", "later", Existing.KEPT);
    assertFenced("later", running);
    RemoteCollection earlier = database.restoreCollection("books@before", "earlier", Existing.KEPT);
    assertThat(earlier.commit(LOADED, CHANGES).replayed()).isTrue();
  }

  @Test
  void deletesNothingThatIsUnconfirmedMisspeltOrReserved() {
    new SharedWriters("spark-").commit(database.collection("books"), List.of(), CommitMode.APPEND);
    done("snapshot create books@monday");
    String delete = "collections writers delete books";

    Outcome unconfirmed = run(delete + " --prefix kafka:");
    assertThat(unconfirmed.code()).isNotZero();
    assertThat(unconfirmed.out()).contains(KEPT.writer()).hasLineCount(1);
    assertThat(unconfirmed.err()).contains("--yes");
    assertThat(run(delete + " --yes").err()).contains("none is selected");
    assertThat(run(delete + " --yes --writer kafka:").err()).contains("'kafka:' selects no writer");
    assertThat(run(delete + " --yes --prefix spark-").err()).contains("selects no writer");
    assertThat(run(delete + "@monday --yes --prefix k").err()).contains("not a snapshot");
    for (String query :
        List.of("", "?prefix=", "?prefix", "?all=true", "?prefix=k&writer=vicinal:facts")) {
      assertThat(node.ask("DELETE", "/v1/collections/books/writers" + query, "").status())
          .as(query)
          .isEqualTo(400);
    }

    assertThat(done("collections writers list books")).hasLineCount(2);
  }

  private void assertFenced(String name, WriterClaim claim) {
    RemoteCollection books = database.collection(name);
    List<StagedPart> parts = List.of(books.staging().stage(CHANGES, Duration.ofHours(1)));
    assertRefused(
        ErrorCode.WRITER_REPLACED,
        () -> books.staging().commit(claim, 1, parts, CommitMode.APPEND),
        "deleted");
    books.staging().discard(parts);
    assertRefused(ErrorCode.WRITER_REPLACED, () -> books.commit(LOADED, CHANGES), "deleted");
    assertRefused(
        ErrorCode.CONDITION_FAILED, () -> books.staging().claim(claim.writer()), "new writer id");
    assertRefused(
        ErrorCode.CONDITION_FAILED, () -> books.lastCommitted(LOADED.writer()), "deleted");
    assertThat(books.commit(KEPT, CHANGES).replayed()).isTrue();
    assertThat(books.count(Optional.empty())).isEqualTo(5);
    assertThat(done("collections writers list " + name))
        .startsWith("kafka:g2/t/0  number 3  epoch 0")
        .contains("  offset=3")
        .hasLineCount(1);
  }

  private Outcome run(String command) {
    return Outcome.of((command + " --node=" + node.node().restUri()).split(" ", -1));
  }

  private String done(String command) {
    Outcome outcome = run(command);
    assertThat(outcome.code()).as(command + ": " + outcome.err()).isZero();
    return outcome.out();
  }
}
