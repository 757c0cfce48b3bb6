package io.vicinal.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteDatabase;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code bin/cluster} as a user runs it: nodes in processes of their own, which are a cluster. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class ClusterScriptIT {
  private static final Path SCRIPT = NodeProcess.LAUNCHER.resolveSibling("cluster");
  private static final Pattern NODE = Pattern.compile("node (\\w): REST \\S+, Flight (\\S+)");
  private static final CollectionSpec POINTS =
      CollectionSpec.of(
          "points",
          new CollectionSchema(
              IdType.INT64, List.of(VectorField.of("v", 1, Metric.EUCLIDEAN)), List.of()));

  private final Path folder;
  private final Path cluster;

  ClusterScriptIT(@TempDir Path folder) {
    this.folder = folder;
    this.cluster = folder.resolve("cluster");
  }

  /** What the script said. */
  private record Run(int code, String output) {
    String done() {
      assertThat(code).as(output).isZero();
      return output;
    }
  }

  @AfterEach
  void stop() throws Exception {
    if (Files.exists(cluster.resolve("nodes"))) {
      run("down").done();
    }
  }

  @Test
  void startsThreeNodesThatTakeAWrite() throws Exception {
    Map<String, String> nodes = up("--port", "0");
    assertThat(nodes).containsOnlyKeys("a", "b", "c");

    try (RemoteDatabase b = connect(nodes, "b")) {
      b.createCollection(POINTS).upsert(List.of(point(1)));
    }

    assertThat(recordsOf(nodes, "b")).containsExactly(point(1));
  }

  @Test
  @Tag("slow") // The test above runs the script, and HostsIT or ChaosIT kills nodes.
  void goesOnWithoutANodeWhichThenComesBack() throws Exception {
    Map<String, String> nodes = up("--port", "0");
    assertThat(nodes).containsOnlyKeys("a", "b", "c");
    assertRefused(1, "runs already: a b c", "up");
    try (RemoteDatabase b = connect(nodes, "b")) {
      b.createCollection(POINTS).upsert(List.of(point(1)));
    }

    assertThat(run("kill", "a").done()).contains("the others go on: b c");
    try (RemoteDatabase c = connect(nodes, "c")) {
      c.collection("points").upsert(List.of(point(2)));
    }
    assertThat(run("status").done())
        .contains("a does not run", "cluster vicinal", "log of collection 'points', shard 0");

    assertThat(run("start", "a").done()).contains("a is ready");
    assertThat(recordsOf(nodes, "a")).containsExactly(point(1), point(2));
    await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() ->
            assertThat(run("status").done())
                .contains("heard from 0 s ago")
                .doesNotContain("does not run", "no leader"));

    run("down").done();
    assertThat(run("status").done()).contains("a does not run", "b does not run", "c does not run");
    assertThat(recordsOf(up(), "c")).containsExactly(point(1), point(2));
    run("down").done();
    showsWhyANodeDoesNotStart();
  }

  private void showsWhyANodeDoesNotStart() throws Exception {
    Files.writeString(cluster.resolve("b/node.yaml"), "rest:\n  prot: 1\n");
    assertRefused(1, "rest.prot is no option; did you mean 'rest.port'?", "up");
    assertThat(run("status").done()).contains("a does not run", "c does not run");
    assertRefused(2, "no node 'd'; the nodes are a b c", "start", "d");
  }

  @Test
  void saysWhatIsWrong() throws Exception {
    assertRefused(2, "no command; expected up, status, kill, start or down");
    assertRefused(2, "unknown command 'u'", "u");
    assertRefused(2, "unknown option '--node'", "up", "--node", "3");
    assertRefused(2, "--nodes is '4'; expected 3 or 5", "up", "--nodes", "4");
    assertRefused(2, "--port is '99999'", "up", "--port", "99999");
    assertRefused(2, "--port has no value", "up", "--port");
    assertRefused(2, "kill which node?", "kill");
    assertRefused(1, "no cluster in " + cluster, "status");
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String port = Integer.toString(taken.getLocalPort());
      assertRefused(5, "port " + port + " on 127.0.0.1 is in use", "up", "--port", port);
    }
    assertThat(cluster).doesNotExist();
    Files.createDirectory(cluster);
    Files.createFile(cluster.resolve("letter.txt"));
    assertRefused(1, cluster + " has other files", "up");
  }

  private Map<String, String> up(String... options) throws Exception {
    List<String> words = new ArrayList<>(List.of("up"));
    words.addAll(List.of(options));
    String output = run(words.toArray(String[]::new)).done();
    Map<String, String> nodes = new HashMap<>();
    for (Matcher node = NODE.matcher(output); node.find(); ) {
      nodes.put(node.group(1), node.group(2));
    }
    return nodes;
  }

  private static List<VectorRecord> recordsOf(Map<String, String> nodes, String node) {
    try (RemoteDatabase database = connect(nodes, node)) {
      return database
          .collection("points")
          .get(List.of(RecordId.of(1), RecordId.of(2)), Projection.ALL);
    }
  }

  private static RemoteDatabase connect(Map<String, String> nodes, String node) {
    return RemoteDatabase.connect(ConnectionOptions.of(nodes.getOrDefault(node, "")));
  }

  private static VectorRecord point(long id) {
    return VectorRecord.of(RecordId.of(id), "v", DenseVector.of((float) id));
  }

  private void assertRefused(int code, String message, String... words) throws Exception {
    Run run = run(words);
    assertThat(run.output()).contains(message);
    assertThat(run.code()).as(run.output()).isEqualTo(code);
  }

  private Run run(String... words) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(SCRIPT.toString()));
    command.addAll(List.of("--dir", cluster.toString()));
    command.addAll(List.of(words));
    Path output = Files.createTempFile(folder, "run", ".txt");
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
    builder.environment().put("VICINAL_JAVA_OPTS", NodeProcess.JAVA_OPTIONS);
    int code = builder.start().waitFor();
    return new Run(code, Files.readString(output));
  }
}
