package io.vicinal.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.server.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FederateCommandTest {
  @Test
  void createsDescribesAndDropsAFederation(@TempDir Path folder) throws IOException {
    try (TestNode east = TestNode.start(folder.resolve("east"))) {
      Outcome.of(
          "collections", "create", "books", "--vector=v:3:dot", "--node=" + east.node().restUri());
      Path clusters =
          Files.writeString(
              folder.resolve("clusters.yaml"), "east.addresses: " + east.node().flightUri());
      try (TestNode node =
          TestNode.start(folder.resolve("node"), "federation.clusters-file=" + clusters)) {
        String at = "--node=" + node.node().restUri();
        assertThat(Outcome.of("collections", "federate", "all", "--member=east", at).err())
            .contains("expected CLUSTER/COLLECTION");
        assertThat(
                Outcome.of("collections", "federate", "all", "--member=east/books:PT50S", at).out())
            .contains("created all");
        assertThat(Outcome.of("collections", "describe", "all", at).out()).contains("PT50S");
        assertThat(Outcome.of("collections", "drop", "all", at).err())
            .contains("no record of its members");
        assertThat(Outcome.of("collections", "drop", "all", "--yes", at).code()).isZero();
      }
    }
  }
}
