package io.vicinal.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.IndexType;
import io.vicinal.server.TestNode;
import io.vicinal.server.lake.TestDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExternalCommandsTest {
  @Test
  void attachesDescribesAndDetachesADirectory(@TempDir Path folder) {
    TestDirectory directory =
        new TestDirectory(folder.resolve("lake"), TestDirectory.books(IndexType.HNSW));
    directory.publish(directory.segment(TestDirectory.books(0, 3)));
    Path data = folder.resolve("node");
    try (TestNode node = TestNode.start(data, "lake.locations=" + directory.location())) {
      String at = "--node=" + node.node().restUri();
      assertThat(Outcome.of("collections", "attach", "books", directory.location(), at).out())
          .contains("attached books with 3 records");
      assertThat(Outcome.of("collections", "describe", "books", at).out())
          .contains(directory.location());
      assertThat(Outcome.of("collections", "drop", "books", at).err()).contains("detaches it");
    }
    assertThat(Outcome.of("check", data.toString()).code()).isZero();
  }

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
