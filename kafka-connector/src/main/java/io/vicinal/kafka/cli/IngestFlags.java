package io.vicinal.kafka.cli;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.formats.MessageFormat;
import io.vicinal.kafka.BatchLimits;
import io.vicinal.kafka.IngestOptions;
import io.vicinal.protocol.Durations;
import java.io.IOException;
import java.io.Reader;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.clients.CommonClientConfigs;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** What the command line says. */
final class IngestFlags {
  private static final String LOCAL_BROKER = "127.0.0.1:9092";
  private static final int MAX_PORT = 65_535;

  @Option(
      names = "--topic",
      paramLabel = "TOPIC",
      required = true,
      description = "What to read; may be given several times.")
  private List<String> topics = new ArrayList<>();

  @Option(
      names = "--collection",
      paramLabel = "NAME",
      required = true,
      description = "What to write; it has to exist.")
  private String collection = "";

  @Option(
      names = "--bootstrap-server",
      paramLabel = "HOST:PORT",
      description = "Brokers of Kafka, with commas between. Default: " + LOCAL_BROKER + ".")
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
          "The key to show to the node, if it asks for one. Default: that in the environment"
              + " variable VICINAL_API_KEY, which other users of the machine do not see.")
  private @Nullable String apiKey;

  @Option(
      names = "--group",
      paramLabel = "GROUP",
      description =
          "The consumer group, under whose name the collection keeps the offsets. Default:"
              + " vicinal- and the collection's name.")
  private @Nullable String group;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description =
          "json (the default), avro, avro-confluent, debezium-json or debezium-avro-confluent.")
  private @Nullable String format;

  @Option(
      names = "--format-option",
      paramLabel = "KEY=VALUE",
      description = "An option of the format, as in id-field=isbn.")
  private Map<String, String> formatOptions = new HashMap<>();

  @Option(
      names = "--dead-letter-topic",
      paramLabel = "TOPIC",
      description = "Where bad messages go; it has to exist. Default: the first stops the command.")
  private @Nullable String deadLetterTopic;

  @Option(
      names = "--until-end",
      description = "End when the collection has all that the topics had at the start.")
  private boolean untilEnd;

  @Option(
      names = "--batch-rows",
      paramLabel = "N",
      description = "Commit a partition at so many messages. Default: ${DEFAULT-VALUE}.")
  private int batchRows = BatchLimits.DEFAULT.rows();

  @Option(
      names = "--batch-bytes",
      paramLabel = "N",
      description =
          "Or at so many bytes; a larger record is a bad message. Default: ${DEFAULT-VALUE}.")
  private int batchBytes = BatchLimits.DEFAULT.bytes();

  @Option(
      names = "--batch-interval",
      paramLabel = "DURATION",
      description = "Or when a message has waited so long. Default: ${DEFAULT-VALUE}.")
  private String batchInterval = BatchLimits.DEFAULT.interval().toString();

  @Option(
      names = "--retry-timeout",
      paramLabel = "DURATION",
      description = "For how long to try a commit again. Default: ${DEFAULT-VALUE}.")
  private String retryTimeout = IngestOptions.DEFAULT_RETRY_TIMEOUT.toString();

  @Option(
      names = "--metrics-port",
      paramLabel = "PORT",
      description = "Serve /metrics for Prometheus there; 0 for any. Default: nowhere.")
  private @Nullable Integer metricsPort;

  @Option(
      names = "--metrics-host",
      paramLabel = "HOST",
      description = "The address to serve them on. Default: ${DEFAULT-VALUE}.")
  private String metricsHost = "127.0.0.1";

  @Option(
      names = "--kafka-config",
      paramLabel = "FILE",
      description = "Properties of Kafka's clients, as those of TLS and SASL.")
  private @Nullable Path kafkaConfig;

  @Option(
      names = "--kafka-property",
      paramLabel = "KEY=VALUE",
      description = "One such property; it goes before the file's.")
  private Map<String, String> kafkaProperties = new HashMap<>();

  List<String> topics() {
    return topics.stream().distinct().toList();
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
        Durations.parse("--retry-timeout", retryTimeout));
  }

  private String group() {
    return group == null ? "vicinal-" + collection : group;
  }

  MessageFormat format() {
    Map<String, String> options = new HashMap<>(formatOptions);
    if (format != null) {
      options.put("format", format);
    }
    return MessageFormat.of(options);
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
