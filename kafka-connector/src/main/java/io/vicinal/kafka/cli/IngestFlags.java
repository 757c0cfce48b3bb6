package io.vicinal.kafka.cli;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.embedding.SentenceEmbedder;
import io.vicinal.formats.MessageFormat;
import io.vicinal.kafka.documents.ChunkList;
import io.vicinal.kafka.options.BatchLimits;
import io.vicinal.kafka.options.EmbedOptions;
import io.vicinal.kafka.options.IngestOptions;
import io.vicinal.kafka.options.StartPosition;
import io.vicinal.protocol.json.Durations;
import java.io.IOException;
import java.io.Reader;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import org.apache.kafka.clients.CommonClientConfigs;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** What the command line says. */
final class IngestFlags {
  private static final String LOCAL_BROKER = "127.0.0.1:9092";
  private static final int MAX_PORT = 65_535;
  private static final int MAX_SAMPLE = 10_000;
  private static final String FORMAT = "format";

  /** For the help. */
  static final class Formats implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return MessageFormat.choices(FORMAT).iterator();
    }
  }

  /** For the help. */
  static final class FormatOptionNames implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return MessageFormat.optionNames().stream().filter(name -> !name.equals(FORMAT)).iterator();
    }
  }

  @Option(
      names = "--topic",
      paramLabel = "TOPIC",
      required = true,
      description = "Topic to read; repeatable.")
  private List<String> topics = new ArrayList<>();

  @Option(
      names = "--collection",
      paramLabel = "NAME",
      description =
          "The existing collection to write to. Use $${topic} or $${table} in the name to write"
              + " each topic to its own collection. Required except with --dry-run.")
  private String collection = "";

  @Option(
      names = "--bootstrap-server",
      paramLabel = "HOST:PORT",
      description = "Kafka brokers, separated by commas. Default: " + LOCAL_BROKER + ".")
  private @Nullable String bootstrapServers;

  @Option(
      names = "--uri",
      paramLabel = "URI",
      description = "The node's Flight address. Default: ${DEFAULT-VALUE}.")
  private String uri = "grpc://127.0.0.1:8741";

  @Option(
      names = "--api-key",
      paramLabel = "KEY",
      defaultValue = "${env:VICINAL_API_KEY}",
      description =
          "API key. Default: the environment variable VICINAL_API_KEY, which is not"
              + " visible to other users of the machine.")
  private @Nullable String apiKey;

  @Option(
      names = "--group",
      paramLabel = "GROUP",
      description =
          "Consumer group. The collection stores the offsets under this name. Default:"
              + " vicinal-COLLECTION.")
  private @Nullable String group;

  @Option(
      names = "--start",
      paramLabel = "POSITION",
      description =
          "Where a new group starts: earliest, latest, a time such as 2026-11-24T12:00:00Z, or"
              + " TOPIC:PARTITION:OFFSET,... Default: earliest.")
  private @Nullable String start;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      completionCandidates = Formats.class,
      description = "One of ${COMPLETION-CANDIDATES}. Default: json.")
  private @Nullable String format;

  @Option(
      names = "--format-option",
      paramLabel = "KEY=VALUE",
      completionCandidates = FormatOptionNames.class,
      description =
          "An option of the format, as in id-field=isbn. The keys are rename.FIELD,"
              + " timestamp-unit.FIELD, ${COMPLETION-CANDIDATES}.")
  private Map<String, String> formatOptions = new HashMap<>();

  @Option(
      names = "--embed",
      paramLabel = "FIELD=VECTOR_FIELD",
      description = "Compute a vector field from a text field of the messages; repeatable.")
  private List<String> embed = new ArrayList<>();

  @Option(
      names = "--embed-model",
      paramLabel = "FOLDER",
      description =
          "A sentence-transformers model in ONNX, or a folder with the endpoint.json of an"
              + " OpenAI-compatible endpoint. Default: the built-in "
              + SentenceEmbedder.BUILT_IN
              + ".")
  private @Nullable String embedModel;

  @Option(
      names = "--embed-threads",
      paramLabel = "N",
      description = "Threads that run the model. Default: one per processor.")
  private @Nullable Integer embedThreads;

  @Option(
      names = "--chunk-texts",
      paramLabel = "FIELD",
      description =
          "The message field that lists the texts of a document's chunks. These chunks replace all"
              + " stored chunks of the document.")
  private @Nullable String chunkTexts;

  @Option(
      names = "--chunk-objects",
      paramLabel = "FIELD",
      description =
          "Like --chunk-texts, but the field lists objects, each with the columns of a chunk.")
  private @Nullable String chunkObjects;

  @Option(
      names = "--dead-letter-topic",
      paramLabel = "TOPIC",
      description =
          "Existing topic for invalid messages. Default: stop at the first invalid message.")
  private @Nullable String deadLetterTopic;

  @Option(
      names = "--dry-run",
      paramLabel = "N",
      arity = "0..1",
      fallbackValue = "10",
      description =
          "Write nothing. Print how the next N messages of each partition would be stored, and"
              + " which options fit those messages. Default N: ${FALLBACK-VALUE}.")
  private @Nullable Integer dryRun;

  @Option(
      names = "--until-end",
      description = "Exit after reaching the end offsets that the topics had at startup.")
  private boolean untilEnd;

  @Option(
      names = "--batch-rows",
      paramLabel = "N",
      description = "Maximum messages per commit. Default: ${DEFAULT-VALUE}.")
  private int batchRows = BatchLimits.DEFAULT.rows();

  @Option(
      names = "--batch-bytes",
      paramLabel = "N",
      description =
          "Maximum bytes per commit; a larger record is invalid. Default: ${DEFAULT-VALUE}.")
  private int batchBytes = BatchLimits.DEFAULT.bytes();

  @Option(
      names = "--batch-interval",
      paramLabel = "DURATION",
      description = "Maximum wait before a commit. Default: ${DEFAULT-VALUE}.")
  private String batchInterval = BatchLimits.DEFAULT.interval().toString();

  @Option(
      names = "--retry-timeout",
      paramLabel = "DURATION",
      description = "How long to retry a commit. Default: ${DEFAULT-VALUE}.")
  private String retryTimeout = IngestOptions.DEFAULT_RETRY_TIMEOUT.toString();

  @Option(
      names = "--metrics-port",
      paramLabel = "PORT",
      description = "Port for Prometheus metrics; 0 for any free one. Default: none.")
  private @Nullable Integer metricsPort;

  @Option(
      names = "--metrics-host",
      paramLabel = "HOST",
      description = "Bind address for metrics. Default: ${DEFAULT-VALUE}.")
  private String metricsHost = "127.0.0.1";

  @Option(
      names = "--kafka-config",
      paramLabel = "FILE",
      description = "File of Kafka client properties, such as TLS and SASL.")
  private @Nullable Path kafkaConfig;

  @Option(
      names = "--kafka-property",
      paramLabel = "KEY=VALUE",
      description = "One Kafka client property; overrides the file.")
  private Map<String, String> kafkaProperties = new HashMap<>();

  List<String> topics() {
    return topics.stream().distinct().toList();
  }

  boolean hasCollection() {
    return !collection.isEmpty();
  }

  /** How many messages of each partition to show; empty if they are to be written. */
  OptionalInt dryRun() {
    if (dryRun != null && (dryRun < 1 || dryRun > MAX_SAMPLE)) {
      throw refused("--dry-run", dryRun, "1 to " + MAX_SAMPLE + " messages");
    }
    return dryRun == null ? OptionalInt.empty() : OptionalInt.of(dryRun);
  }

  boolean untilEnd() {
    return untilEnd;
  }

  IngestOptions ingestion() {
    ConnectionOptions node = ConnectionOptions.of(uri);
    return new IngestOptions(
        apiKey == null || apiKey.isBlank() ? node : node.withApiKey(apiKey),
        collection,
        group(),
        new BatchLimits(batchRows, batchBytes, Durations.parse("--batch-interval", batchInterval)),
        Durations.parse("--retry-timeout", retryTimeout),
        embedding(),
        ChunkList.parse(chunkTexts, chunkObjects),
        start == null ? StartPosition.DEFAULT : StartPosition.parse("--start", start));
  }

  private EmbedOptions embedding() {
    int threads = embedThreads == null ? Runtime.getRuntime().availableProcessors() : embedThreads;
    EmbedOptions options = EmbedOptions.parse("--embed", embed, embedModel, threads, formatOptions);
    return embedThreads == null ? options : options.withThreadsOption("--embed-threads");
  }

  private String group() {
    return group == null ? "vicinal-" + collection : group;
  }

  MessageFormat format() {
    return MessageFormat.of(formatOptions());
  }

  Map<String, String> formatOptions() {
    Map<String, String> options = new HashMap<>(formatOptions);
    if (format != null) {
      options.put(FORMAT, format);
    }
    return embedding().withPaths(options);
  }

  Optional<String> deadLetterTopic() {
    if (topics.contains(deadLetterTopic)) {
      throw refused("--dead-letter-topic", deadLetterTopic, "a topic that is not read");
    }
    return Optional.ofNullable(deadLetterTopic);
  }

  Optional<InetSocketAddress> metrics() {
    if (metricsPort != null && (metricsPort < 0 || metricsPort > MAX_PORT)) {
      throw refused("--metrics-port", metricsPort, "0 to " + MAX_PORT);
    }
    return Optional.ofNullable(metricsPort).map(port -> new InetSocketAddress(metricsHost, port));
  }

  KafkaSettings kafka() {
    Map<String, String> given = new HashMap<>();
    given.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, LOCAL_BROKER);
    if (kafkaConfig != null) {
      read(kafkaConfig).forEach((key, value) -> given.put(key.toString(), value.toString()));
    }
    given.putAll(kafkaProperties);
    if (bootstrapServers != null) {
      given.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, bootstrapServers);
    }
    return new KafkaSettings(given, group());
  }

  private static Properties read(Path file) {
    Properties properties = new Properties();
    try (Reader reader = Files.newBufferedReader(file)) {
      properties.load(reader);
      return properties;
    } catch (IOException | IllegalArgumentException e) {
      throw refused("--kafka-config", file, "a file of properties, but: " + e);
    }
  }

  private static VicinalException refused(String flag, @Nullable Object value, String expected) {
    return new VicinalException(
        ErrorCode.INVALID_CONFIGURATION,
        "%s is '%s'; expected %s".formatted(flag, value, expected));
  }
}
