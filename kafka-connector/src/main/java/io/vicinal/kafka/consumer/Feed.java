package io.vicinal.kafka.consumer;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCategory;
import io.vicinal.api.Mutation;
import io.vicinal.formats.ColumnAliases;
import io.vicinal.formats.KeyEvidence;
import io.vicinal.formats.deadletter.DeadLetters;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/**
 * Gives an {@code Ingestion} access to its consumer and to the transport of its dead letters. Only
 * the ingestion's thread calls a feed.
 *
 * @param <M> a message
 */
public interface Feed<M> extends DeadLetters.Transport<Arrival<M>> {
  /**
   * Turns messages into changes that fit the schema, or into none. Its errors name the message's
   * place; one of category {@link ErrorCategory#USER} says that the message is bad, unless it is
   * about the configuration.
   */
  Function<Arrival<M>, Optional<Mutation>> decoder(
      CollectionSchema schema, KeyEvidence keys, ColumnAliases aliases);

  /** The next message of a partition is to be the first at or behind that offset. */
  void seek(TopicPartition partition, long offset);

  /** No message came from the first offset up to the second, which is excluded. */
  default void skipped(TopicPartition partition, long from, long to) {}

  /** No messages of these partitions are to come, whether they did or not. */
  void pause(Collection<TopicPartition> partitions);

  /** Messages of these partitions are to come, whether they did or not. */
  void resume(Collection<TopicPartition> partitions);

  /** Who is told of commits and stalls. */
  Progress progress();
}
