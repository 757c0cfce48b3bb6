package io.vicinal.server.cli.cluster;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.BatchStream;
import io.vicinal.client.BatchWriter;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.client.ScanEndpoint;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.upgrade.MembersFile;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.protocol.cluster.ClusterResponse;
import io.vicinal.protocol.cluster.ClusterResponse.LogJson;
import io.vicinal.protocol.cluster.ClusterResponse.MemberJson;
import io.vicinal.protocol.cluster.ClusterResponse.ShardJson;
import io.vicinal.protocol.cluster.SplitRequest;
import io.vicinal.protocol.cluster.VersionsResponse;
import io.vicinal.server.TestNode;
import io.vicinal.server.cli.Outcome;
import io.vicinal.testkit.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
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
          .startsWith("standalone node")
          .allMatch(line -> !line.startsWith("log of ") || line.contains("leader node-"));
      assertThat(lines.out()).contains("log of collection 'books', shard 0  leader");
      assertThat(Outcome.of("cluster", "status", "--json", at).out())
          .contains("\"nodes\" : [ ]", "\"name\" : \"the cluster's metadata\"");
    }
  }

  @Test
  void finalizesTheUpgradeOfAStandaloneNode(@TempDir Path data) throws IOException {
    TestNode.start(data).close();
    Files.delete(data.resolve(MembersFile.FILE));
    MembersFile.create(FileSystemDirectory.open(data), 16);

    try (TestNode node = TestNode.start(data);
        RemoteDatabase database = node.connect()) {
      String at = "--node=" + node.node().restUri();
      Outcome.of("collections", "create", "books", at, "--vector=v:3:dot");
      assertThat(database.collection("books").usesIvfCells()).isFalse();

      for (int time = 0; time < 2; time++) {
        assertThat(Outcome.of("cluster", "finalize-upgrade", at).out().lines())
            .containsExactly("format version " + Feature.NEWEST_VERSION + " in use");
      }

      assertThat(database.collection("books").usesIvfCells()).isTrue();
    }
    assertRefused(
        ErrorCode.FORMAT_TOO_NEW,
        () -> MembersFile.open(FileSystemDirectory.open(data), 16),
        "version " + Feature.NEWEST_VERSION);
  }

  @Test
  void aLinearizableStatusTellsVotersFromNodesThatWereOnlyAdded(@TempDir Path data) {
    String members = "cluster.members=a=127.0.0.1:" + TestPorts.reserve();
    String latest = "/v1/cluster?consistency=linearizable";
    try (TestNode node = TestNode.start(data, members, "cluster.node=a")) {
      String at = "--node=" + node.node().restUri();
      Outcome.of("collections", "create", "books", at, "--vector=v:3:dot");
      assertThat(node.get(latest).json().at("/shards/0/nodes")).hasToString("[\"a\"]");
      Outcome.of("cluster", "add", "b=127.0.0.1:" + TestPorts.reserve(), at);

      assertThat(node.get(latest).json().get("nodes")).hasSize(2);
      assertThat(node.get(latest).json().get("voters")).hasToString("[\"a\"]");
      assertThat(node.get("/v1/cluster").json().has("voters")).isFalse();
      assertThat(node.get("/v1/cluster?consistency=leader").json().get("detail").asText())
          .contains("expected 'any' or 'linearizable'");
    }
  }

  @Test
  void splitsUnderAnOpenWriterAndAPlannedScan(@TempDir Path data) {
    try (TestNode node = TestNode.start(data);
        RemoteDatabase database = RemoteDatabase.connect(node.node().flightUri())) {
      String at = "--node=" + node.node().restUri();
      Outcome.of("collections", "create", "books", at, "--vector=v:1:dot", "--shards=2");
      RemoteCollection books = database.collection("books");
      List<ScanEndpoint> planned = books.planScan(ScanRequest.ALL);

      try (BatchWriter writer = books.openWriter()) {
        writer.await(writer.append(upserts(0, 30)));
        assertThat(Outcome.of("cluster", "split", "books", "4", at).out())
            .contains("collection 'books' has 4 shards");
        writer.await(writer.append(upserts(30, 60)));
      }

      assertThat(planned.stream().mapToInt(endpoint -> rows(books, endpoint)).sum()).isEqualTo(60);
      // Clients and nodes of releases without splits refuse the key.
      assertThat(planned).noneMatch(endpoint -> endpoint.ticket().contains("shards"));
      List<ScanEndpoint> later = books.planScan(ScanRequest.ALL);
      assertThat(later).hasSize(4);
      assertThat(later.stream().mapToInt(endpoint -> rows(books, endpoint)).sum()).isEqualTo(60);
      assertThat(Outcome.of("cluster", "split", "books", "4", "--json", at).out())
          .contains("\"shards\" : 4");
      assertThat(Outcome.of("cluster", "split", "books", "6", at).err())
          .contains("expected a multiple of its 4");
    }
    Outcome check = Outcome.of("check", data.toString());
    assertThat(check.code()).as(check.out() + check.err()).isZero();
  }

  private static List<Mutation> upserts(int from, int to) {
    return IntStream.range(from, to)
        .mapToObj(id -> new VectorRecord(RecordId.of(id), Map.of("v", DenseVector.of(1)), Map.of()))
        .<Mutation>map(Mutation.Upsert::new)
        .toList();
  }

  private static int rows(RemoteCollection collection, ScanEndpoint endpoint) {
    int rows = 0;
    try (BatchStream stream = collection.openScan(endpoint)) {
      while (stream.loadNext()) {
        rows += stream.root().getRowCount();
      }
    }
    return rows;
  }

  @Test
  void showsWhoWasNotHeardOfAndWhichLogsDoNotGoOn() {
    ClusterResponse cluster =
        new ClusterResponse(
            "test",
            List.of(
                new MemberJson("a", "127.0.0.1:1", true, null, null, null, null),
                new MemberJson("b", "127.0.0.1:2", false, 12L, null, "west", null),
                new MemberJson("c", "127.0.0.1:3", false, null, true, null, null)),
            List.of(new LogJson("x", "a", 7, 6, null), new LogJson("y", null, 7, 5, "no")),
            List.of(new ShardJson("books", 1, List.of("b", "c"), List.of("a"), null)),
            List.of(new SplitRequest("films", 4)),
            new VersionsResponse(8, Map.of("a", 12, "b", 8)),
            null);

    assertThat(ClusterCommand.lines(cluster))
        .containsExactly(
            "cluster test",
            "node a  127.0.0.1:1  this node",
            "node b  127.0.0.1:2  zone west  heard from 12 s ago",
            "node c  127.0.0.1:3  drained",
            "format version 8 in use  a reads 12  b reads 8",
            "log of x  leader a  committed 7  applied 6",
            "log of y  no leader  committed 7  applied 5  failed: no",
            "collection 'books', shard 1  on b, c  goes to a",
            "collection 'films'  is being split into 4 shards");
  }
}
