package io.vicinal.flink.cdc;

import io.vicinal.flink.SmallCluster;
import io.vicinal.flink.lifecycle.LifeCycle;
import io.vicinal.flink.lifecycle.ModelTable;
import io.vicinal.flink.lifecycle.SinkUnderTest;
import io.vicinal.testkit.Sample;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.flink.api.common.functions.FlatMapFunction;
import org.apache.flink.cdc.common.event.AlterColumnTypeEvent;
import org.apache.flink.cdc.common.event.DropColumnEvent;
import org.apache.flink.cdc.common.event.Event;
import org.apache.flink.cdc.common.event.TableId;
import org.apache.flink.cdc.common.pipeline.SchemaChangeBehavior;
import org.apache.flink.cdc.common.schema.Column;
import org.apache.flink.cdc.common.schema.Schema;
import org.apache.flink.cdc.common.types.DataTypes;
import org.apache.flink.cdc.runtime.typeutils.EventTypeInfo;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.test.junit5.MiniClusterExtension;
import org.apache.flink.util.Collector;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Takes a pipeline through a {@link LifeCycle}, from sources with and without schema events. */
final class PipelineLifeCycleTest {
  @RegisterExtension static final MiniClusterExtension CLUSTER = SmallCluster.create();

  private static final TableId TABLE = TableId.tableId("shop", LifeCycle.ALIAS);

  static Stream<PipelineSink> sinks() {
    return Stream.of(
            new PipelineSink(false, SchemaChangeBehavior.LENIENT),
            new PipelineSink(true, SchemaChangeBehavior.EVOLVE),
            new PipelineSink(true, SchemaChangeBehavior.LENIENT))
        .limit(Sample.of(1, 3));
  }

  @ParameterizedTest
  @MethodSource("sinks")
  void endsEqualToItsSourceOrNamesARemedy(PipelineSink sink, @TempDir Path folder)
      throws Exception {
    LifeCycle.run(sink, folder);
  }

  record PipelineSink(boolean schemaEvents, SchemaChangeBehavior behavior)
      implements SinkUnderTest {
    @Override
    public boolean deletes() {
      return true;
    }

    @Override
    public boolean capturesDatabase() {
      return true;
    }

    @Override
    public boolean announcesColumns() {
      return schemaEvents;
    }

    @Override
    public JobClient start(
        ModelTable table,
        DataStream<Integer> positions,
        int parallelism,
        Map<String, String> options)
        throws Exception {
      DataStream<Event> events = positions.flatMap(new Capture(schemaEvents), new EventTypeInfo());
      Pipeline.attach(Pipeline.sink(options), behavior, events, parallelism);
      return events.getExecutionEnvironment().executeAsync();
    }
  }

  /** Announces the table before the first row after each start, as Flink CDC's sources do. */
  private static final class Capture implements FlatMapFunction<Integer, Event> {
    private static final long serialVersionUID = 1L;

    private final boolean schemaEvents;
    private transient @Nullable Schema last;

    Capture(boolean schemaEvents) {
      this.schemaEvents = schemaEvents;
    }

    @Override
    public void flatMap(Integer position, Collector<Event> out) {
      ModelTable.Change change = ModelTable.changeAt(position);
      Schema.Builder schema =
          Schema.newBuilder()
              .physicalColumn("id", DataTypes.BIGINT().notNull())
              .physicalColumn("v", DataTypes.ARRAY(DataTypes.FLOAT()));
      List<@Nullable Object> values = new ArrayList<>(List.of(change.key(), List.of(1f, 1f)));
      for (ModelTable.Field field : change.fields()) {
        schema.physicalColumn(field.name(), field.wide() ? DataTypes.BIGINT() : DataTypes.INT());
        Long value = change.values().get(field.name());
        values.add(value == null || field.wide() ? value : (Object) value.intValue());
      }
      Rows rows = new Rows(TABLE, schema.primaryKey("id").build());
      if (last == null) {
        out.collect(rows.create());
      } else if (schemaEvents) {
        announce(last, rows, out);
      }
      last = rows.schema();
      out.collect(change.deleted() ? rows.delete(values.toArray()) : rows.insert(values.toArray()));
    }

    private static void announce(Schema before, Rows now, Collector<Event> out) {
      for (Column column : now.schema().getColumns()) {
        if (before.getColumn(column.getName()).isEmpty()) {
          out.collect(now.add(column.getName(), column.getType()));
        } else if (!before.getColumns().contains(column)) {
          out.collect(new AlterColumnTypeEvent(TABLE, Map.of(column.getName(), column.getType())));
        }
      }
      before.getColumnNames().stream()
          .filter(name -> now.schema().getColumn(name).isEmpty())
          .forEach(name -> out.collect(new DropColumnEvent(TABLE, List.of(name))));
    }
  }
}
