package io.vicinal.flink;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.flink.batch.Batching;
import io.vicinal.flink.connection.Patience;
import io.vicinal.flink.connection.Target;
import io.vicinal.flink.documents.DocumentOptions;
import io.vicinal.flink.transaction.TransactionOptions;
import io.vicinal.formats.mapping.UnavailableValue;
import io.vicinal.protocol.collection.SchemaKey;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link VicinalSink}. The address, the collection and the converter are needed; the rest
 * has defaults.
 *
 * @param <IN> the elements of the stream
 */
public final class VicinalSinkBuilder<IN> {
  private @Nullable String uri;
  private @Nullable String apiKey;
  private @Nullable String collection;
  private @Nullable MutationConverter<IN> converter;
  private InvalidRecordHandler<IN> invalidRecords = InvalidRecordHandler.fail();
  private Map<String, String> vectorModels = Map.of();
  private String model = DocumentOptions.BUILT_IN_MODEL;
  private String unavailableValue = UnavailableValue.DEFAULT;
  private int batchRows = Batching.DEFAULT.rows();
  private long batchBytes = Batching.DEFAULT.bytes();
  private Duration flushInterval = Batching.DEFAULT.interval();
  private int maxInFlight = Batching.DEFAULT.maxInFlight();
  private Duration retryTimeout = Patience.DEFAULT.retryTimeout();
  private Duration requestTimeout = Patience.DEFAULT.requestTimeout();
  private @Nullable CollectionSchema absentSchema;
  private OnReplacedCollection onReplaced = OnReplacedCollection.WARN;
  private String schemaTag = "";
  private @Nullable String schemaKey;
  private DeliveryGuarantee guarantee = DeliveryGuarantee.AT_LEAST_ONCE;
  private @Nullable String transactionalId;
  private Duration transactionTimeout = TransactionOptions.DEFAULT_TIMEOUT;
  private long transactionBytes = TransactionOptions.DEFAULT_MAX_BYTES;

  VicinalSinkBuilder() {}

  /** The node's address, {@code grpc://host:port}. */
  public VicinalSinkBuilder<IN> setUri(String value) {
    uri = value;
    return this;
  }

  /** A key that is sent with every request; none unless set. */
  public VicinalSinkBuilder<IN> setApiKey(String value) {
    apiKey = value;
    return this;
  }

  /** The name of the collection, which exists unless {@link #setCreateCollection} is called. */
  public VicinalSinkBuilder<IN> setCollection(String value) {
    collection = value;
    return this;
  }

  /** What elements mean. */
  public VicinalSinkBuilder<IN> setConverter(MutationConverter<IN> value) {
    converter = value;
    return this;
  }

  /**
   * What becomes of elements that cannot be written; {@link InvalidRecordHandler#fail} unless set.
   */
  public VicinalSinkBuilder<IN> setInvalidRecordHandler(InvalidRecordHandler<IN> value) {
    invalidRecords = value;
    return this;
  }

  /**
   * The model that embeds declared sources and the chunks of {@linkplain
   * MutationConverter#writesDocuments documents}: the folder of a model or of an endpoint, on each
   * TaskManager. The built-in one unless set.
   */
  public VicinalSinkBuilder<IN> setEmbeddingModel(String value) {
    model = value;
    return this;
  }

  /**
   * Names the model that has made the job's own vectors, by field. A field with a {@linkplain
   * io.vicinal.api.EmbeddingSource source} then stores them, and does not embed the texts again.
   */
  public VicinalSinkBuilder<IN> setVectorModels(Map<String, String> value) {
    vectorModels = Map.copyOf(value);
    return this;
  }

  /**
   * Debezium's {@code unavailable.value.placeholder}; its default unless set. An element with that
   * value is invalid. A converter of messages has the format option {@code unavailable-value}
   * instead.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if it is empty
   */
  public VicinalSinkBuilder<IN> setUnavailableValue(String value) {
    if (value.isEmpty()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, "the unavailable value is empty; expected a placeholder");
    }
    unavailableValue = value;
    return this;
  }

  /** A batch is sent when it has so many records; 1,000 unless set. */
  public VicinalSinkBuilder<IN> setBatchRows(int value) {
    batchRows = value;
    return this;
  }

  /**
   * A batch is sent when it has so many bytes; 4 MiB unless set. Batches are larger by up to one
   * record, and must stay below what the node receives at once (64 MiB unless configured).
   */
  public VicinalSinkBuilder<IN> setBatchBytes(long value) {
    batchBytes = value;
    return this;
  }

  /** A batch is sent when its first record is so old; 1 second unless set. */
  public VicinalSinkBuilder<IN> setFlushInterval(Duration value) {
    flushInterval = value;
    return this;
  }

  /**
   * How many batches of a subtask may be without acknowledgement before the stream waits; 4 unless
   * set.
   */
  public VicinalSinkBuilder<IN> setMaxInFlight(int value) {
    maxInFlight = value;
    return this;
  }

  /**
   * How long the sink tries again while the node does not acknowledge anything, before it fails the
   * job; 5 minutes unless set, 0 for no retry.
   */
  public VicinalSinkBuilder<IN> setRetryTimeout(Duration value) {
    retryTimeout = value;
    return this;
  }

  /**
   * After how much silence of a node that has batches to acknowledge the connection counts as
   * broken; 30 seconds unless set.
   */
  public VicinalSinkBuilder<IN> setRequestTimeout(Duration value) {
    requestTimeout = value;
    return this;
  }

  /**
   * Creates the collection, with one shard, when the job starts and there is none of that name. One
   * that exists stays as it is.
   */
  public VicinalSinkBuilder<IN> setCreateCollection(CollectionSchema schema) {
    absentSchema = schema;
    return this;
  }

  /** What the sink does when its collection is replaced; it warns unless set. */
  public VicinalSinkBuilder<IN> setOnReplacedCollection(OnReplacedCollection value) {
    onReplaced = value;
    return this;
  }

  /**
   * Names the columns that the converter writes; empty by default. A sink that is restored with the
   * same tag goes on in the schema that it had. Change the tag together with the converter, when
   * that is to use the columns as they are after a drop, a rename or a widening.
   */
  public VicinalSinkBuilder<IN> setSchemaTag(String value) {
    schemaTag = value;
    return this;
  }

  /**
   * Says which schema the converter's names belong to, by {@code knownUuid()} and {@code
   * schemaId()} of a {@code RemoteCollection}. A new sink begins in this schema; without this call
   * it begins in the current one. A restored sink goes on in the schema of its state. The call has
   * no effect on a collection with another UUID.
   */
  public VicinalSinkBuilder<IN> setSchema(UUID collectionUuid, int schemaId) {
    schemaKey = new SchemaKey(collectionUuid, schemaId).toString();
    return this;
  }

  /**
   * At least once unless set. Exactly once needs {@link #setTransactionalId}, and checkpoints if
   * the stream has no end. {@code NONE} would gain nothing, and is at least once, too.
   */
  public VicinalSinkBuilder<IN> setDeliveryGuarantee(DeliveryGuarantee value) {
    guarantee = value;
    return this;
  }

  /**
   * The name of an exactly-once sink among those of its collection: up to 121 printable ASCII
   * characters without spaces. Keep it over restarts and upgrades, and give it to no other sink.
   */
  public VicinalSinkBuilder<IN> setTransactionalId(String value) {
    transactionalId = value;
    return this;
  }

  /**
   * How long the node keeps staged records; a day unless set, at most seven. They have to be
   * committed within that time, also if the job fails after their checkpoint.
   */
  public VicinalSinkBuilder<IN> setTransactionTimeout(Duration value) {
    transactionTimeout = value;
    return this;
  }

  /**
   * A checkpoint with more bytes is committed in several transactions; 64 MiB unless set, at most
   * 256.
   */
  public VicinalSinkBuilder<IN> setTransactionBytes(long value) {
    transactionBytes = value;
    return this;
  }

  /**
   * The sink.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if something is missing or outside
   *     its range
   */
  public VicinalSink<IN> build() {
    String name = required(collection, "setCollection");
    CollectionSpec absent = absentSchema == null ? null : CollectionSpec.of(name, absentSchema);
    Target target = Target.of(required(uri, "setUri"), apiKey, name, absent);
    SinkOptions options =
        new SinkOptions(
            target,
            new Batching(batchRows, batchBytes, flushInterval, maxInFlight),
            new Patience(retryTimeout, requestTimeout),
            unavailableValue);
    MutationConverter<IN> changes = required(converter, "setConverter");
    Resumption resumption = new Resumption(onReplaced, schemaTag, schemaKey);
    if (guarantee != DeliveryGuarantee.EXACTLY_ONCE) {
      return new VicinalSink<>(
          options,
          new DocumentOptions(model, false, vectorModels),
          resumption,
          changes,
          invalidRecords);
    }
    String id = required(transactionalId, "setTransactionalId");
    return new ExactlyOnceSink<>(
        options,
        new DocumentOptions(model, true, vectorModels),
        resumption,
        new TransactionOptions(id, transactionTimeout, transactionBytes),
        changes,
        invalidRecords);
  }

  private static <V> V required(@Nullable V value, String setter) {
    if (value == null) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, "a VicinalSink without " + setter + "; it has no default");
    }
    return value;
  }
}
