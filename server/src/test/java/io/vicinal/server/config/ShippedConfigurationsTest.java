package io.vicinal.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The files of deploy/config, and the options that the Helm chart accepts. */
class ShippedConfigurationsTest {
  @ParameterizedTest
  @CsvSource({"laptop, false, 0", "edge, false, 0", "single, true, 0", "cluster, true, 3"})
  void isValidAndHasTlsWhereOthersReachIt(String name, boolean reachable, int members) {
    NodeConfiguration node =
        NodeConfiguration.of(
            Settings.of(
                YamlFile.read(Path.of("../deploy/config", name + ".yaml")),
                Settings.ofEnvironment(Map.of("VICINAL__CLUSTER__NODE", "a"))));

    assertThat(NodeConfiguration.isLoopback(node.rest().host())).isNotEqualTo(reachable);
    assertThat(node.tls().certificate().isPresent()).isEqualTo(reachable);
    assertThat(node.cluster().members()).hasSize(members);
  }

  @Test
  void theChartKnowsEveryOption() throws IOException {
    assertThat(Files.readAllLines(Path.of("../deploy/helm/vicinal/node-options.txt")))
        .containsExactlyElementsOf(Options.ALL.stream().map(Option::key).sorted().toList());
  }
}
