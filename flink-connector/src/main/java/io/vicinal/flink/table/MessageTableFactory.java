package io.vicinal.flink.table;

import io.vicinal.api.VicinalException;
import io.vicinal.flink.InvalidRecordHandler;
import io.vicinal.flink.MutationConverter;
import io.vicinal.flink.VicinalSink;
import io.vicinal.flink.connection.ConnectorClassLoader;
import io.vicinal.flink.kafka.KafkaMessages;
import io.vicinal.formats.Message;
import io.vicinal.formats.MessageFormat;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.connector.sink.DynamicTableSink;
import org.apache.flink.table.connector.sink.SinkV2Provider;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.factories.DynamicTableSinkFactory;
import org.apache.flink.table.factories.FactoryUtil;

/**
 * Tables with {@code 'connector' = 'vicinal-messages'}, whose rows are unread Kafka messages: the
 * sink decodes them by a {@link MessageFormat}. Found by Flink.
 *
 * <p>It has no option for its parallelism, since a rebalance would reorder the changes of a key.
 */
public final class MessageTableFactory implements DynamicTableSinkFactory {
  private static final String FORMAT_PREFIX = "format.";
  private static final String PRODUCER_PREFIX = "properties.";

  /** The decoder's errors name its options without the prefix that each of its hosts adds. */
  private static final String PREFIX_HINT =
      "Options of the message format take the prefix '" + FORMAT_PREFIX + "' in this table";

  private static final ConfigOption<String> FORMAT =
      ConfigOptions.key("format")
          .stringType()
          .defaultValue("json")
          .withDescription("The message format. Its options have the prefix 'format.'.");

  private static final ConfigOption<String> DEAD_LETTER_TOPIC =
      ConfigOptions.key("sink.dead-letter.topic")
          .stringType()
          .noDefaultValue()
          .withDescription("Existing topic for dead letters.");

  private static final ConfigOption<String> BOOTSTRAP_SERVERS =
      ConfigOptions.key(PRODUCER_PREFIX + "bootstrap.servers")
          .stringType()
          .noDefaultValue()
          .withDescription(
              "Kafka brokers of the dead-letter topic. Other producer properties also take the"
                  + " prefix 'properties.'.");

  private static final DependentOptions<?> OF_DEAD_LETTERS =
      new DependentOptions<>(
          VicinalTableOptions.INVALID_RECORDS,
          VicinalTableOptions.InvalidRecords.DEAD_LETTER,
          List.of(DEAD_LETTER_TOPIC, BOOTSTRAP_SERVERS));

  /** Called by Flink's service loader. */
  public MessageTableFactory() {}

  @Override
  public String factoryIdentifier() {
    return "vicinal-messages";
  }

  @Override
  public Set<ConfigOption<?>> requiredOptions() {
    return VicinalTableOptions.set(VicinalTableOptions.REQUIRED);
  }

  @Override
  public Set<ConfigOption<?>> optionalOptions() {
    Set<ConfigOption<?>> options =
        new HashSet<>(
            VicinalTableOptions.ofTableSink(FORMAT, DEAD_LETTER_TOPIC, BOOTSTRAP_SERVERS));
    // The format has an option of its own for that.
    options.remove(VicinalTableOptions.UNAVAILABLE_VALUE);
    return options;
  }

  @Override
  public DynamicTableSink createDynamicTableSink(Context context) {
    return DeferredRefusal.sink(context, () -> sink(context));
  }

  private DynamicTableSink sink(Context context) {
    FactoryUtil.TableFactoryHelper helper = FactoryUtil.createTableFactoryHelper(this, context);
    try {
      helper.validateExcept(FORMAT_PREFIX, PRODUCER_PREFIX);
    } catch (ValidationException e) {
      throw new ValidationException(PREFIX_HINT + ". " + e.getMessage(), e);
    }
    ReadableConfig options = helper.getOptions();
    DependentOptions.OF_TRANSACTIONS.check(options);
    OF_DEAD_LETTERS.check(options);
    MessageRows.checkColumns(context.getCatalogTable().getResolvedSchema());
    Map<String, String> all = context.getCatalogTable().getOptions();
    Map<String, String> format = below(FORMAT_PREFIX, all);
    format.put(FORMAT.key(), options.get(FORMAT));
    try {
      MutationConverter<Message> messages = KafkaMessages.converter(MessageFormat.of(format));
      if (options.get(VicinalTableOptions.DELIVERY_GUARANTEE) == DeliveryGuarantee.EXACTLY_ONCE
          && !format.getOrDefault("write-mode", "upsert").equalsIgnoreCase("upsert")) {
        ConnectorClassLoader.call(
                () -> PlannedCollection.find(VicinalTableFactory.target(options, null)))
            .ifPresent(collection -> collection.requirePatchable(options, messages));
      }
      return new MessageSink(
          VicinalTableOptions.tableSinkBuilder(options, columnOptions(format))
              .setConverter(new MessageRows.Converter(messages))
              .setInvalidRecordHandler(new MessageRows.Handler(invalidMessages(options, all)))
              .build());
    } catch (VicinalException e) {
      throw new ValidationException(e.getMessage(), e);
    }
  }

  /** A job that renames or ignores other fields than before means the current columns. */
  private static String columnOptions(Map<String, String> format) {
    Map<String, String> naming = new TreeMap<>(format);
    naming.keySet().removeIf(key -> !key.startsWith("rename.") && !key.equals("ignore-fields"));
    return naming.toString();
  }

  private static InvalidRecordHandler<Message> invalidMessages(
      ReadableConfig options, Map<String, String> all) {
    return switch (options.get(VicinalTableOptions.INVALID_RECORDS)) {
      case FAIL -> new Stop();
      case SKIP -> InvalidRecordHandler.skip();
      case DEAD_LETTER -> {
        String topic = VicinalTableOptions.required(options, DEAD_LETTER_TOPIC, "dead-letter");
        String unused = VicinalTableOptions.required(options, BOOTSTRAP_SERVERS, "dead-letter");
        yield KafkaMessages.deadLetters(below(PRODUCER_PREFIX, all), topic);
      }
    };
  }

  private static Map<String, String> below(String prefix, Map<String, String> options) {
    Map<String, String> found = new HashMap<>();
    options.forEach((key, value) -> {
      if (key.startsWith(prefix)) {
        found.put(key.substring(prefix.length()), value);
      }
    });
    return found;
  }

  /** Stops the job, and says how this table spells the remedies that the error names. */
  private record Stop() implements InvalidRecordHandler<Message> {
    @Override
    public void handle(Message message, VicinalException error) {
      throw new VicinalException(
          error.code(),
          ("%s. %s. For dead letters, set '%s' to 'dead-letter', and name an existing topic by"
                  + " '%s' and '%s'")
              .formatted(
                  error.getMessage(),
                  PREFIX_HINT,
                  VicinalTableOptions.INVALID_RECORDS.key(),
                  DEAD_LETTER_TOPIC.key(),
                  BOOTSTRAP_SERVERS.key()),
          error);
    }
  }

  private record MessageSink(VicinalSink<RowData> sink) implements DynamicTableSink {
    @Override
    public ChangelogMode getChangelogMode(ChangelogMode requested) {
      return ChangelogMode.insertOnly();
    }

    @Override
    public SinkRuntimeProvider getSinkRuntimeProvider(DynamicTableSink.Context context) {
      return SinkV2Provider.of(sink);
    }

    @Override
    public DynamicTableSink copy() {
      return this;
    }

    @Override
    public String asSummaryString() {
      return "Kafka messages for Vicinal";
    }
  }
}
