package io.vicinal.examples.flinkjob;

import io.vicinal.examples.flinkjob.JobSettings.Extent;
import io.vicinal.flink.InvalidRecordHandler;
import io.vicinal.flink.kafka.KafkaMessages;
import io.vicinal.formats.Message;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.KafkaSourceBuilder;
import org.apache.flink.connector.kafka.source.enumerator.initializer.OffsetsInitializer;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.kafka.clients.consumer.OffsetResetStrategy;

/**
 * The job: topic → decode → embed → collection, and what cannot be decoded → dead-letter topic.
 *
 * <pre>
 *   Kafka ──► decode ──► embed in batches ──► Vicinal
 *                └── what cannot be read ──► Kafka, dead-letter topic
 * </pre>
 *
 * <p>The changes of a key stay in order although nothing is shuffled by key: the key's messages are
 * in one partition, a partition is read by one task, and all steps behind it run in that task. A
 * change may be applied twice after a failure, which changes nothing: the last one of its key is
 * applied again too.
 */
final class SynsetJob {
  /**
   * The ids of the writer and the committer of the {@code KafkaSink} by which release 0.1.0 wrote
   * dead letters. Its savepoints have state for both, which holds no letter and no transaction, and
   * Flink refuses a savepoint with state that no operator claims. Two stateless ones claim it here.
   */
  private static final String RELEASED_WRITER = "66298503c7217e1e8d040265110f5612";

  private static final String RELEASED_COMMITTER = "d6ba6a0e3e8c51127f88884ddf062905";

  private SynsetJob() {}

  /** Defines the job; {@code env} then executes it. */
  static void define(
      StreamExecutionEnvironment env,
      JobSettings settings,
      TextEmbedder embedder,
      Sink<EmbeddedChange> collection) {
    InvalidRecordHandler<Message> deadLetters =
        KafkaMessages.deadLetters(settings.bootstrapServers(), settings.deadLetterTopic());
    env.fromSource(source(settings), WatermarkStrategy.noWatermarks(), "synsets")
        .transform(
            "decode", TypeInformation.of(SynsetChange.class), new DecodeMessages(deadLetters))
        .setUidHash(RELEASED_WRITER)
        .transform(
            "embed",
            TypeInformation.of(EmbeddedChange.class),
            new EmbedBatches(embedder, settings.batches()))
        .setUidHash(RELEASED_COMMITTER)
        .sinkTo(collection)
        .name("collection");
  }

  // The offsets' initializer still asks for the type that Kafka's consumer has replaced.
  @SuppressWarnings("deprecation")
  private static KafkaSource<Message> source(JobSettings settings) {
    KafkaSourceBuilder<Message> source =
        KafkaSource.<Message>builder()
            // Kafka's default would index the messages of aborted transactions.
            .setProperty("isolation.level", "read_committed")
            .setBootstrapServers(settings.bootstrapServers())
            .setTopics(settings.topic())
            .setGroupId(settings.group())
            // A job that starts without a checkpoint goes on where the last one committed.
            .setStartingOffsets(OffsetsInitializer.committedOffsets(OffsetResetStrategy.EARLIEST))
            .setDeserializer(KafkaMessages.deserializer());
    if (settings.extent() == Extent.BOUNDED) {
      source.setBounded(OffsetsInitializer.latest());
    }
    return source.build();
  }
}
