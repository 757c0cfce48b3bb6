package io.vicinal.flink.table;

import io.vicinal.flink.columns.TableColumns;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.java.functions.KeySelector;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.transformations.OneInputTransformation;
import org.apache.flink.table.data.RowData;

/**
 * Shuffles rows by their key where a sink has another parallelism than its input. The planner does
 * that only for a declared {@code PRIMARY KEY}, and only if its keyed shuffle is on; other rows it
 * deals out in turn, which loses each key's order.
 */
record KeyShuffle(TableColumns table, int parallelism)
    implements UnaryOperator<DataStream<RowData>> {

  /**
   * Rows with an event time have passed an operator of the sink's parallelism: shuffle before it.
   */
  @Override
  public DataStream<RowData> apply(DataStream<RowData> rows) {
    if (!(rows.getTransformation() instanceof OneInputTransformation<?, RowData> last)
        || !SinkInput.insertsTimestamps(last)) {
      return shuffled(rows);
    }
    StreamExecutionEnvironment env = rows.getExecutionEnvironment();
    DataStream<RowData> input = shuffled(new DataStream<>(env, SinkInput.inputOf(last)));
    return new DataStream<>(
        env, SinkInput.copy(last, input.getTransformation(), last.getOperatorFactory()));
  }

  private DataStream<RowData> shuffled(DataStream<RowData> rows) {
    StreamExecutionEnvironment env = rows.getExecutionEnvironment();
    int upstream = rows.getParallelism() > 0 ? rows.getParallelism() : env.getParallelism();
    if (upstream == parallelism || parallelism == 1) {
      return rows;
    }
    KeyHash hash = new KeyHash(table.key().stream().map(this::getter).toList());
    // Not as a keyed stream, which a batch job would sort.
    return new DataStream<>(env, rows.keyBy(hash, Types.INT).getTransformation());
  }

  private RowData.FieldGetter getter(String column) {
    int position = table.names().indexOf(column);
    return RowData.createFieldGetter(table.columns().get(position).type(), position);
  }

  /** Hashes the values of a key, to the same number in every process. */
  private record KeyHash(List<RowData.FieldGetter> columns)
      implements KeySelector<RowData, Integer> {
    @Override
    public Integer getKey(RowData row) {
      Object[] values = new Object[columns.size()];
      Arrays.setAll(values, i -> columns.get(i).getFieldOrNull(row));
      return Arrays.deepHashCode(values);
    }
  }
}
