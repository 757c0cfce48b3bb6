package io.vicinal.server.cli;

import static io.vicinal.server.cli.Outcome.succeed;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.server.TestNode;
import io.vicinal.server.cli.convention.ExitCodes;
import io.vicinal.server.cli.convention.SizeFormat;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BackupCommandTest {
  @Test
  void aPruneThatMatchesNothingSaysWhatThereIs(@TempDir Path data, @TempDir Path backups) {
    try (TestNode node = TestNode.start(data, "backups.directory=" + backups)) {
      succeed(node, "collections create books --vector=v:3:dot");
      assertThat(warning(node, "backup prune books")).endsWith("backups of 'books' in the store");
      assertThat(warning(node, "backup cluster prune")).endsWith("no cluster backups in the store");
      assertThat(warning(node, "snapshot prune books")).endsWith("no snapshots of 'books'");

      succeed(node, "backup cluster create monday");
      assertThat(warning(node, "backup prune boks"))
          .isEqualTo(
              "vicinal: nothing to prune: found no backups of 'boks'; the store has backups of"
                  + " [books]");
      assertThat(warning(node, "backup prune books")).contains("'vicinal backup cluster prune'");
      assertThat(warning(node, "backup cluster prune --prefix=n-"))
          .endsWith("--prefix 'n-' matches none of the cluster backups; the newest are [monday]");
      assertThat(warning(node, "backup cluster prune --prefix=mon")).isEmpty();

      succeed(node, "snapshot create books@own");
      assertThat(succeed(node, "backup create books@own").out().strip())
          .matches(".* records  [1-9][0-9.]* k?B, of which .*B was new when it was made");
      assertThat(warning(node, "backup prune books --prefix=n-")).endsWith("the newest are [own]");
      assertThat(warning(node, "backup prune books")).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource({"0, 0 B", "999, 999 B", "1000, 1.0 kB", "999949, 999.9 kB", "999950, 1.0 MB"})
  void aSmallSizeIsNotRoundedToNothing(long bytes, String text) {
    assertThat(SizeFormat.of(bytes)).isEqualTo(text);
  }

  @ParameterizedTest
  @CsvSource({"create, ''", "verify, ''", "delete, ''", "restore, --as=books"})
  void aNameWithoutACollectionPointsToClusterBackups(String command, String flag) {
    String line = "backup " + command + " monday " + flag;

    Outcome refused = Outcome.of((line.strip() + " --node=http://127.0.0.1:0").split(" ", -1));

    assertThat(refused.code()).isEqualTo(ExitCodes.USAGE);
    assertThat(refused.err()).contains("'vicinal backup cluster " + command + " monday'");
  }

  private static String warning(TestNode node, String prune) {
    Outcome outcome = succeed(node, prune + " --keep-last=1");
    assertThat(outcome.out()).isEmpty();
    return outcome.err().strip();
  }
}
