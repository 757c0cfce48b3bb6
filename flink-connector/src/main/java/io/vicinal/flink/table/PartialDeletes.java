package io.vicinal.flink.table;

import io.vicinal.flink.columns.TableColumns;
import java.util.Arrays;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.flink.api.dag.Transformation;
import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.api.operators.SimpleOperatorFactory;
import org.apache.flink.streaming.api.operators.StreamOperatorFactory;
import org.apache.flink.streaming.api.operators.StreamOperatorFactoryUtil;
import org.apache.flink.streaming.api.transformations.OneInputTransformation;
import org.apache.flink.streaming.api.transformations.PartitionTransformation;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.apache.flink.streaming.runtime.tasks.StreamTask;
import org.apache.flink.table.data.RowData;
import org.apache.flink.types.RowKind;

/**
 * Lets retractions that have only their key past Flink's check of {@code NOT NULL} columns, which
 * would fail the job or drop them. Kafka's tombstones are such rows, and so are Debezium's deletes
 * under PostgreSQL's default replica identity.
 *
 * <p>Asking the planner for whole rows would not help the latter. For the former it would keep
 * every vector in state, lose the deletes of keys that the job has not seen, and add an operator
 * that savepoints lack. So this operator takes the place of Flink's, and runs it for other rows.
 */
final class PartialDeletes extends AbstractStreamOperator<RowData>
    implements OneInputStreamOperator<RowData, RowData> {
  private static final long serialVersionUID = 1L;
  private static final String ENFORCER = "ConstraintEnforcer";

  private final StreamOperatorFactory<RowData> enforcers;
  private final int[] key;
  private final int[] required;

  @SuppressWarnings("NullAway.Init") // Flink opens an operator before its first row.
  private transient OneInputStreamOperator<RowData, RowData> enforcer;

  private PartialDeletes(StreamOperatorFactory<RowData> enforcers, TableColumns table) {
    this.enforcers = enforcers;
    this.key = positions(table, column -> table.key().contains(column.name()));
    this.required = required(table);
  }

  /** Whether Flink's check would reject a row that has only its key. */
  static boolean areRejectedBy(TableColumns table) {
    return required(table).length > 0;
  }

  private static int[] required(TableColumns table) {
    return positions(
        table, column -> !column.type().isNullable() && !table.key().contains(column.name()));
  }

  private static int[] positions(TableColumns table, Predicate<TableColumns.Column> wanted) {
    return IntStream.range(0, table.columns().size())
        .filter(position -> wanted.test(table.columns().get(position)))
        .toArray();
  }

  /**
   * The input of a sink, with this operator in it. An upsert materializer stays as it is: it
   * compares whole rows, so the planner gives it those.
   */
  static Transformation<RowData> allow(Transformation<RowData> last, TableColumns table) {
    if (last instanceof PartitionTransformation<RowData> shuffle) {
      Transformation<RowData> copy =
          new PartitionTransformation<>(
              allow(SinkInput.inputOf(shuffle), table),
              shuffle.getPartitioner(),
              shuffle.getExchangeMode());
      copy.setParallelism(shuffle.getParallelism(), shuffle.isParallelismConfigured());
      return copy;
    }
    if (!(last instanceof OneInputTransformation<?, RowData> step)) {
      return last;
    }
    StreamOperatorFactory<RowData> operators = step.getOperatorFactory();
    if (SinkInput.insertsTimestamps(step)) {
      return SinkInput.copy(step, allow(SinkInput.inputOf(step), table), operators);
    }
    if (!step.getName().startsWith(ENFORCER)) {
      return last;
    }
    StreamOperatorFactory<RowData> lenient =
        SimpleOperatorFactory.of(new PartialDeletes(operators, table));
    lenient.setChainingStrategy(operators.getChainingStrategy());
    return SinkInput.copy(step, SinkInput.inputOf(step), lenient);
  }

  @Override
  public void open() throws Exception {
    @SuppressWarnings("unchecked") // The task's type is that of its head, and is not used.
    var task = (StreamTask<RowData, ?>) getContainingTask();
    enforcer =
        StreamOperatorFactoryUtil.<RowData, OneInputStreamOperator<RowData, RowData>>createOperator(
                enforcers, task, getOperatorConfig(), output, null)
            .f0;
    enforcer.open();
  }

  @Override
  public void processElement(StreamRecord<RowData> element) throws Exception {
    RowData row = element.getValue();
    boolean retracts =
        row.getRowKind() == RowKind.DELETE || row.getRowKind() == RowKind.UPDATE_BEFORE;
    if (retracts && hasNull(row, required) && !hasNull(row, key)) {
      output.collect(element);
    } else {
      enforcer.processElement(element);
    }
  }

  private static boolean hasNull(RowData row, int[] positions) {
    return Arrays.stream(positions).anyMatch(row::isNullAt);
  }
}
