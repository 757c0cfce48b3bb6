package io.vicinal.kafka.options;

import io.vicinal.client.ConnectionOptions;
import io.vicinal.kafka.documents.ChunkList;
import java.time.Duration;
import java.util.Optional;

/**
 * Configures where and how an {@code Ingestion} writes.
 *
 * @param node how it is reached; its retry policy is not used
 * @param collection the name of one that exists, or a pattern for {@link #collectionOf}
 * @param group the consumer group, under whose name the collection keeps the offsets
 * @param retryTimeout for how long node, brokers or schema registry may be away
 * @param chunks where messages list the chunks of their documents, if they do
 */
public record IngestOptions(
    ConnectionOptions node,
    String collection,
    String group,
    BatchLimits batch,
    Duration retryTimeout,
    EmbedOptions embed,
    Optional<ChunkList> chunks,
    StartPosition start) {
  /** Long, since Kafka keeps the messages meanwhile. */
  public static final Duration DEFAULT_RETRY_TIMEOUT = Duration.ofHours(1);

  /**
   * The collection of a topic. {@code ${topic}} stands for its name with underscores for dots,
   * which no collection has, and {@code ${table}} for what follows its last dot.
   */
  public String collectionOf(String topic) {
    return collection
        .replace("${topic}", topic.replace('.', '_'))
        .replace("${table}", topic.substring(topic.lastIndexOf('.') + 1));
  }

  /** The same, for one of the collections that a pattern gives. */
  public IngestOptions withCollection(String name) {
    return new IngestOptions(node, name, group, batch, retryTimeout, embed, chunks, start);
  }
}
