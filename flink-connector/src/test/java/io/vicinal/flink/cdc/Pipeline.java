package io.vicinal.flink.cdc;

import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.cdc.common.configuration.Configuration;
import org.apache.flink.cdc.common.event.Event;
import org.apache.flink.cdc.common.factories.DataSinkFactory;
import org.apache.flink.cdc.common.factories.Factory;
import org.apache.flink.cdc.common.factories.FactoryHelper;
import org.apache.flink.cdc.common.pipeline.SchemaChangeBehavior;
import org.apache.flink.cdc.common.sink.DataSink;
import org.apache.flink.cdc.common.sink.FlinkSinkProvider;
import org.apache.flink.cdc.runtime.operators.sink.DataSinkWriterOperatorFactory;
import org.apache.flink.cdc.runtime.partitioning.EventPartitioner;
import org.apache.flink.cdc.runtime.partitioning.PartitioningEventKeySelector;
import org.apache.flink.cdc.runtime.partitioning.PostPartitionProcessor;
import org.apache.flink.cdc.runtime.partitioning.RegularPrePartitionOperator;
import org.apache.flink.cdc.runtime.typeutils.EventTypeInfo;
import org.apache.flink.cdc.runtime.typeutils.PartitioningEventTypeInfo;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.streaming.api.connector.sink2.CommittableMessageTypeInfo;
import org.apache.flink.streaming.api.connector.sink2.SupportsPreWriteTopology;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * A pipeline of Flink CDC's own operators, in the order in which its composer puts them. The
 * composer, which reads YAML, is not on Maven Central.
 */
final class Pipeline {
  private static final String SCHEMA_OPERATOR = "schema-operator";
  private static final int PARALLELISM = 2;

  private Pipeline() {}

  /** The sink with these options, found as Flink CDC finds it. */
  static DataSink sink(Map<String, String> options) {
    return sink(options, SchemaChangeBehavior.EVOLVE);
  }

  static DataSink sink(Map<String, String> options, SchemaChangeBehavior behavior) {
    DataSinkFactory factory =
        (DataSinkFactory)
            ServiceLoader.load(Factory.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(each -> each.identifier().equals("vicinal"))
                .findAny()
                .orElseThrow();
    return factory.createDataSink(
        new FactoryHelper.DefaultContext(
            Configuration.fromMap(options),
            Configuration.fromMap(
                Map.of(
                    "local-time-zone", "Europe/Berlin", "schema.change.behavior", behavior.name())),
            Pipeline.class.getClassLoader()));
  }

  static void run(DataSink sink, SchemaChangeBehavior behavior, List<Event> events)
      throws Exception {
    StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
    attach(sink, behavior, env.fromData(events, new EventTypeInfo()), PARALLELISM);
    env.execute();
  }

  static void attach(
      DataSink sink, SchemaChangeBehavior behavior, DataStream<Event> events, int parallelism) {
    events.getExecutionEnvironment().setParallelism(parallelism);
    OperatorID schemaOperator = new OperatorID(CdcRuntime.hashOfUid(SCHEMA_OPERATOR));
    Sink<Event> writer = ((FlinkSinkProvider) sink.getEventSinkProvider()).getSink();
    @SuppressWarnings("unchecked") // A sink of events takes a stream of events.
    var checking = (SupportsPreWriteTopology<Event>) writer;
    checking
        .addPreWriteTopology(events)
        .partitionCustom((Integer key, int subtasks) -> key, event -> 0)
        .transform("schemas", new EventTypeInfo(), CdcRuntime.schemaOperator(sink, behavior))
        .uid(SCHEMA_OPERATOR)
        .transform(
            "partitions",
            new PartitioningEventTypeInfo(),
            new RegularPrePartitionOperator(
                schemaOperator,
                parallelism,
                sink.getDataChangeEventHashFunctionProvider(parallelism)))
        .partitionCustom(new EventPartitioner(), new PartitioningEventKeySelector())
        .map(new PostPartitionProcessor(), new EventTypeInfo())
        .transform(
            "sink",
            CommittableMessageTypeInfo.noOutput(),
            new DataSinkWriterOperatorFactory<>(writer, false, schemaOperator));
  }
}
