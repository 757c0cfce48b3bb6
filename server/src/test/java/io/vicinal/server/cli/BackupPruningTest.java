package io.vicinal.server.cli;

import static io.vicinal.server.cli.Outcome.succeed;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.server.TestNode;
import io.vicinal.server.cli.convention.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BackupPruningTest {
  private static final String BOOKS = "collections create books --vector=v:2:dot --shards=1";

  private final Path folder;
  private final Path backups;

  BackupPruningTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    this.backups = Files.createDirectory(folder.resolve("backups"));
  }

  @Test
  void sparesTheBackupsOfAnotherClusterUntilTheyAreClaimed() {
    try (TestNode lost = start("lost")) {
      succeed(lost, BOOKS);
      succeed(lost, "backup cluster create old");
      backUp(lost, "first");
    }
    try (TestNode node = start("new")) {
      for (String command : List.of("create new --verify --keep-last=1", "delete old")) {
        Outcome refused = Outcome.on(node, "backup cluster " + command);
        assertThat(refused.code()).isNotZero();
        assertThat(refused.err()).contains("another cluster", "vicinal backup claim directory");
      }

      // As an application does that finds its collection missing.
      succeed(node, BOOKS);
      backUp(node, "second");
      assertThat(succeed(node, "backup prune books --keep-last=1").err())
          .contains("kept [books@first]");
      assertThat(succeed(node, "backup cluster create one --keep-last=1").err())
          .contains("kept [old]");
      assertThat(deleted(node, "backup cluster create two --keep-within=PT0.001S"))
          .containsExactly("one");

      succeed(node, "backup claim directory");
      assertThat(deleted(node, "backup prune books --keep-last=1")).containsExactly("books@first");
      succeed(node, "collections drop books --yes");
      assertThat(deleted(node, "backup cluster create empty --keep-last=1")).containsExactly("old");
    }
  }

  @Test
  void sparesTheLastSoundBackupInADirectory() throws IOException {
    try (TestNode node = start("data")) {
      succeed(node, BOOKS);
      backUp(node, "first");
      backUp(node, "second");
      Path rows = backups.resolve("collections/books/second/shard-0/segment-2/rows.arrow");
      byte[] sound = Files.readAllBytes(rows);
      Files.write(rows, new byte[9]);

      Outcome pruned = succeed(node, "backup prune books --keep-last=1");
      assertThat(pruned.out()).isEmpty();
      assertThat(pruned.err()).contains("books@second is damaged", rows.toString());
      assertThat(succeed(node, "backup list").err()).contains("books@second was found damaged");

      Files.write(rows, sound);
      succeed(node, "backup verify books@second");
      assertThat(deleted(node, "backup prune books --keep-last=1")).containsExactly("books@first");
    }
  }

  @Test
  void doesNotCountAClusterBackupInABucketThatFailedItsVerification() throws IOException {
    try (FakeS3 s3 = FakeS3.start();
        TestNode node =
            TestNode.start(
                folder.resolve("data"),
                s3.settings(folder.resolve("credentials")).toArray(String[]::new))) {
      succeed(node, BOOKS);
      succeed(node, "backup cluster create monday");
      Set<String> before = Set.copyOf(s3.keys());
      write(node, 1);
      succeed(node, "backup cluster create tuesday");
      s3.keys().removeIf(key -> key.contains("/chunks/") && !before.contains(key));
      assertThat(Outcome.on(node, "backup cluster verify tuesday").code())
          .isEqualTo(ExitCodes.DAMAGED);

      assertThat(deleted(node, "backup cluster prune --keep-last=1 --unverified")).isEmpty();
      assertThat(deleted(node, "backup cluster create wednesday --verify --keep-last=2")).isEmpty();
      assertThat(deleted(node, "backup cluster create thursday --keep-last=2"))
          .containsExactly("monday", "tuesday");
      assertThat(s3.keys()).noneMatch(key -> key.contains("damaged-"));
    }
  }

  @Test
  void backsUpTheOtherCollectionsBesideADamagedOneAndKeepsTheLastCompleteBackup()
      throws IOException {
    try (TestNode node = start("data")) {
      succeed(node, BOOKS.replace("books", "albums"));
      succeed(node, BOOKS);
      write(node, 1);
      succeed(node, "backup cluster create complete");
      try (Stream<Path> files = Files.walk(folder.resolve("data"))) {
        Files.delete(files.filter(file -> file.endsWith("rows.arrow")).findAny().orElseThrow());
      }

      // The first finds the damage, and the second a closed collection.
      for (String name : List.of("first", "second")) {
        Outcome failed = Outcome.on(node, "backup cluster create --keep-last=1 " + name);
        assertThat(failed.code()).isEqualTo(ExitCodes.DAMAGED);
        assertThat(failed.err()).contains("lacks the damaged collections [books]", "rows.arrow");
        succeed(node, "backup cluster verify " + name);
      }

      assertThat(succeed(node, "backup cluster list").out()).contains("INCOMPLETE: lacks [books]");
      assertThat(succeed(node, "cluster scrub").out()).contains("damaged now: 1", "rows.arrow");
      assertThat(deleted(node, "backup cluster prune --keep-last=1")).isEmpty();
      assertThat(succeed(node, "backup cluster restore second --replace").out())
          .contains("restored the collections [albums]");
      succeed(node, "backup cluster restore complete --replace");
      assertThat(deleted(node, "backup cluster create third --keep-last=1"))
          .containsExactly("complete", "first", "second");
    }
  }

  private TestNode start(String data) {
    return TestNode.start(folder.resolve(data), "backups.directory=" + backups);
  }

  private static void backUp(TestNode node, String name) {
    write(node, name.length());
    succeed(node, "snapshot create books@" + name);
    succeed(node, "backup create books@" + name);
  }

  private static void write(TestNode node, int id) {
    String records = "{'records': [{'id': " + id + ", 'vectors': {'v': [1, 2]}}]}";
    assertThat(node.post("/v1/collections/books/records", records).status()).isEqualTo(200);
  }

  private static List<String> deleted(TestNode node, String command) {
    return succeed(node, command)
        .out()
        .lines()
        .filter(line -> line.startsWith("deleted "))
        .map(line -> line.substring("deleted ".length()))
        .toList();
  }
}
