package io.vicinal.kafka.cli;

import io.vicinal.api.VicinalException;
import io.vicinal.formats.MessageFormat;
import io.vicinal.kafka.Ingestion;
import io.vicinal.kafka.consumer.Brokers;
import io.vicinal.kafka.consumer.ClientProperties;
import io.vicinal.kafka.consumer.DeadLetterTopic;
import io.vicinal.kafka.dryrun.DryRun;
import io.vicinal.kafka.options.IngestOptions;
import java.io.PrintWriter;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** Feeds a collection from topics until the process is told to stop. */
@Command(
    name = "vicinal ingest kafka",
    description = {
      "Ingests Kafka topics into a collection, exactly once.",
      "",
      "Offsets are stored in the collection, in the same transactions as the records. Processes in"
          + " the same consumer group share the partitions. On SIGTERM or Ctrl-C, the command"
          + " commits and exits with code 0.",
      ""
    },
    abbreviateSynopsis = true,
    sortOptions = false,
    usageHelpWidth = 100,
    footerHeading = "%nExamples:%n",
    footer = {
      "  vicinal ingest kafka --topic books --collection books --dry-run",
      "  vicinal ingest kafka --topic books --collection books --until-end",
      "  vicinal ingest kafka --topic shop.public.books --format debezium-json \\",
      "    --collection books --dead-letter-topic books-bad --metrics-port 9404",
      "",
      "Exit codes: 0 done, 1 failed, 2 wrong command line, 3 wrong configuration, 5 port in use,",
      "7 node, broker or registry unavailable. A dry run ends with 1 unless all messages fit."
    })
public final class IngestCommand implements Callable<Integer> {
  // The exit codes of the server's commands.
  private static final int CONFIGURATION = 3;
  private static final int ADDRESS_IN_USE = 5;
  private static final int UNAVAILABLE = 7;

  @Spec private CommandSpec spec;

  @Mixin private final IngestFlags flags = new IngestFlags();

  @Option(names = "--verbose", description = "Print the stack trace of an error.")
  private boolean verbose;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "Show this help message and exit.")
  @SuppressWarnings("UnusedVariable") // Read by picocli.
  private boolean help;

  private volatile boolean stopping;

  /** Whether a signal has to wait for the command. A dry run just ends. */
  private volatile boolean committing = true;

  IngestCommand() {}

  /** Runs the command and ends the process with its exit code. */
  public static void main(String[] arguments) {
    // Not at the root of the jar, where a worker of Kafka Connect might take it for its own.
    System.getProperties()
        .putIfAbsent("logback.configurationFile", "io/vicinal/kafka/cli/logback.xml");
    IngestCommand command = new IngestCommand();
    CompletableFuture<Integer> status = new CompletableFuture<>();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> command.end(status), "shutdown"));
    try {
      status.complete(command.commandLine().execute(arguments));
    } finally {
      status.complete(ExitCode.SOFTWARE);
    }
    System.exit(status.join());
  }

  /** A signal would end the process with 128 and more; a stop in order is a success. */
  private void end(CompletableFuture<Integer> status) {
    stop();
    if (committing) {
      Runtime.getRuntime().halt(status.join());
    }
  }

  /** Has the command commit what it has read, and return. For any thread. */
  void stop() {
    stopping = true;
  }

  CommandLine commandLine() {
    return new CommandLine(this)
        .setExecutionExceptionHandler(this::explain)
        .setParameterExceptionHandler(IngestCommand::explainUsage);
  }

  @Override
  public Integer call() {
    warnOfIneffectiveOptions();
    OptionalInt sample = flags.dryRun();
    if (sample.isPresent()) {
      return dryRun(sample.getAsInt()) ? ExitCode.OK : ExitCode.SOFTWARE;
    }
    if (!flags.hasCollection()) {
      throw new ParameterException(
          spec.commandLine(), "Missing required option: '--collection=NAME'");
    }
    ingest();
    return ExitCode.OK;
  }

  private void warnOfIneffectiveOptions() {
    List<String> warnings =
        new ArrayList<>(ClientProperties.warnings("", flags.kafka().client().keySet()));
    ParseResult given = spec.commandLine().getParseResult();
    Map.of("--metrics-host", "--metrics-port", "--start", "--collection")
        .forEach((option, needed) -> {
          if (given.hasMatchedOption(option) && !given.hasMatchedOption(needed)) {
            warnings.add(option + " has no effect without " + needed);
          }
        });
    warnings.forEach(each -> spec.commandLine().getErr().println("vicinal: warning: " + each));
  }

  private boolean dryRun(int limit) {
    committing = false;
    MessageFormat unused = flags.format();
    KafkaSettings kafka = flags.kafka();
    PrintWriter out = spec.commandLine().getOut();
    IngestOptions options = flags.ingestion();
    try (Brokers brokers = Brokers.open(kafka.client());
        Consumer<byte[], byte[]> consumer = consumer(kafka.withoutGroup())) {
      flags.deadLetterTopic().ifPresent(brokers::partitions);
      Map<String, List<TopicPartition>> byCollection =
          new TreeMap<>(
              partitions(brokers).stream()
                  .collect(Collectors.groupingBy(each -> options.collectionOf(each.topic()))));
      boolean fits = true;
      for (var each : byCollection.entrySet()) {
        try (DryRun dryRun =
            new DryRun(options.withCollection(each.getKey()), flags.formatOptions(), out)) {
          fits &= dryRun.run(brokers, consumer, each.getValue(), limit);
        }
      }
      return fits;
    }
  }

  private static Consumer<byte[], byte[]> consumer(Map<String, Object> properties) {
    return new KafkaConsumer<>(
        properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  private List<TopicPartition> partitions(Brokers brokers) {
    return flags.topics().stream().map(brokers::partitions).flatMap(List::stream).toList();
  }

  private void ingest() {
    IngestOptions options = flags.ingestion();
    MessageFormat format = flags.format();
    KafkaSettings kafka = flags.kafka();
    try (Brokers brokers = Brokers.open(kafka.client());
        DeadLetterTopic deadLetters = deadLetters(kafka, brokers);
        Consumer<byte[], byte[]> consumer = consumer(kafka.client())) {
      IngestMetrics metrics = new IngestMetrics(brokers, Clock.systemUTC());
      ingest(options, brokers, new ConsumerFeed(consumer, format, deadLetters, metrics));
    }
  }

  private @Nullable DeadLetterTopic deadLetters(KafkaSettings kafka, Brokers brokers) {
    // One that is missing shows now, and not at the first bad message.
    flags.deadLetterTopic().ifPresent(brokers::partitions);
    return flags
        .deadLetterTopic()
        .map(topic -> DeadLetterTopic.open(topic, kafka.client()))
        .orElse(null);
  }

  private void ingest(IngestOptions options, Brokers brokers, ConsumerFeed feed) {
    try (var ingestion = new Ingestion<>(options, brokers, feed, System::nanoTime);
        MetricsEndpoint endpoint =
            flags.metrics().map(at -> MetricsEndpoint.start(at, feed.progress())).orElse(null)) {
      ingestion.check(flags.topics());
      BooleanSupplier done = done(ingestion, brokers);
      announce(options, endpoint);
      new GroupMember(feed.consumer(), ingestion, feed.progress()).run(flags.topics(), done);
    }
  }

  private BooleanSupplier done(Ingestion<?> ingestion, Brokers brokers) {
    List<TopicPartition> partitions = partitions(brokers);
    if (!flags.untilEnd()) {
      return () -> stopping;
    }
    Map<TopicPartition, Long> ends = brokers.ends(partitions, IsolationLevel.READ_COMMITTED);
    return () -> stopping || ingestion.hasStored(ends);
  }

  private void announce(IngestOptions options, @Nullable MetricsEndpoint endpoint) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(
        "reading %s into collection %s as group %s%s"
            .formatted(
                String.join(", ", flags.topics()),
                options.collection(),
                options.group(),
                endpoint == null ? "" : ", metrics " + endpoint.uri()));
    out.flush();
  }

  private static int explainUsage(ParameterException error, String[] arguments) {
    PrintWriter err = error.getCommandLine().getErr();
    err.println("vicinal: " + error.getMessage());
    err.println("See vicinal ingest kafka --help");
    return ExitCode.USAGE;
  }

  /** One line for what we know, a stack trace for what we do not. */
  private int explain(Exception error, CommandLine command, ParseResult arguments) {
    PrintWriter err = command.getErr();
    boolean known = error instanceof VicinalException || error instanceof KafkaException;
    err.println("vicinal: " + (known ? message(error) : "internal error: " + error));
    if (verbose || !known) {
      error.printStackTrace(err);
    }
    return error instanceof VicinalException ours ? exitCode(ours) : ExitCode.SOFTWARE;
  }

  /** Kafka says what failed, and leaves the reason to the cause. */
  private static String message(Exception error) {
    Throwable cause = error instanceof KafkaException ? error.getCause() : null;
    return error.getMessage() + (cause == null ? "" : ": " + cause.getMessage());
  }

  private static int exitCode(VicinalException error) {
    return switch (error.code()) {
      case INVALID_CONFIGURATION -> CONFIGURATION;
      case ADDRESS_IN_USE -> ADDRESS_IN_USE;
      case UNAVAILABLE -> UNAVAILABLE;
      default -> ExitCode.SOFTWARE;
    };
  }
}
