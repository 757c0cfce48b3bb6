package io.vicinal.flink.trial;

import io.vicinal.flink.VicinalSink;
import io.vicinal.flink.VicinalSinkBuilder;
import io.vicinal.flink.kafka.KafkaMessages;
import io.vicinal.formats.Message;
import io.vicinal.formats.MessageFormat;
import java.time.Duration;
import java.util.Map;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/** A job as users write one: a topic of JSON and tombstones, into the collection of its name. */
public final class TopicJob {
  private TopicJob() {}

  /** Takes: broker, node, name, guarantee, parallelism, checkpoint ms[, model, collection]. */
  public static void main(String[] arguments) throws Exception {
    String name = arguments[2];
    KafkaSource<Message> source =
        KafkaSource.<Message>builder()
            .setBootstrapServers(arguments[0])
            .setTopics(name)
            .setDeserializer(KafkaMessages.deserializer())
            .build();
    VicinalSinkBuilder<Message> sink =
        VicinalSink.<Message>builder()
            .setUri(arguments[1])
            .setCollection(name)
            .setConverter(KafkaMessages.converter(MessageFormat.of(Map.of("format", "json"))))
            .setDeliveryGuarantee(DeliveryGuarantee.valueOf(arguments[3]))
            .setTransactionalId(name)
            // Several batches a checkpoint: there is always something that a failure takes back.
            .setBatchRows(50)
            .setFlushInterval(Duration.ofMillis(100));
    if (arguments.length > 6) {
      sink.setEmbeddingModel(arguments[6]).setCollection(arguments[7]);
    }
    StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
    env.setParallelism(Integer.parseInt(arguments[4]));
    env.enableCheckpointing(Long.parseLong(arguments[5]));
    env.fromSource(source, WatermarkStrategy.noWatermarks(), name)
        .uid("source")
        .sinkTo(sink.build())
        .uid("sink");
    env.execute(name);
  }
}
