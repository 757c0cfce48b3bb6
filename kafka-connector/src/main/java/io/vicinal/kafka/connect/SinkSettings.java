package io.vicinal.kafka.connect;

import static org.apache.kafka.common.config.ConfigDef.NO_DEFAULT_VALUE;

import io.vicinal.api.VicinalException;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.formats.MessageFormat;
import io.vicinal.kafka.options.BatchLimits;
import io.vicinal.kafka.options.IngestOptions;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigDef.ValidString;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * What the properties of a connector say.
 *
 * @param kafka the properties of a client of the brokers that the worker reads from
 * @param deadLetterTopic the worker's for this connector; empty if there is none
 * @param skipsUnlogged whether the worker may keep a record from the task without logging it
 */
record SinkSettings(
    IngestOptions ingestion,
    MessageFormat format,
    Map<String, Object> kafka,
    String deadLetterTopic,
    boolean skipsUnlogged) {
  private static final String PREFIX = "vicinal.";
  private static final String URI = PREFIX + "uri";
  private static final String COLLECTION = PREFIX + "collection";
  private static final String API_KEY = PREFIX + "api.key";
  private static final String KAFKA = PREFIX + "kafka.";
  private static final String BOOTSTRAP_SERVERS = KAFKA + "bootstrap.servers";
  private static final String FORMAT = PREFIX + "format";
  private static final String BATCH_ROWS = PREFIX + "batch.rows";
  private static final String BATCH_BYTES = PREFIX + "batch.bytes";
  private static final String BATCH_INTERVAL = PREFIX + "batch.interval.ms";
  private static final String RETRY_TIMEOUT = PREFIX + "retry.timeout.ms";

  // The worker's own.
  private static final String NAME = "name";
  private static final String GROUP = "consumer.override.group.id";
  private static final String ISOLATION_LEVEL = "consumer.override.isolation.level";
  private static final String DEAD_LETTER_TOPIC = "errors.deadletterqueue.topic.name";

  /** The options of a format that a worker must not show. */
  private static final Pattern SECRET = Pattern.compile(".*(password|secret|token)");

  private static final int FETCH_WAIT_MILLIS = 50;

  /** A consumer without a group, with which a task reads what its worker does not hand over. */
  Consumer<byte[], byte[]> openConsumer() {
    Map<String, Object> properties = new HashMap<>(kafka);
    properties.remove(ConsumerConfig.GROUP_ID_CONFIG);
    properties.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_committed");
    properties.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
    properties.put(ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG, false);
    properties.put(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, FETCH_WAIT_MILLIS);
    return new KafkaConsumer<>(
        properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  static ConfigDef definition() {
    ConfigDef definition = ownProperties();
    MessageFormat.optionNames().stream()
        .filter(option -> !option.equals("format"))
        .forEach(option -> defineFormatOption(definition, option));
    return definition;
  }

  private static void defineFormatOption(ConfigDef definition, String option) {
    List<String> choices = MessageFormat.choices(option);
    definition.define(
        FORMAT + "." + option,
        SECRET.matcher(option).matches() ? ConfigDef.Type.PASSWORD : ConfigDef.Type.STRING,
        null,
        Importance.MEDIUM,
        "The format option " + option + (choices.isEmpty() ? "." : ": one of " + choices + "."));
  }

  private static ConfigDef ownProperties() {
    return limits(
        EmbedSettings.definition()
            .define(URI, ConfigDef.Type.STRING, Importance.HIGH, "The node's Flight address.")
            .define(
                COLLECTION,
                ConfigDef.Type.STRING,
                Importance.HIGH,
                "The existing collection to write to. Use ${topic} or ${table} in the name to write"
                    + " each topic to its own collection.")
            .define(
                OffsetSettings.START,
                ConfigDef.Type.STRING,
                null,
                Importance.MEDIUM,
                "Where a new connector starts: earliest, latest, a time, or"
                    + " TOPIC:PARTITION:OFFSET,... Default: "
                    + OffsetSettings.AUTO_OFFSET_RESET
                    + ", or earliest.")
            .define(API_KEY, ConfigDef.Type.PASSWORD, null, Importance.HIGH, "API key.")
            .define(
                BOOTSTRAP_SERVERS,
                ConfigDef.Type.STRING,
                Importance.HIGH,
                "The Kafka brokers that the worker reads from. The connector uses its own client to"
                    + " check whether a topic has lost messages. Other properties of this client"
                    + " also take the prefix 'vicinal.kafka.'.")
            .define(
                ISOLATION_LEVEL,
                ConfigDef.Type.STRING,
                NO_DEFAULT_VALUE,
                ValidString.in("read_committed"),
                Importance.HIGH,
                "Must be read_committed. Otherwise the worker would pass the messages of aborted"
                    + " transactions to the connector.")
            .define(
                FORMAT,
                ConfigDef.Type.STRING,
                "json",
                Importance.HIGH,
                "The message format. Its options have the prefix 'vicinal.format.'."));
  }

  private static ConfigDef limits(ConfigDef definition) {
    return definition
        .define(
            BATCH_ROWS,
            ConfigDef.Type.INT,
            BatchLimits.DEFAULT.rows(),
            Range.between(1, BatchLimits.MAX_ROWS),
            Importance.LOW,
            "Maximum number of messages per commit of a partition.")
        .define(
            BATCH_BYTES,
            ConfigDef.Type.INT,
            BatchLimits.DEFAULT.bytes(),
            Range.between(1, BatchLimits.MAX_BYTES),
            Importance.LOW,
            "Maximum number of bytes per commit of a partition. A larger record is invalid.")
        .define(
            BATCH_INTERVAL,
            ConfigDef.Type.LONG,
            BatchLimits.DEFAULT.interval().toMillis(),
            Range.atLeast(0),
            Importance.LOW,
            "Maximum time in milliseconds that a message waits before its partition is committed.")
        .define(
            RETRY_TIMEOUT,
            ConfigDef.Type.LONG,
            IngestOptions.DEFAULT_RETRY_TIMEOUT.toMillis(),
            Range.atLeast(0),
            Importance.LOW,
            "How long to retry a commit before the task fails.");
  }

  /**
   * Reads properties.
   *
   * @throws ConfigException for one that is missing, unknown, or has a value that it cannot have
   */
  static SinkSettings of(Map<String, String> properties) {
    ConfigDef definition = definition();
    properties.keySet().forEach(name -> requireKnown(name, definition));
    AbstractConfig config = new AbstractConfig(definition, properties, false);
    try {
      return new SinkSettings(
          ingestion(config, properties),
          format(config),
          config.originalsWithPrefix(KAFKA),
          Objects.requireNonNullElse(properties.get(DEAD_LETTER_TOPIC), "").trim(),
          ConverterRisks.skipsUnlogged(properties));
    } catch (VicinalException e) {
      throw new ConfigException(e.getMessage());
    }
  }

  private static void requireKnown(String name, ConfigDef definition) {
    boolean open = name.startsWith(KAFKA) || name.startsWith(FORMAT + ".");
    if (name.startsWith(PREFIX) && !open && !definition.names().contains(name)) {
      throw new ConfigException(
          "property " + name + " is unknown; expected one of " + definition.names());
    }
  }

  /** As the worker names it. */
  private static String group(Map<String, String> properties) {
    return properties.getOrDefault(GROUP, "connect-" + properties.get(NAME));
  }

  private static IngestOptions ingestion(AbstractConfig config, Map<String, String> properties) {
    ConnectionOptions node = ConnectionOptions.of(config.getString(URI));
    Password key = config.getPassword(API_KEY);
    return new IngestOptions(
        key == null || key.value().isBlank() ? node : node.withApiKey(key.value()),
        config.getString(COLLECTION),
        group(properties),
        new BatchLimits(
            config.getInt(BATCH_ROWS),
            config.getInt(BATCH_BYTES),
            Duration.ofMillis(config.getLong(BATCH_INTERVAL))),
        Duration.ofMillis(config.getLong(RETRY_TIMEOUT)),
        EmbedSettings.of(config, formatOptions(config)),
        EmbedSettings.chunks(config),
        OffsetSettings.start(properties, Clock.systemUTC()));
  }

  private static MessageFormat format(AbstractConfig config) {
    Map<String, String> options = formatOptions(config);
    return MessageFormat.of(EmbedSettings.of(config, options).withPaths(options));
  }

  private static Map<String, String> formatOptions(AbstractConfig config) {
    Map<String, String> options = new HashMap<>();
    config
        .originalsWithPrefix(FORMAT + ".")
        .forEach(
            (name, value) -> options.compute(name, (same, none) -> Objects.toString(value, null)));
    options.put("format", config.getString(FORMAT));
    return options;
  }
}
