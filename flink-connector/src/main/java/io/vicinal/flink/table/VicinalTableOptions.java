package io.vicinal.flink.table;

import io.vicinal.flink.VicinalSink;
import io.vicinal.flink.VicinalSinkBuilder;
import io.vicinal.flink.batch.Batching;
import io.vicinal.flink.columns.WriteMode;
import io.vicinal.flink.connection.Patience;
import io.vicinal.flink.transaction.TransactionOptions;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.configuration.MemorySize;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.table.factories.FactoryUtil;

/** The options of tables with {@code 'connector' = 'vicinal'}. */
public final class VicinalTableOptions {
  /** The node. */
  public static final ConfigOption<String> URI =
      ConfigOptions.key("uri")
          .stringType()
          .noDefaultValue()
          .withDescription("Address of the node, grpc://host:port.");

  /** The collection. */
  public static final ConfigOption<String> COLLECTION =
      ConfigOptions.key("collection")
          .stringType()
          .noDefaultValue()
          .withDescription("Name of the collection.");

  /** The key. */
  public static final ConfigOption<String> API_KEY =
      ConfigOptions.key("api-key")
          .stringType()
          .noDefaultValue()
          .withDescription("Sent with every request; none unless set.");

  /** Rows of a batch. */
  public static final ConfigOption<Integer> MAX_ROWS =
      ConfigOptions.key("sink.buffer-flush.max-rows")
          .intType()
          .defaultValue(Batching.DEFAULT.rows())
          .withDescription("A batch is sent when it has so many rows.");

  /** Bytes of a batch. */
  public static final ConfigOption<MemorySize> MAX_BYTES =
      ConfigOptions.key("sink.buffer-flush.max-bytes")
          .memoryType()
          .defaultValue(new MemorySize(Batching.DEFAULT.bytes()))
          .withDescription("A batch is sent when it has so many bytes.");

  /** Age of a batch. */
  public static final ConfigOption<Duration> INTERVAL =
      ConfigOptions.key("sink.buffer-flush.interval")
          .durationType()
          .defaultValue(Batching.DEFAULT.interval())
          .withDescription("A batch is sent when its first row is so old.");

  /** Batches without acknowledgement. */
  public static final ConfigOption<Integer> MAX_IN_FLIGHT =
      ConfigOptions.key("sink.max-in-flight")
          .intType()
          .defaultValue(Batching.DEFAULT.maxInFlight())
          .withDescription("Batches of a subtask without acknowledgement before the stream waits.");

  /** How long to try again. */
  public static final ConfigOption<Duration> RETRY_TIMEOUT =
      ConfigOptions.key("sink.retry-timeout")
          .durationType()
          .defaultValue(Patience.DEFAULT.retryTimeout())
          .withDescription(
              "How long to try again while the node acknowledges nothing, before the job fails.");

  /** How long a node may be silent. */
  public static final ConfigOption<Duration> REQUEST_TIMEOUT =
      ConfigOptions.key("sink.request-timeout")
          .durationType()
          .defaultValue(Patience.DEFAULT.requestTimeout())
          .withDescription(
              "After how much silence of a node that has batches to acknowledge the connection"
                  + " counts as broken.");

  /** What becomes of rows that cannot be written. */
  public static final ConfigOption<InvalidRecords> INVALID_RECORDS =
      ConfigOptions.key("sink.invalid-records")
          .enumType(InvalidRecords.class)
          .defaultValue(InvalidRecords.FAIL)
          .withDescription(
              "What becomes of rows that can never be written: fail, skip or dead-letter.");

  /** Whether to create the collection. */
  public static final ConfigOption<Boolean> CREATE_COLLECTION =
      ConfigOptions.key("sink.create-collection")
          .booleanType()
          .defaultValue(false)
          .withDescription(
              "Create the collection when the job starts and there is none of that name. Needs"
                  + " 'vector.<column>.dimension' for each vector field.");

  /** What a failure does to the records since the last checkpoint. */
  public static final ConfigOption<DeliveryGuarantee> DELIVERY_GUARANTEE =
      ConfigOptions.key("sink.delivery-guarantee")
          .enumType(DeliveryGuarantee.class)
          .defaultValue(DeliveryGuarantee.AT_LEAST_ONCE)
          .withDescription("With exactly-once, the rows of a checkpoint appear when it completes.");

  /** The name of an exactly-once sink. */
  public static final ConfigOption<String> TRANSACTIONAL_ID =
      ConfigOptions.key("sink.transactional-id")
          .stringType()
          .noDefaultValue()
          .withDescription("Names an exactly-once sink among those of its collection.");

  /** How long staged rows are kept. */
  public static final ConfigOption<Duration> TRANSACTION_TIMEOUT =
      ConfigOptions.key("sink.transaction.timeout")
          .durationType()
          .defaultValue(TransactionOptions.DEFAULT_TIMEOUT)
          .withDescription("How long the node keeps rows for their commit; at most 7 days.");

  /** Bytes of a transaction. */
  public static final ConfigOption<MemorySize> TRANSACTION_BYTES =
      ConfigOptions.key("sink.transaction.max-bytes")
          .memoryType()
          .defaultValue(new MemorySize(TransactionOptions.DEFAULT_MAX_BYTES))
          .withDescription("A larger checkpoint becomes several transactions; at most 256 mb.");

  /** What a row does to its record. */
  public static final ConfigOption<WriteMode> WRITE_MODE =
      ConfigOptions.key("sink.write-mode")
          .enumType(WriteMode.class)
          .defaultValue(WriteMode.UPSERT)
          .withDescription(
              "With patch, a row changes only its columns, and only in a record that exists.");

  /** Where rows go that cannot be written. */
  public static final ConfigOption<String> DEAD_LETTER_PATH =
      ConfigOptions.key("sink.dead-letter.path")
          .stringType()
          .noDefaultValue()
          .withDescription("The folder of dead letters, which are lines of JSON.");

  /** Subtasks of the sink. */
  public static final ConfigOption<Integer> PARALLELISM = FactoryUtil.SINK_PARALLELISM;

  static final List<ConfigOption<?>> REQUIRED = List.of(URI, COLLECTION);

  static final List<ConfigOption<?>> OPTIONAL =
      List.of(
          API_KEY,
          MAX_ROWS,
          MAX_BYTES,
          INTERVAL,
          MAX_IN_FLIGHT,
          RETRY_TIMEOUT,
          REQUEST_TIMEOUT,
          INVALID_RECORDS,
          CREATE_COLLECTION,
          DELIVERY_GUARANTEE,
          TRANSACTIONAL_ID,
          TRANSACTION_TIMEOUT,
          TRANSACTION_BYTES,
          WRITE_MODE,
          DEAD_LETTER_PATH,
          PARALLELISM);

  private VicinalTableOptions() {}

  /** What becomes of rows that can never be written. */
  public enum InvalidRecords {
    /** The job fails. */
    FAIL,
    /** The row is left out and counted. */
    SKIP,
    /** The row is also written to a file. */
    DEAD_LETTER;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** A builder with what the options say about the node, batches and timeouts. */
  public static <T> VicinalSinkBuilder<T> sinkBuilder(ReadableConfig options) {
    VicinalSinkBuilder<T> builder =
        VicinalSink.<T>builder()
            .setUri(options.get(URI))
            .setBatchRows(options.get(MAX_ROWS))
            .setBatchBytes(options.get(MAX_BYTES).getBytes())
            .setFlushInterval(options.get(INTERVAL))
            .setMaxInFlight(options.get(MAX_IN_FLIGHT))
            .setRetryTimeout(options.get(RETRY_TIMEOUT))
            .setRequestTimeout(options.get(REQUEST_TIMEOUT));
    options.getOptional(API_KEY).ifPresent(builder::setApiKey);
    return builder;
  }

  static Set<ConfigOption<?>> set(List<ConfigOption<?>> options) {
    return Set.copyOf(options);
  }
}
