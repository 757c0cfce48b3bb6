package io.vicinal.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.protocol.ClusterDocument;
import io.vicinal.protocol.ClusterDocument.LogDocument;
import io.vicinal.protocol.ClusterDocument.MemberDocument;
import io.vicinal.protocol.ClusterDocument.ShardDocument;
import io.vicinal.server.TestNode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterCommandTest {
  @Test
  void showsANodeAloneAndItsLogs(@TempDir Path data) {
    try (TestNode node = TestNode.start(data)) {
      String at = "--node=" + node.node().restUri();
      Outcome.of("collections", "create", "books", at, "--vector=v:3:dot");

      Outcome lines = Outcome.of("cluster", "status", at);
      assertThat(lines.code()).as(lines.err()).isZero();
      assertThat(lines.out().lines())
          .hasSize(3)
          .startsWith("a node alone")
          .allMatch(line -> !line.startsWith("log of ") || line.contains("leader node-"));
      assertThat(lines.out()).contains("log of collection 'books', shard 0  leader");
      assertThat(Outcome.of("cluster", "status", "--json", at).out())
          .contains("\"nodes\" : [ ]", "\"name\" : \"the cluster's metadata\"");
    }
  }

  @Test
  void showsWhoWasNotHeardOfAndWhichLogsDoNotGoOn() {
    ClusterDocument cluster =
        new ClusterDocument(
            "test",
            List.of(
                new MemberDocument("a", "127.0.0.1:1", true, null, null, null),
                new MemberDocument("b", "127.0.0.1:2", false, 12L, null, "west"),
                new MemberDocument("c", "127.0.0.1:3", false, null, true, null)),
            List.of(new LogDocument("x", "a", 7, 6, null), new LogDocument("y", null, 7, 5, "no")),
            List.of(new ShardDocument("books", 1, List.of("b", "c"), List.of("a"), null)));

    assertThat(ClusterCommand.lines(cluster))
        .containsExactly(
            "cluster test",
            "node a  127.0.0.1:1  the one that answers",
            "node b  127.0.0.1:2  zone west  heard from 12 s ago",
            "node c  127.0.0.1:3  drained",
            "log of x  leader a  committed 7  applied 6",
            "log of y  no leader  committed 7  applied 5  failed: no",
            "collection 'books', shard 1  on b, c  goes to a");
  }
}
