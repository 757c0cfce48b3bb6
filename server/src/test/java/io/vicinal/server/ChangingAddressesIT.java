package io.vicinal.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.testkit.QuickJvm;
import io.vicinal.testkit.TestCertificate;
import io.vicinal.testkit.TestPorts;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Three nodes keep their names and change their addresses. They share their ports and a wildcard
 * certificate, as pods do, so only the nodes themselves can tell who answers.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
class ChangingAddressesIT {
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  static final CollectionSpec POINTS =
      CollectionSpec.of(
          "points",
          new CollectionSchema(
              IdType.INT64, List.of(VectorField.of("v", 1, Metric.EUCLIDEAN)), List.of()));

  private final Path folder;
  private final int raftPort = TestPorts.reserve();
  private final int flightPort = TestPorts.reserve();

  ChangingAddressesIT(@TempDir Path folder) {
    this.folder = folder;
  }

  /** In a JVM of its own, since only a new one takes its names from a file. */
  @Test
  void nodesAndAClientFollowTheNames() throws Exception {
    TestCertificate.create(folder, "ca").sign("nodes", "*.nodes.test");
    Path output = folder.resolve("output");
    List<String> command =
        QuickJvm.command(
            "-Djdk.net.hosts.file=" + folder.resolve("hosts"),
            "--add-opens=java.base/java.nio=ALL-UNNAMED",
            "-Dio.netty.noUnsafe=false",
            "-cp",
            System.getProperty("java.class.path"),
            getClass().getName(),
            folder.toString());
    Process trial =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(trial.waitFor()).as(Files.readString(output)).isZero();
    } finally {
      trial.destroyForcibly();
    }
  }

  public static void main(String[] arguments) {
    NameCaches.shorten();
    try {
      new ChangingAddressesIT(Path.of(arguments[0])).run();
      System.exit(0);
    } catch (Exception | AssertionError e) {
      LoggerFactory.getLogger(ChangingAddressesIT.class).error("the trial failed", e);
      System.exit(1);
    }
  }

  private void run() throws Exception {
    publish(Map.of());
    CompletableFuture<Node> a = start("a", 11, "cluster.host=" + address(11));
    CompletableFuture<Node> b = start("b", 12);
    CompletableFuture<Node> c = start("c", 13);
    eventually(() -> new Socket(address(11), raftPort).close());
    publish(Map.of("a", 11, "b", 12, "c", 13));
    List.of(a, b, c).forEach(ChangingAddressesIT::ready);
    String uri =
        "grpc+tls://b.nodes.test:" + flightPort + "?authorities=" + folder.resolve("ca.pem");
    try (RemoteDatabase client = RemoteDatabase.connect(ConnectionOptions.of(uri))) {
      VectorCollection points = client.createCollection(POINTS);
      eventually(() -> points.upsert(point(1)));

      // c takes the address to which the name of b still leads.
      ready(b).close();
      ready(c).close();
      publish(Map.of("a", 11, "b", 12, "c", 12));
      c = start("c", 12, "cluster.host=" + address(12));
      eventually(() -> points.upsert(point(2)));
      b = start("b", 14, "cluster.host=" + address(14));
      publish(Map.of("a", 11, "b", 14, "c", 12));
      ready(b);

      // A majority now needs a, which never restarted, and b.
      ready(c).close();
      eventually(() -> points.upsert(point(3)));
      eventually(() -> assertThat(points.count(Optional.empty())).isEqualTo(3));
    }
  }

  private CompletableFuture<Node> start(String name, int host, String... more) {
    List<String> settings = new ArrayList<>(List.of(more));
    Collections.addAll(
        settings,
        "cluster.node=" + name,
        "cluster.members=a=a.nodes.test:%1$d,b=b.nodes.test:%1$d,c=c.nodes.test:%1$d"
            .formatted(raftPort),
        "cluster.authorities=" + folder.resolve("ca.pem"),
        "tls.certificate=" + folder.resolve("nodes.pem"),
        "tls.key=" + folder.resolve("nodes-key.pem"),
        "flight.host=" + address(host),
        "flight.port=" + flightPort);
    NodeConfiguration configuration =
        TestNode.configuration(folder.resolve(name), settings.toArray(String[]::new));
    return CompletableFuture.supplyAsync(
        () -> Node.start(configuration), task -> new Thread(task, name).start());
  }

  private void publish(Map<String, Integer> hosts) throws IOException {
    List<String> lines = new ArrayList<>(List.of("127.0.0.1 localhost"));
    hosts.forEach((name, host) -> lines.add(address(host) + " " + name + ".nodes.test"));
    Files.move(
        Files.write(folder.resolve("hosts.new"), lines),
        folder.resolve("hosts"),
        StandardCopyOption.ATOMIC_MOVE);
  }

  private static Node ready(CompletableFuture<Node> starting) {
    return starting.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
  }

  static void eventually(ThrowingRunnable action) {
    await().atMost(PATIENCE).ignoreExceptions().untilAsserted(action);
  }

  private static String address(int host) {
    return "127.0.0." + host;
  }

  static List<VectorRecord> point(int id) {
    return List.of(VectorRecord.of(RecordId.of(id), "v", DenseVector.of((float) id)));
  }
}
