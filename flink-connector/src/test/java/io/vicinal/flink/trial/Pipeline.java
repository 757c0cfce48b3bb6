package io.vicinal.flink.trial;

import io.vicinal.flink.TestNode;
import io.vicinal.testkit.TestPorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.runtime.util.EnvironmentInformation;
import org.apache.kafka.clients.consumer.KafkaConsumer;

/**
 * A Kafka broker, Flink with the packaged connector and embedder in {@code lib/}, and a node: four
 * processes of what Maven has built, which come back at the same addresses.
 */
final class Pipeline implements AutoCloseable {
  private static final int NO_WHEELS = 3;

  private final Path directory;
  private final FlinkProcesses flink;
  private final int brokerPort = TestPorts.reserve();
  private final int nodePort = TestPorts.reserve();
  private final int restPort = TestPorts.reserve();
  private final ServerProcess broker;
  private final ServerProcess node;

  private Pipeline(Path checkout, Path directory) throws IOException {
    this.directory = directory;
    List<Path> libraries =
        new ArrayList<>(
            List.of(Jars.connector(), Jars.of(KafkaSource.class), Jars.of(KafkaConsumer.class)));
    libraries.addAll(Jars.embedder());
    this.flink = FlinkProcesses.configure(flinkHome(checkout), directory, libraries);
    this.broker = brokerOf(checkout.resolve("examples/broker"));
    this.node = nodeOf(checkout.resolve("server"));
  }

  /** Makes a Flink distribution on first use; false if its wheels cannot be had. */
  static boolean installFlink(Path checkout) throws IOException, InterruptedException {
    Path script = checkout.resolve("flink-connector/src/test/scripts/flink-home");
    int code =
        new ProcessBuilder(script.toString(), flinkVersion(), flinkHome(checkout).toString())
            .inheritIO()
            .start()
            .waitFor();
    if (code != 0 && code != NO_WHEELS) {
      throw new IOException(script + " ended with " + code);
    }
    return code == 0;
  }

  /**
   * Starts all four, and returns when they serve.
   *
   * @param directory an empty one, for their data and logs
   */
  static Pipeline start(Path checkout, Path directory) throws IOException {
    Pipeline pipeline = new Pipeline(checkout, directory);
    ServerProcess.startAll(pipeline.processes());
    return pipeline;
  }

  /** Starts the broker and the node. Flink is only configured. */
  static Pipeline startForDocuments(Path checkout, Path directory) throws IOException {
    Pipeline pipeline = new Pipeline(checkout, directory);
    ServerProcess.startAll(List.of(pipeline.broker, pipeline.node));
    return pipeline;
  }

  List<ServerProcess> processes() {
    return List.of(flink.jobManager(), flink.taskManager(), broker, node);
  }

  FlinkProcesses flink() {
    return flink;
  }

  ServerProcess broker() {
    return broker;
  }

  ServerProcess node() {
    return node;
  }

  String nodeUri() {
    return "grpc://127.0.0.1:" + nodePort;
  }

  String restUri() {
    return "http://127.0.0.1:" + restPort;
  }

  long stagedParts() {
    return TestNode.stagedParts(restUri());
  }

  String bootstrapServers() {
    return "127.0.0.1:" + brokerPort;
  }

  /** A jar of a job's class alone. */
  Path jar(Class<?> job) throws IOException {
    Path jar = directory.resolve(job.getSimpleName() + ".jar");
    return Files.exists(jar) ? jar : Jars.add(job, jar);
  }

  Path jarWithConnector(Class<?> job) throws IOException {
    return Jars.withConnector(job, directory);
  }

  @Override
  public void close() {
    processes().forEach(ServerProcess::kill);
  }

  private ServerProcess brokerOf(Path module) throws IOException {
    String libraries = Files.readString(module.resolve("target/classpath.txt")).strip();
    return new ServerProcess(
        "broker",
        directory,
        "ready: Kafka at",
        List.of(
            "-cp",
            Jars.packaged(module) + File.pathSeparator + libraries,
            "io.vicinal.examples.broker.LocalKafka",
            "--data=" + directory.resolve("broker"),
            "--port=" + brokerPort));
  }

  private ServerProcess nodeOf(Path module) throws IOException {
    return new ServerProcess(
        "node",
        directory,
        " is ready: ",
        List.of(
            "--add-opens=java.base/java.nio=ALL-UNNAMED",
            "-Dio.netty.noUnsafe=false",
            "-cp",
            Jars.classPath(List.of(Jars.packaged(module)), module.resolve("target/lib/*")),
            "io.vicinal.server.cli.Vicinal",
            "server",
            "--data=" + directory.resolve("node"),
            "--set=search.warm-up=0s",
            "--set=embedding.models=" + Files.createDirectories(models(directory)),
            "--port=" + restPort,
            "--flight-port=" + nodePort));
  }

  /** Where the node of a pipeline in this directory finds the folders of its models. */
  static Path models(Path directory) {
    return directory.resolve("models");
  }

  static Path flinkHome(Path checkout) {
    return checkout.resolve("flink-connector/target/flink-" + flinkVersion());
  }

  private static String flinkVersion() {
    return EnvironmentInformation.getVersion();
  }
}
