package io.vicinal.flink.table;

import io.vicinal.api.PrimaryKey;
import io.vicinal.api.internal.model.VectorModels;
import io.vicinal.flink.OnReplacedCollection;
import io.vicinal.flink.VicinalSink;
import io.vicinal.flink.VicinalSinkBuilder;
import io.vicinal.flink.batch.Batching;
import io.vicinal.flink.columns.WriteMode;
import io.vicinal.flink.connection.Patience;
import io.vicinal.flink.documents.DocumentOptions;
import io.vicinal.flink.transaction.TransactionOptions;
import io.vicinal.formats.mapping.UnavailableValue;
import java.net.URI;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;
import org.apache.flink.configuration.MemorySize;
import org.apache.flink.configuration.ReadableConfig;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.factories.FactoryUtil;

/** The options of tables with {@code 'connector' = 'vicinal'}. */
public final class VicinalTableOptions {
  /** The node. */
  public static final ConfigOption<String> URI =
      ConfigOptions.key("uri")
          .stringType()
          .noDefaultValue()
          .withDescription(
              "Address of the node, grpc://host:port, or of several, grpc://a:port,b:port.");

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
          .withDescription("API key to send with every request.");

  /** The columns of the key, where a statement cannot declare them. */
  static final ConfigOption<String> PRIMARY_KEY =
      ConfigOptions.key(PrimaryKey.PROPERTY)
          .stringType()
          .noDefaultValue()
          .withDescription(
              "Comma-separated key columns, for a table that declares no PRIMARY KEY.");

  /** The column that decides which of two rows of a key is the newer. */
  static final ConfigOption<String> VERSION_FIELD =
      ConfigOptions.key("version-field")
          .stringType()
          .noDefaultValue()
          .withDescription(
              "Version column of a new collection. Among the writes to a key, the write with the"
                  + " highest version wins.");

  /** Rows of a batch. */
  public static final ConfigOption<Integer> MAX_ROWS =
      ConfigOptions.key("sink.buffer-flush.max-rows")
          .intType()
          .defaultValue(Batching.DEFAULT.rows())
          .withDescription("Maximum rows per batch.");

  /** Bytes of a batch. */
  public static final ConfigOption<MemorySize> MAX_BYTES =
      ConfigOptions.key("sink.buffer-flush.max-bytes")
          .memoryType()
          .defaultValue(new MemorySize(Batching.DEFAULT.bytes()))
          .withDescription("Maximum size of a batch.");

  /** Age of a batch. */
  public static final ConfigOption<Duration> INTERVAL =
      ConfigOptions.key("sink.buffer-flush.interval")
          .durationType()
          .defaultValue(Batching.DEFAULT.interval())
          .withDescription("Maximum time that a row is buffered.");

  /** Batches without acknowledgement. */
  public static final ConfigOption<Integer> MAX_IN_FLIGHT =
      ConfigOptions.key("sink.max-in-flight")
          .intType()
          .defaultValue(Batching.DEFAULT.maxInFlight())
          .withDescription(
              "Maximum number of unacknowledged batches per subtask. At this limit, the sink"
                  + " applies back pressure.");

  /** How long to try again. */
  public static final ConfigOption<Duration> RETRY_TIMEOUT =
      ConfigOptions.key("sink.retry-timeout")
          .durationType()
          .defaultValue(Patience.DEFAULT.retryTimeout())
          .withDescription(
              "How long the sink retries without receiving an acknowledgement before the job"
                  + " fails.");

  /** How long a node may be silent. */
  public static final ConfigOption<Duration> REQUEST_TIMEOUT =
      ConfigOptions.key("sink.request-timeout")
          .durationType()
          .defaultValue(Patience.DEFAULT.requestTimeout())
          .withDescription("How long to wait for an acknowledgement before reconnecting.");

  /** What becomes of rows that cannot be written. */
  public static final ConfigOption<InvalidRecords> INVALID_RECORDS =
      ConfigOptions.key("sink.invalid-records")
          .enumType(InvalidRecords.class)
          .defaultValue(InvalidRecords.FAIL)
          .withDescription("What to do with invalid rows: fail, skip or dead-letter.");

  /** What a sink does when its collection is replaced. */
  public static final ConfigOption<OnReplacedCollection> ON_REPLACED_COLLECTION =
      ConfigOptions.key("sink.on-replaced-collection")
          .enumType(OnReplacedCollection.class)
          .defaultValue(OnReplacedCollection.WARN)
          .withDescription("What to do when the collection is replaced: warn or fail.");

  /** Whether to create the collection. */
  public static final ConfigOption<Boolean> CREATE_COLLECTION =
      ConfigOptions.key("sink.create-collection")
          .booleanType()
          .defaultValue(false)
          .withDescription(
              "Create the collection if it does not exist. Needs 'vector.<column>.dimension' for"
                  + " each vector field.");

  /** What a failure does to the records since the last checkpoint. */
  public static final ConfigOption<DeliveryGuarantee> DELIVERY_GUARANTEE =
      ConfigOptions.key("sink.delivery-guarantee")
          .enumType(DeliveryGuarantee.class)
          .defaultValue(DeliveryGuarantee.AT_LEAST_ONCE)
          .withDescription(
              "Either at-least-once or exactly-once. With exactly-once, the rows of a checkpoint"
                  + " become visible when the checkpoint completes.");

  /** The name of an exactly-once sink. */
  public static final ConfigOption<String> TRANSACTIONAL_ID =
      ConfigOptions.key("sink.transactional-id")
          .stringType()
          .noDefaultValue()
          .withDescription(
              "Identifies an exactly-once sink. Each sink that writes to a collection needs a"
                  + " different id.");

  /** How long staged rows are kept. */
  public static final ConfigOption<Duration> TRANSACTION_TIMEOUT =
      ConfigOptions.key("sink.transaction.timeout")
          .durationType()
          .defaultValue(TransactionOptions.DEFAULT_TIMEOUT)
          .withDescription(
              "How long the node keeps staged rows that are not yet committed, at most 7 days.");

  /** Bytes of a transaction. */
  public static final ConfigOption<MemorySize> TRANSACTION_BYTES =
      ConfigOptions.key("sink.transaction.max-bytes")
          .memoryType()
          .defaultValue(new MemorySize(TransactionOptions.DEFAULT_MAX_BYTES))
          .withDescription(
              "Maximum size of a transaction, at most 256 mb. A larger checkpoint is split into"
                  + " several transactions.");

  /** What a row does to its record. */
  public static final ConfigOption<WriteMode> WRITE_MODE =
      ConfigOptions.key("sink.write-mode")
          .enumType(WriteMode.class)
          .defaultValue(WriteMode.UPSERT)
          .withDescription(
              "One of upsert, patch and merge. With upsert, a row replaces the whole record. With"
                  + " patch, a row updates only the written columns of an existing record. A merge"
                  + " is a patch that also inserts the record if it is missing.");

  /** Off unless asked for: a join retracts a row and inserts it again with the same version. */
  public static final ConfigOption<Boolean> VERSIONED_DELETES =
      ConfigOptions.key("sink.versioned-deletes")
          .booleanType()
          .defaultValue(false)
          .withDescription(
              "Whether a delete carries the version of its row. The deleted record can then be"
                  + " written again only with a higher version.");

  /** Off unless asked for: the tombstone of a -U would hide a +U of the same version. */
  public static final ConfigOption<Boolean> VERSIONED_UPDATES =
      ConfigOptions.key("sink.versioned-updates")
          .booleanType()
          .defaultValue(false)
          .withDescription(
              "Set to true if every update raises the version. When an update takes a row out of"
                  + " the query's filter, the resulting delete then also carries a version."
                  + " Requires sink.versioned-deletes.");

  /** Off unless asked for: it adds an operator, which drops the deletes of keys it has not seen. */
  public static final ConfigOption<Boolean> WHOLE_DELETES =
      ConfigOptions.key("sink.whole-deletes")
          .booleanType()
          .defaultValue(false)
          .withDescription(
              "Whether Flink keeps every row in state, so that it can fill in the other columns of"
                  + " a delete that has only a key.");

  /** The model of a sink of documents. */
  public static final ConfigOption<String> EMBEDDING_MODEL =
      ConfigOptions.key("sink.embedding-model")
          .stringType()
          .defaultValue(DocumentOptions.BUILT_IN_MODEL)
          .withDescription(
              "Folder with the files of an embedding model, or with the settings of an embedding"
                  + " endpoint. The sink uses it to embed document chunks and source columns.");

  /** See {@link VicinalSinkBuilder#setVectorModels}. */
  public static final ConfigOption<String> VECTOR_MODELS =
      ConfigOptions.key("sink.vector-models")
          .stringType()
          .noDefaultValue()
          .withDescription(
              "Pairs FIELD=MODEL, separated by commas, that name the models of the vectors"
                  + " in the rows.");

  /** See {@link VicinalSinkBuilder#setUnavailableValue}. */
  public static final ConfigOption<String> UNAVAILABLE_VALUE =
      ConfigOptions.key("sink.unavailable-value")
          .stringType()
          .defaultValue(UnavailableValue.DEFAULT)
          .withDescription(
              "Debezium's placeholder for an unchanged value. A row is invalid if one of its"
                  + " values is the placeholder, or if the text of its document begins or ends"
                  + " with the placeholder.");

  /** The column of a table whose rows are documents that are cut already. */
  public static final ConfigOption<String> CHUNKS_COLUMN =
      ConfigOptions.key("sink.chunks-column")
          .stringType()
          .noDefaultValue()
          .withDescription(
              "Array column that holds the chunks of the row's document. These chunks replace all"
                  + " stored chunks of the document.");

  /** Where rows go that cannot be written. */
  public static final ConfigOption<String> DEAD_LETTER_PATH =
      ConfigOptions.key("sink.dead-letter.path")
          .stringType()
          .noDefaultValue()
          .withDescription("Folder for dead letters, in JSON Lines.");

  /** See {@link VicinalSinkBuilder#setSchemaTag}. */
  public static final ConfigOption<String> SCHEMA_TAG =
      ConfigOptions.key("sink.schema-tag")
          .stringType()
          .noDefaultValue()
          .withDescription(
              "Any text. Change the tag to make a restored sink choose its schema as a new job"
                  + " does, instead of keeping its checkpointed schema.");

  /** Subtasks of the sink. */
  public static final ConfigOption<Integer> PARALLELISM = FactoryUtil.SINK_PARALLELISM;

  static final List<ConfigOption<?>> REQUIRED = List.of(URI, COLLECTION);

  /**
   * Those that every sink may be given: how it connects, batches, embeds and treats invalid
   * records.
   */
  public static final List<ConfigOption<?>> OF_EVERY_SINK =
      List.of(
          API_KEY,
          MAX_ROWS,
          MAX_BYTES,
          INTERVAL,
          MAX_IN_FLIGHT,
          RETRY_TIMEOUT,
          REQUEST_TIMEOUT,
          INVALID_RECORDS,
          ON_REPLACED_COLLECTION,
          EMBEDDING_MODEL,
          VECTOR_MODELS,
          UNAVAILABLE_VALUE);

  static final Set<ConfigOption<?>> OPTIONAL =
      ofTableSink(
          PRIMARY_KEY,
          VERSION_FIELD,
          CREATE_COLLECTION,
          WRITE_MODE,
          CHUNKS_COLUMN,
          VERSIONED_DELETES,
          VERSIONED_UPDATES,
          WHOLE_DELETES,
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
            .setOnReplacedCollection(options.get(ON_REPLACED_COLLECTION))
            .setEmbeddingModel(options.get(EMBEDDING_MODEL))
            .setVectorModels(
                options
                    .getOptional(VECTOR_MODELS)
                    .map(pairs -> VectorModels.parse(VECTOR_MODELS.key(), pairs))
                    .orElse(Map.of()))
            .setUnavailableValue(options.get(UNAVAILABLE_VALUE))
            .setBatchRows(options.get(MAX_ROWS))
            .setBatchBytes(options.get(MAX_BYTES).getBytes())
            .setFlushInterval(options.get(INTERVAL))
            .setMaxInFlight(options.get(MAX_IN_FLIGHT))
            .setRetryTimeout(options.get(RETRY_TIMEOUT))
            .setRequestTimeout(options.get(REQUEST_TIMEOUT));
    options.getOptional(API_KEY).ifPresent(builder::setApiKey);
    return builder;
  }

  /**
   * As {@link #sinkBuilder}, with the collection and the delivery guarantee of a table.
   *
   * @param columns describes what the statement writes
   */
  static VicinalSinkBuilder<RowData> tableSinkBuilder(ReadableConfig options, String columns) {
    VicinalSinkBuilder<RowData> builder =
        VicinalTableOptions.<RowData>sinkBuilder(options)
            .setCollection(options.get(COLLECTION))
            .setSchemaTag(columns + options.getOptional(SCHEMA_TAG).orElse(""))
            .setDeliveryGuarantee(options.get(DELIVERY_GUARANTEE))
            .setTransactionTimeout(options.get(TRANSACTION_TIMEOUT))
            .setTransactionBytes(options.get(TRANSACTION_BYTES).getBytes());
    if (options.get(DELIVERY_GUARANTEE) == DeliveryGuarantee.EXACTLY_ONCE) {
      builder.setTransactionalId(required(options, TRANSACTIONAL_ID, "exactly-once"));
    }
    return builder;
  }

  /** The value of an option that the value of another one calls for. */
  static String required(ReadableConfig options, ConfigOption<String> option, String by) {
    return options
        .getOptional(option)
        .orElseThrow(() ->
            new ValidationException(
                "'%s' without '%s'; expected that option, too".formatted(by, option.key())));
  }

  static Set<ConfigOption<?>> set(List<ConfigOption<?>> options) {
    return Set.copyOf(options);
  }

  /**
   * The options that a table's sink may be given: those of every sink, of transactions, its own.
   */
  static Set<ConfigOption<?>> ofTableSink(ConfigOption<?>... own) {
    Set<ConfigOption<?>> all = new HashSet<>(OF_EVERY_SINK);
    all.addAll(
        List.of(DELIVERY_GUARANTEE, TRANSACTIONAL_ID, TRANSACTION_TIMEOUT, TRANSACTION_BYTES));
    all.add(SCHEMA_TAG);
    all.addAll(List.of(own));
    return Set.copyOf(all);
  }
}
