package io.vicinal.kafka.cli;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mutation;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.ColumnAliases;
import io.vicinal.formats.KeyEvidence;
import io.vicinal.formats.Letter;
import io.vicinal.formats.Message;
import io.vicinal.formats.MessageDecoder;
import io.vicinal.formats.MessageFormat;
import io.vicinal.kafka.consumer.Arrival;
import io.vicinal.kafka.consumer.ConsumedMessages;
import io.vicinal.kafka.consumer.DeadLetterTopic;
import io.vicinal.kafka.consumer.Feed;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * A consumer of bytes as the feed of an ingestion.
 *
 * @param deadLetters null if a bad message is to stop the command
 */
record ConsumerFeed(
    Consumer<byte[], byte[]> consumer,
    MessageFormat format,
    @Nullable DeadLetterTopic deadLetters,
    IngestMetrics progress)
    implements Feed<ConsumerRecord<byte[], byte[]>> {

  @Override
  public Function<Arrival<ConsumerRecord<byte[], byte[]>>, Optional<Mutation>> decoder(
      CollectionSchema schema, KeyEvidence keys, ColumnAliases aliases) {
    MessageDecoder decoder = format.decoder(schema, keys, aliases);
    return arrival -> decoder.read(ConsumedMessages.of(arrival.message()));
  }

  @Override
  public String deadLetterTopic() {
    return deadLetters == null ? "" : deadLetters.name();
  }

  @Override
  public Future<?> setAside(
      Arrival<ConsumerRecord<byte[], byte[]>> arrival, VicinalException reason, Letter.Form form) {
    if (deadLetters == null) {
      throw new VicinalException(
          reason.code(),
          reason.getMessage()
              + " (A restart reads this message again, also after a later change of its row."
              + " To get past it, name an existing topic in --dead-letter-topic; --dry-run looks"
              + " for options that fit)",
          reason);
    }
    ConsumerRecord<byte[], byte[]> record = arrival.message();
    // The record's own headers go along instead of the message's: they may repeat a name.
    Message bare =
        new Message(
            record.topic(), record.partition(), record.offset(), record.key(), record.value());
    return deadLetters.send(
        Letter.of(bare, reason, form), form == Letter.Form.WHOLE ? record.headers() : List.of());
  }

  @Override
  public void seek(TopicPartition partition, long offset) {
    consumer.seek(partition, offset);
  }

  @Override
  public void pause(Collection<TopicPartition> partitions) {
    consumer.pause(partitions);
  }

  @Override
  public void resume(Collection<TopicPartition> partitions) {
    consumer.resume(partitions);
  }
}
