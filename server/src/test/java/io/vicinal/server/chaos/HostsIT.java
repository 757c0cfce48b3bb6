package io.vicinal.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.testkit.Prerequisite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A sample of {@code bin/torture hosts}, which reports times and does not judge them. */
@EnabledOnOs(OS.LINUX)
@Timeout(value = 15, unit = TimeUnit.MINUTES) // On a machine that does much else.
class HostsIT {
  private static final int NODES = 3;
  private static final int QUOTED_LINES = 4;

  @BeforeEach
  void requireNamespaces() {
    // Also in CI: no package gives a container the right to make them.
    Namespaces.refusal().ifPresent(Assumptions::abort);
    if (!Namespaces.missingPrograms().isEmpty()) {
      Prerequisite.missing(Namespaces.missingPrograms() + " on the PATH, for separate hosts");
    }
  }

  @Test
  void keepsServingWhileALinkIsBrokenADiskHangsOrANodeIsKilled(@TempDir Path folder)
      throws Exception {
    meetOnce("broken-link,frozen-disk,kill", folder);
  }

  @Test
  @Tag("slow") // Nodes start several times.
  void survivesClosedPortsAFullDiskAndRestoredVolumes(@TempDir Path folder) throws Exception {
    meetOnce("closed-inbound,closed-outbound,full-disk-restart,restored-volumes", folder);
  }

  private static void meetOnce(String faults, Path folder) throws Exception {
    Path report = folder.resolve("report");
    Process trial =
        Namespaces.trial(
                "hosts", "0", folder.toString(), "" + NODES, faults, "1", Hosting.HOSTS.name())
            .redirectErrorStream(true)
            .redirectOutput(report.toFile())
            .start();
    try {
      assertThat(trial.waitFor()).as(Files.readString(report) + lastWarnings(folder)).isZero();
    } finally {
      trial.destroyForcibly().onExit().join();
      System.out.print(Files.readString(report));
    }
  }

  /** The folder is deleted with the test, so a failure has to quote the nodes' logs. */
  private static String lastWarnings(Path folder) throws IOException {
    StringBuilder quoted = new StringBuilder();
    for (int node = 0; node < NODES; node++) {
      Path log = folder.resolve(Network.name(node)).resolve("log");
      if (Files.exists(log)) {
        List<String> warnings =
            Files.readAllLines(log, StandardCharsets.ISO_8859_1).stream()
                .filter(line -> line.contains(" WARN ") || line.contains(" ERROR "))
                .toList();
        for (String line :
            warnings.subList(Math.max(0, warnings.size() - QUOTED_LINES), warnings.size())) {
          quoted.append("%n%s: %.240s".formatted(Network.name(node), line));
        }
      }
    }
    return quoted.toString();
  }
}
