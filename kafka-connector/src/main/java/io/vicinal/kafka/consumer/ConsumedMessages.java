package io.vicinal.kafka.consumer;

import io.vicinal.formats.Message;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;

/** Converts a consumer's raw records to the messages that a format decodes. */
public final class ConsumedMessages {
  private ConsumedMessages() {}

  /** Shares the record's arrays. */
  public static Message of(ConsumerRecord<byte[], byte[]> record) {
    return new Message(
        record.topic(),
        record.partition(),
        record.offset(),
        record.key(),
        record.value(),
        Message.headersOf(record.headers(), Header::key, Header::value));
  }
}
