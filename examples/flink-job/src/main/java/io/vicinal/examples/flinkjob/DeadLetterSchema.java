package io.vicinal.examples.flinkjob;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.Message;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * A dead letter as a message: key and value as they were, so that it can be sent again once the
 * reader is mended, and where it came from and what was wrong as headers.
 */
final class DeadLetterSchema implements KafkaRecordSerializationSchema<DeadLetter> {
  private static final long serialVersionUID = 1;

  private final String topic;

  DeadLetterSchema(String topic) {
    this.topic = topic;
  }

  @Override
  public ProducerRecord<byte[], byte[]> serialize(
      DeadLetter letter, KafkaSinkContext context, @Nullable Long timestamp) {
    Message message = letter.message();
    ProducerRecord<byte[], byte[]> record =
        new ProducerRecord<>(topic, message.key(), message.value());
    VicinalException error = new VicinalException(ErrorCode.INVALID_RECORD, letter.reason());
    message.deadLetterHeaders(error).forEach(record.headers()::add);
    return record;
  }
}
