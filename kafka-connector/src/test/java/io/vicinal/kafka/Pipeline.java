package io.vicinal.kafka;

import io.vicinal.kafka.cli.RunningCommand;
import io.vicinal.kafka.connect.VicinalSinkConnector;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.CooperativeStickyAssignor;
import org.jspecify.annotations.Nullable;

/** Operates the readers of a group as a user does: through the command line, or Connect's REST. */
interface Pipeline extends AutoCloseable {
  /** The errors of the readers that have stopped. */
  List<String> failures();

  void restartFailed();

  @Override
  void close();

  /** Runs {@code vicinal ingest kafka} several times. */
  final class Commands implements Pipeline {
    private final Supplier<RunningCommand> starter;
    private final List<RunningCommand> running = new ArrayList<>();

    Commands(Books books, int count, List<String> flags) {
      this.starter = () -> RunningCommand.on(books, flags.toArray(String[]::new));
      Stream.generate(starter).limit(count).forEach(running::add);
    }

    @Override
    public List<String> failures() {
      return running.stream().filter(RunningCommand::hasEnded).map(RunningCommand::err).toList();
    }

    @Override
    public void restartFailed() {
      running.replaceAll(command -> command.hasEnded() ? starter.get() : command);
    }

    @Override
    public void close() {
      running.forEach(RunningCommand::close);
    }
  }

  /** Runs a connector, which is named after its topic, in the platform's worker. */
  final class Connector implements Pipeline {
    private final RestApi worker;
    private final String path;

    Connector(Books books, Map<String, String> more) {
      this.worker = books.platform().worker();
      this.path = "/connectors/" + books.name();
      Map<String, String> properties =
          new HashMap<>(
              Map.of(
                  "connector.class",
                  VicinalSinkConnector.class.getName(),
                  "topics",
                  books.name(),
                  "consumer.override.isolation.level",
                  "read_committed",
                  "vicinal.kafka.bootstrap.servers",
                  books.platform().bootstrapServers(),
                  "vicinal.uri",
                  books.platform().uri(),
                  "vicinal.collection",
                  books.name()));
      if (!more.containsKey("consumer.override.group.protocol")) {
        properties.put("consumer.override.heartbeat.interval.ms", "100");
        properties.put(
            "consumer.override.partition.assignment.strategy",
            CooperativeStickyAssignor.class.getName());
      }
      properties.putAll(more);
      worker.call("PUT", path + "/config", properties);
    }

    /** Stops the connector, calls its offsets API, and resumes it. */
    void changeOffsets(String method, @Nullable Object body) {
      worker.call("PUT", path + "/stop", null);
      try {
        worker.call(method, path + "/offsets", body);
      } finally {
        worker.call("PUT", path + "/resume", null);
      }
    }

    @Override
    public List<String> failures() {
      return worker.call("GET", path + "/status", null).findValuesAsText("trace");
    }

    @Override
    public void restartFailed() {
      worker.call("POST", path + "/restart?includeTasks=true&onlyFailed=true", null);
    }

    @Override
    public void close() {
      worker.call("DELETE", path, null);
    }
  }
}
