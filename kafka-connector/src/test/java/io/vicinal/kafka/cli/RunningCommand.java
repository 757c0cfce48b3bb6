package io.vicinal.kafka.cli;

import io.vicinal.kafka.Books;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The command on some books, in a thread of its own. */
public final class RunningCommand implements AutoCloseable {
  /** With it the broker assigns the partitions, and sets the interval of heartbeats. */
  public static final String CONSUMER_PROTOCOL = "--kafka-property=group.protocol=consumer";

  private final IngestCommand command = new IngestCommand();
  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private final CompletableFuture<Integer> status;

  private RunningCommand(List<String> arguments) {
    var line = command.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(err));
    this.status =
        CompletableFuture.supplyAsync(
            () -> line.execute(arguments.toArray(String[]::new)), task -> new Thread(task).start());
  }

  public static RunningCommand on(Books books, String... more) {
    return new RunningCommand(arguments(books, more));
  }

  static List<String> arguments(Books books, String... more) {
    List<String> arguments = new ArrayList<>();
    arguments.add("--topic=" + books.name());
    if (Stream.of(more).noneMatch(each -> each.startsWith("--collection="))) {
      arguments.add("--collection=" + books.name());
    }
    if (Stream.of(more).noneMatch(each -> each.startsWith("--uri="))) {
      arguments.add("--uri=" + books.platform().uri());
    }
    arguments.add("--bootstrap-server=" + books.platform().bootstrapServers());
    // A member hears of a rebalance by its heartbeat, and leaves when its fetch is answered.
    if (!List.of(more).contains(CONSUMER_PROTOCOL)) {
      arguments.add("--kafka-property=heartbeat.interval.ms=100");
    }
    arguments.add("--kafka-property=fetch.max.wait.ms=50");
    arguments.addAll(List.of(more));
    return arguments;
  }

  /** The group that the command is in if it is told none. */
  static String group(Books books) {
    return "vicinal-" + books.name();
  }

  public boolean hasEnded() {
    return status.isDone();
  }

  /** The exit code, when it has ended. */
  int status() {
    return status.join();
  }

  String out() {
    return out.toString();
  }

  public String err() {
    return err.toString();
  }

  /** The values of a metric, one for each set of labels. */
  List<Double> metric(String name) throws IOException {
    Books.eventually().until(() -> out.toString().endsWith(System.lineSeparator()));
    URI uri = URI.create(out.toString().replaceAll(".*, metrics ", "").strip());
    try (InputStream page = uri.toURL().openStream()) {
      return new String(page.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> line.matches("vicinal_ingest_" + name + "[{ ].*"))
          .map(line -> Double.valueOf(line.substring(line.lastIndexOf(' ') + 1)))
          .toList();
    }
  }

  long total(String name) throws IOException {
    return metric(name).stream().mapToLong(Double::longValue).sum();
  }

  @Override
  public void close() {
    command.stop();
    status.join();
  }
}
