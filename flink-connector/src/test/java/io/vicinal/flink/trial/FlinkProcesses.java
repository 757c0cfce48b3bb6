package io.vicinal.flink.trial;

import static java.util.Comparator.comparingLong;
import static java.util.Map.entry;

import io.vicinal.testkit.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** A session cluster of a JobManager and a TaskManager. */
record FlinkProcesses(
    ServerProcess jobManager, ServerProcess taskManager, FlinkRest rest, Path directory) {
  private static final String CHECKPOINTS = "checkpoints";

  private static final String JOB_MANAGER_SERVES =
      "Starting RPC endpoint for org.apache.flink.runtime.dispatcher";
  private static final String TASK_MANAGER_SERVES = "Successful registration at resource manager";
  private static final String LOGGING =
      """
      rootLogger.level = INFO
      rootLogger.appenderRef.out.ref = out
      logger.kafka.name = org.apache.kafka
      logger.kafka.level = ERROR
      appender.out.name = out
      appender.out.type = CONSOLE
      appender.out.layout.type = PatternLayout
      appender.out.layout.pattern = %d{HH:mm:ss.SSS} %-5p %c{1} %m%n
      """;

  private static final Map<String, Object> MEMORY =
      Map.of(
          "taskmanager.memory.jvm-metaspace.size", "256m",
          "taskmanager.memory.framework.heap.size", "128m",
          "taskmanager.memory.framework.off-heap.size", "128m",
          "taskmanager.memory.task.heap.size", "256m",
          "taskmanager.memory.task.off-heap.size", "128m",
          "taskmanager.memory.managed.size", "64m",
          "taskmanager.memory.network.min", "16m",
          "taskmanager.memory.network.max", "16m",
          "taskmanager.memory.jvm-overhead.min", "192m",
          "taskmanager.memory.jvm-overhead.max", "192m");

  /**
   * Configures a cluster, and starts nothing. It runs as Flink's scripts would start it, but
   * without them: they run several JVMs more to work out the memory.
   *
   * @param home a Flink distribution, which stays as it is
   * @param directory where configuration, logs and checkpoints go
   * @param libraries jars that are added to those of {@code lib/}
   */
  static FlinkProcesses configure(Path home, Path directory, List<Path> libraries)
      throws IOException {
    int restPort = TestPorts.reserve();
    Path conf = Files.createDirectories(directory.resolve("conf"));
    writeConfiguration(conf, List.of(addresses(restPort), MEMORY, recovery(), places(directory)));
    List<String> java = new ArrayList<>(flagsOfScripts(home));
    java.add(
        "-Dlog4j.configurationFile=" + Files.writeString(conf.resolve("log.properties"), LOGGING));
    // Flink holds generated code softly, and with that code the class loader of its job.
    java.add("-XX:SoftRefLRUPolicyMSPerMB=0");
    java.addAll(List.of("-cp", Jars.classPath(libraries, home.resolve("lib/*"))));
    return new FlinkProcesses(
        new ServerProcess(
            "JobManager",
            directory,
            JOB_MANAGER_SERVES,
            running("entrypoint.StandaloneSessionClusterEntrypoint", java, conf)),
        new ServerProcess(
            "TaskManager",
            directory,
            TASK_MANAGER_SERVES,
            running("taskexecutor.TaskManagerRunner", java, conf)),
        new FlinkRest(restPort),
        directory);
  }

  /** As {@link #configure}, but Flink's scripts start it, with the memory of the distribution. */
  static FlinkProcesses withDefaults(Path home, Path directory, List<Path> libraries)
      throws IOException {
    int restPort = TestPorts.reserve();
    Path conf = Files.createDirectories(directory.resolve("conf"));
    Map<String, Object> distributed =
        Map.of(
            "jobmanager.memory.process.size", "1600m",
            "taskmanager.memory.process.size", "1728m",
            "env.java.opts.all", String.join(" ", flagsOfScripts(home)));
    Map<String, Object> files = Map.of("io.tmp.dirs", directory, "web.tmpdir", directory);
    writeConfiguration(conf, List.of(addresses(restPort), distributed, files));
    Files.writeString(conf.resolve("log4j-console.properties"), LOGGING);
    Path lib = Files.createDirectories(directory.resolve("lib"));
    try (Stream<Path> own = Files.list(home.resolve("lib"))) {
      for (Path jar : Stream.concat(own, libraries.stream()).toList()) {
        Files.createSymbolicLink(lib.resolve(jar.getFileName()), jar);
      }
    }
    // Flink's scripts do not start on Java 25.
    String java = System.getenv().getOrDefault("JAVA17_HOME", System.getProperty("java.home"));
    Function<String, List<String>> script =
        name ->
            List.of(
                "env",
                "JAVA_HOME=" + java,
                "FLINK_CONF_DIR=" + conf,
                "FLINK_LIB_DIR=" + lib,
                "FLINK_LOG_DIR=" + directory,
                "FLINK_PID_DIR=" + directory,
                home.resolve("bin").resolve(name).toString(),
                "start-foreground");
    return new FlinkProcesses(
        ServerProcess.of(
            "JobManager", directory, JOB_MANAGER_SERVES, script.apply("jobmanager.sh")),
        ServerProcess.of(
            "TaskManager", directory, TASK_MANAGER_SERVES, script.apply("taskmanager.sh")),
        new FlinkRest(restPort),
        directory);
  }

  private static void writeConfiguration(Path conf, List<Map<String, Object>> parts)
      throws IOException {
    Files.write(
        conf.resolve("config.yaml"),
        parts.stream()
            .flatMap(settings -> settings.entrySet().stream())
            .map(setting -> setting.getKey() + ": " + setting.getValue())
            .sorted()
            .toList());
  }

  /** The last checkpoint that a job has completed, which is what has metadata. */
  Optional<Path> latestCheckpoint(String job) throws IOException {
    Path folder = Files.createDirectories(directory.resolve(CHECKPOINTS).resolve(job));
    try (Stream<Path> all = Files.list(folder)) {
      return all.filter(checkpoint -> Files.exists(checkpoint.resolve("_metadata")))
          .max(
              comparingLong(it -> Long.parseLong(it.getFileName().toString().replace("chk-", ""))));
    }
  }

  private static List<String> running(String main, List<String> java, Path conf) {
    return Stream.concat(
            java.stream(),
            Stream.of("org.apache.flink.runtime." + main, "--configDir", conf.toString()))
        .toList();
  }

  private static List<String> flagsOfScripts(Path home) throws IOException {
    return Files.readAllLines(home.resolve("conf/config.yaml")).stream()
        .map(String::strip)
        .filter(line -> line.startsWith("all: "))
        .flatMap(line -> Stream.of(line.split(" ", -1)).skip(1))
        .toList();
  }

  private static Map<String, Object> addresses(int restPort) {
    return Map.of(
        "jobmanager.rpc.address", "127.0.0.1",
        "jobmanager.rpc.port", TestPorts.reserve(),
        "jobmanager.bind-host", "127.0.0.1",
        "taskmanager.host", "127.0.0.1",
        "taskmanager.bind-host", "127.0.0.1",
        "rest.address", "127.0.0.1",
        "rest.bind-address", "127.0.0.1",
        "rest.port", restPort);
  }

  private static Map<String, Object> recovery() {
    return Map.ofEntries(
        // The job of a killed JobManager keeps its slots for a while, beside its successor.
        entry("taskmanager.numberOfTaskSlots", 12),
        entry("taskmanager.cpu.cores", 12),
        // A dead TaskManager refuses two heartbeats; only a dead JobManager is waited out.
        entry("heartbeat.interval", "500 ms"),
        entry("heartbeat.timeout", "10 s"),
        entry("pekko.ask.timeout", "1 min"),
        entry("cluster.registration.error-delay", "200 ms"),
        entry("cluster.registration.max-timeout", "2 s"),
        entry("restart-strategy.type", "fixed-delay"),
        entry("restart-strategy.fixed-delay.attempts", Integer.MAX_VALUE),
        entry("restart-strategy.fixed-delay.delay", "500 ms"),
        entry("execution.checkpointing.interval", "1 s"),
        entry(
            "execution.checkpointing.externalized-checkpoint-retention", "RETAIN_ON_CANCELLATION"));
  }

  private static Map<String, Object> places(Path directory) {
    return Map.of(
        "execution.checkpointing.dir", directory.resolve(CHECKPOINTS).toUri(),
        "execution.checkpointing.savepoint-dir", directory.resolve("savepoints").toUri());
  }
}
