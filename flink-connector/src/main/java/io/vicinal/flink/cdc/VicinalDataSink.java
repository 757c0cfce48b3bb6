package io.vicinal.flink.cdc;

import io.vicinal.flink.compat.WriterSink;
import io.vicinal.flink.connection.KnownCollection;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.apache.flink.api.connector.sink2.SinkWriter;
import org.apache.flink.api.connector.sink2.SupportsWriterState;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import org.apache.flink.cdc.common.event.DataChangeEvent;
import org.apache.flink.cdc.common.event.Event;
import org.apache.flink.cdc.common.event.SchemaChangeEventType;
import org.apache.flink.cdc.common.function.HashFunctionProvider;
import org.apache.flink.cdc.common.pipeline.SchemaChangeBehavior;
import org.apache.flink.cdc.common.sink.DataSink;
import org.apache.flink.cdc.common.sink.EventSinkProvider;
import org.apache.flink.cdc.common.sink.FlinkSinkProvider;
import org.apache.flink.cdc.common.sink.MetadataApplier;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.streaming.api.connector.sink2.SupportsPreWriteTopology;
import org.apache.flink.streaming.api.datastream.DataStream;

/** What a pipeline is composed of: who writes its rows, and who follows its schemas. */
record VicinalDataSink(Destination destination, SchemaChangeBehavior behavior) implements DataSink {
  @Override
  public EventSinkProvider getEventSinkProvider() {
    return FlinkSinkProvider.of(new EventSink(destination));
  }

  @Override
  public MetadataApplier getMetadataApplier() {
    return new SchemaChanges(destination, behavior, Set.of(SchemaChangeEventType.values()));
  }

  /**
   * All rows of a collection go to one subtask. Spread by key, an update of the key would delete
   * the former record in another subtask than the one that writes it (decision 0079).
   */
  @Override
  public HashFunctionProvider<DataChangeEvent> getDataChangeEventHashFunctionProvider() {
    return (table, schema) -> event -> Destination.hash(event.tableId());
  }

  private record EventSink(Destination destination)
      implements WriterSink<Event>,
          SupportsWriterState<Event, KnownCollection>,
          SupportsPreWriteTopology<Event> {
    /** Checks the source, and adds no operator. */
    @Override
    public DataStream<Event> addPreWriteTopology(DataStream<Event> events) {
      new Truncation(destination).checkSource(events.getTransformation());
      return events;
    }

    @Override
    public SinkWriter<Event> createWriter(WriterInitContext context) throws IOException {
      return restoreWriter(context, List.of());
    }

    @Override
    public EventWriter restoreWriter(WriterInitContext context, Collection<KnownCollection> state)
        throws IOException {
      EventWriter writer = new EventWriter(destination, context);
      writer.restore(state);
      return writer;
    }

    @Override
    public SimpleVersionedSerializer<KnownCollection> getWriterStateSerializer() {
      return KnownCollection.FORMAT;
    }
  }
}
