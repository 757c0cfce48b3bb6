package io.vicinal.flink.trial;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Starts each writer of documents as users do. Its topic has its name. */
enum DocumentWriter {
  INGEST,
  FLINK,
  SPARK,
  CONNECT,
  IMPORT;

  /** How long a killed consumer keeps its partitions: the least that a broker allows. */
  private static final String SESSION = "session.timeout.ms=6000";

  /** Imports a copy, since the table changes. An import that fails with its node is run again. */
  private static final String IMPORTS =
      "while cp \"$0\" \"$0.jsonl\"; do \"$@\" \"$0.jsonl\"; done";

  /**
   * What writers are given.
   *
   * @param model the folder of an endpoint
   * @param python one that has PySpark
   */
  record Setting(Path checkout, Path directory, Pipeline pipeline, Path model, String python) {}

  /** Whether it reads a topic of changes, and not the {@link #table}. */
  boolean streams() {
    return this != SPARK && this != IMPORT;
  }

  /** The file of JSON Lines that has the present documents. */
  Path table(Setting setting) {
    return setting.directory().resolve(this + "-table");
  }

  /** Starts writing, and returns the process to kill. */
  ServerProcess start(Setting setting, String collection) throws IOException, InterruptedException {
    Pipeline pipeline = setting.pipeline();
    String vicinal = setting.checkout().resolve("bin/vicinal").toString();
    String model = setting.model().toString();
    return switch (this) {
      case INGEST ->
          run(
              setting,
              vicinal,
              "ingest",
              "kafka",
              "--bootstrap-server=" + pipeline.bootstrapServers(),
              "--kafka-property=" + SESSION,
              "--topic=" + this,
              "--uri=" + pipeline.nodeUri(),
              "--collection=" + collection,
              "--embed-model=" + model);
      case FLINK -> submit(pipeline, model, collection);
      case SPARK ->
          run(
              setting,
              setting.python(),
              setting.checkout() + "/spark-datasource/src/test/python/syncing_driver.py",
              pipeline.nodeUri(),
              collection,
              model,
              table(setting).toString());
      case CONNECT -> connect(setting, collection);
      case IMPORT ->
          run(
              setting,
              "bash",
              "-c",
              IMPORTS,
              table(setting).toString(),
              vicinal,
              "import",
              "--node=" + pipeline.restUri(),
              "--collection=" + collection,
              "--embed-model=" + model);
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }

  private ServerProcess run(Setting setting, String... command) throws IOException {
    ServerProcess process = ServerProcess.of(toString(), setting.directory(), List.of(command));
    process.start();
    return process;
  }

  private ServerProcess submit(Pipeline pipeline, String model, String collection)
      throws IOException, InterruptedException {
    FlinkProcesses flink = pipeline.flink();
    ServerProcess.startAll(List.of(flink.jobManager(), flink.taskManager()));
    String broker = pipeline.bootstrapServers();
    List<String> arguments =
        List.of(
            broker, pipeline.nodeUri(), toString(), "EXACTLY_ONCE", "2", "1000", model, collection);
    flink.rest().run(pipeline.jar(TopicJob.class), TopicJob.class, arguments, Optional.empty());
    return flink.taskManager();
  }

  private ServerProcess connect(Setting setting, String collection) throws IOException {
    Pipeline pipeline = setting.pipeline();
    Path target = setting.checkout().resolve("kafka-connector/target");
    List<String> worker =
        List.of(
            "bootstrap.servers=" + pipeline.bootstrapServers(),
            "consumer." + SESSION,
            "listeners=http://127.0.0.1:0",
            "plugin.path=" + target.resolve("vicinal-kafka-plugin"),
            "plugin.discovery=service_load",
            "offset.storage.file.filename=" + setting.directory().resolve("offsets"),
            "key.converter=org.apache.kafka.connect.converters.ByteArrayConverter",
            "value.converter=org.apache.kafka.connect.converters.ByteArrayConverter");
    List<String> sink =
        List.of(
            "name=" + this,
            "connector.class=io.vicinal.kafka.connect.VicinalSinkConnector",
            "tasks.max=2",
            "topics=" + this,
            "consumer.override.isolation.level=read_committed",
            "vicinal.kafka.bootstrap.servers=" + pipeline.bootstrapServers(),
            "vicinal.uri=" + pipeline.nodeUri(),
            "vicinal.collection=" + collection,
            "vicinal.embed.model=" + setting.model());
    List<String> arguments =
        List.of(
            "--add-opens=java.base/java.nio=ALL-UNNAMED",
            "-Dio.netty.noUnsafe=false",
            "-Dlogback.configurationFile=" + target + "/test-classes/logback-test.xml",
            "-cp",
            Files.readString(target.resolve("worker-classpath.txt")).strip(),
            "org.apache.kafka.connect.cli.ConnectStandalone",
            Files.write(setting.directory().resolve("worker.properties"), worker).toString(),
            Files.write(setting.directory().resolve("sink.properties"), sink).toString());
    ServerProcess process = new ServerProcess(toString(), setting.directory(), "", arguments);
    process.start();
    return process;
  }
}
