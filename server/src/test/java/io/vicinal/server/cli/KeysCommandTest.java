package io.vicinal.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.server.TestNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeysCommandTest {
  @Test
  void keepsLimitsAndOverlapsOverARestartAndNeverLocksAllAdminsOut(@TempDir Path data) {
    String old;
    String admin;
    try (TestNode node = TestNode.start(data)) {
      assertThat(run(node, "", "create root --role admin --expires-in P1D").err())
          .contains("that does not expire");
      old = run(node, "", "create root --role admin").out();
      assertThat(run(node, old, "create guest --role admin --expires-in P1D --rate-limit 7").code())
          .isZero();
      admin = run(node, old, "rotate root --overlap PT1H").out();
      Map.of(
              "revoke root",
              "is the last",
              "update root --expires-in P1D",
              "nobody could manage",
              "update guest",
              "nothing to change",
              "update guest --rate-limit -1",
              "expected 1..",
              "rotate gest",
              "no key 'gest'",
              "rotate guest --overlap 1h",
              "--overlap is '1h'",
              "rotate guest --expires-in P99999999D",
              "at most 100 years")
          .forEach((command, error) -> assertThat(run(node, admin, command).err()).contains(error));
      assertThat(run(node, admin, "update root --rate-limit 1").out()).contains("1 requests/s");
    }
    try (TestNode node = TestNode.start(data)) {
      for (String key : List.of(old, admin)) {
        assertThat(run(node, key, "list").out())
            .matches("root\t.*\told secret until \\S+\nguest\t.*\texpires \\S+\t7 requests/s\n");
      }
    }
  }

  private static Outcome run(TestNode node, String key, String command) {
    return Outcome.of(
        "keys %s --node %s --api-key %s"
            .formatted(command, node.node().restUri(), key)
            .split(" ", -1));
  }
}
