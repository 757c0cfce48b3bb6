package io.vicinal.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.server.TestNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterBackupCommandTest {
  private String at = "";

  @Test
  void bringsCollectionsAndKeysToANewNode(@TempDir Path data, @TempDir Path backups) {
    String key;
    try (TestNode node = TestNode.start(data.resolve("lost"), "backups.directory=" + backups)) {
      at = " --node=" + node.node().restUri();
      run("collections create books --vector=v:3:dot");
      run("backup cluster create sunday");
      key = " --api-key=" + run("keys create ops --role=admin");
      String reader = " --api-key=" + run("keys create app --role=read" + key);
      assertThat(outcome("backup cluster create monday" + reader).err())
          .contains("admin for all collections");
      run("backup cluster create monday" + key);
      assertThat(run("backup prune books --keep-last=1" + key)).isEmpty();
      assertThat(run("backup cluster prune --keep-last=1" + key)).isEqualTo("deleted sunday");
    }
    assertThat(Outcome.of("check", backups.toString()).code()).isZero();
    try (TestNode node = TestNode.start(data.resolve("new"), "backups.directory=" + backups)) {
      at = " --node=" + node.node().restUri();
      assertThat(run("backup cluster list"))
          .startsWith("monday")
          .endsWith("collections [books]  keys [ops, app]");
      assertThat(run("backup cluster verify monday")).isEqualTo("monday is sound");
      run("backup cluster restore monday --without-keys");
      assertThat(node.get("/v1/collections/books").status()).isEqualTo(200);

      run("backup cluster restore monday --replace");

      assertThat(node.get("/v1/collections/books").status()).isEqualTo(401);
      run("backup cluster delete monday" + key);
      assertThat(run("backup list" + key)).isEmpty();
    }
  }

  private String run(String command) {
    Outcome outcome = outcome(command);
    assertThat(outcome.code()).as(outcome.err()).isZero();
    return outcome.out().strip();
  }

  private Outcome outcome(String command) {
    return Outcome.of((command + at).split(" ", -1));
  }
}
