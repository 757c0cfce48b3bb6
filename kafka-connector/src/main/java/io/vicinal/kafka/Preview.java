package io.vicinal.kafka;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.client.internal.NodeConnection;
import io.vicinal.formats.KeyEvidence;
import io.vicinal.formats.Message;
import io.vicinal.formats.MessageDecoder;
import io.vicinal.kafka.batch.Decoding;
import io.vicinal.kafka.batch.DocumentMessages;
import io.vicinal.kafka.connection.Destination;
import io.vicinal.kafka.consumer.Arrival;
import io.vicinal.kafka.consumer.Brokers;
import io.vicinal.kafka.embed.Embedding;
import io.vicinal.kafka.embed.Unembedded;
import io.vicinal.kafka.offsets.StoredOffsets;
import io.vicinal.kafka.options.IngestOptions;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/**
 * The steps of an {@link Ingestion} that write nothing, for a dry run. Texts are found, and not
 * embedded. For one thread.
 */
public final class Preview implements AutoCloseable {
  private final IngestOptions options;
  private final Destination destination;
  private final Embedding embedding;

  /** Connects and loads the model when either is needed. */
  public Preview(IngestOptions options) {
    this.options = options;
    this.destination = new Destination(new NodeConnection(options.node()), options.collection());
    this.embedding = new Embedding(options.embed(), () -> {});
  }

  /** Asks the node. */
  public CollectionSchema schema() {
    return destination.reopen().schema();
  }

  /** The offset at which the group's reader would start, if it has no {@link #obstacle}. */
  public long nextOffset(Brokers brokers, TopicPartition partition) {
    return new StoredOffsets(options, destination.node(), brokers).peek(partition);
  }

  /** What readers have stored of their topics' keys. */
  public KeyEvidence keys() {
    return KeyEvidence.readFrom(
        destination::call,
        topic -> StoredOffsets.isUpgraded(destination.collection(), options.group(), topic));
  }

  /** Why the group's reader would stop before it reads a partition, if it would. */
  public Optional<String> obstacle(Brokers brokers, TopicPartition partition) {
    try {
      long unused = nextOffset(brokers, partition);
      return Optional.empty();
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.CONDITION_FAILED) {
        throw e;
      }
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /** The fields that a new collection needs for the computed vectors. */
  public List<VectorField> computedFields() {
    return options.embed().texts().keySet().stream()
        .map(name -> VectorField.of(name, embedding.dimension(), Metric.COSINE))
        .toList();
  }

  /**
   * What messages are decoded for: the collection's schema, with the texts to embed.
   *
   * @throws VicinalException if the collection does not suit the model
   */
  public CollectionSchema messageSchema(CollectionSchema collection) {
    embedding.warnOfIdleThreads(options.collection(), collection);
    embedding.requireUse(collection);
    return documents(collection)
        .map(DocumentMessages::messageSchema)
        .orElseGet(() -> embedding.fields(collection).messageSchema());
  }

  private Optional<DocumentMessages> documents(CollectionSchema collection) {
    return DocumentMessages.of(collection, options.chunks(), embedding);
  }

  /**
   * Decodes and checks messages as an ingestion does, by a decoder for the message schema. A whole
   * document becomes the replacement of its chunks.
   */
  public Function<Message, Optional<Unembedded>> reader(
      CollectionSchema collection, MessageDecoder decoder) {
    Function<Arrival<Message>, Optional<Mutation>> read =
        arrival -> decoder.read(arrival.message());
    Optional<DocumentMessages> documents = documents(collection);
    Decoding<Message> decoding =
        documents
            .map(each -> each.decoding(read))
            .orElseGet(() ->
                new Decoding<>(
                    collection, embedding.fields(collection), read, options.batch().bytes()));
    return message -> {
      TopicPartition partition = new TopicPartition(message.topic(), message.partition());
      return decoding
          .decode(new Arrival<>(partition, message.offset(), -1, message))
          .map(decoded ->
              documents
                  .map(each -> each.preview(options.collection(), decoded))
                  .orElse(decoded.change()));
    };
  }

  /** Whether an ingestion would refuse the message of this error, rather than wait or stop. */
  public static boolean blamesMessage(VicinalException error) {
    return Decoding.blamesMessage(error);
  }

  @Override
  public void close() {
    destination.node().close();
    embedding.close();
  }
}
