package io.vicinal.server.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.server.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores on a node that has another encryption key than the backups. */
final class EncryptedBackupTest {
  private static final String REMEDY = "as encryption.key, or as encryption.former-key";

  private final Path folder;
  private final String old;
  private final String own;

  EncryptedBackupTest(@TempDir Path folder) throws IOException {
    this.folder = folder;
    old = "key=file:" + Files.writeString(folder.resolve("old"), "0f".repeat(32));
    own = "key=file:" + Files.writeString(folder.resolve("own"), "1e".repeat(32));
  }

  @Test
  void aDirectoryNamesTheOptionThatOpensIt(@TempDir Path backups) {
    List<String> store = List.of("backups.directory=" + backups);
    backUp(store);

    assertThatThrownBy(() -> start("new", store, own).close()).hasMessageContaining(REMEDY);
    assertThatThrownBy(() -> start("plain", store).close()).hasMessageContaining(REMEDY);

    assertRestoresWithTheFormerKey(store);
  }

  @Test
  void aBucketNamesTheOptionThatOpensIt() throws IOException {
    try (FakeS3 s3 = FakeS3.start()) {
      List<String> store = s3.settings(folder.resolve("credentials"));
      backUp(store);

      try (TestNode node = start("new", store, own)) {
        assertThat(run(node, "backup cluster restore monday").err()).contains(REMEDY);
        assertThat(run(node, "backup restore books@monday --as=books").err()).contains(REMEDY);
      }

      assertRestoresWithTheFormerKey(store);
    }
  }

  private void backUp(List<String> store) {
    try (TestNode node = start("lost", store, old)) {
      assertThat(run(node, "collections create books --vector=v:3:dot").code()).isZero();
      assertThat(run(node, "backup cluster create monday").code()).isZero();
    }
  }

  private void assertRestoresWithTheFormerKey(List<String> store) {
    try (TestNode node = start("new", store, own, "former-" + old)) {
      Outcome restored = run(node, "backup cluster restore monday");
      assertThat(restored.out()).as(restored.err()).contains("restored the collections [books]");
    }
  }

  private TestNode start(String data, List<String> store, String... keys) {
    return TestNode.start(
        folder.resolve(data),
        Stream.concat(store.stream(), Stream.of(keys).map(key -> "encryption." + key))
            .toArray(String[]::new));
  }

  private static Outcome run(TestNode node, String command) {
    return Outcome.of((command + " --node=" + node.node().restUri()).split(" ", -1));
  }
}
