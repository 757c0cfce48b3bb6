package io.vicinal.flink.table;

import io.vicinal.flink.VicinalSink;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.flink.api.dag.Transformation;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.datastream.DataStreamSink;
import org.apache.flink.streaming.api.operators.StreamOperatorFactory;
import org.apache.flink.streaming.api.transformations.OneInputTransformation;
import org.apache.flink.table.connector.ProviderContext;
import org.apache.flink.table.connector.sink.DataStreamSinkProvider;
import org.apache.flink.table.data.RowData;

/**
 * Provides a sink after editing the operators that the planner has put before it. The job keeps the
 * operators and chains that the planner would give it, and so its savepoints.
 *
 * @param parallelism of the sink, if that is not its input's
 */
record SinkInput(
    VicinalSink<RowData> sink,
    String name,
    Optional<Integer> parallelism,
    List<UnaryOperator<DataStream<RowData>>> edits)
    implements DataStreamSinkProvider {

  @Override
  public Optional<Integer> getParallelism() {
    return parallelism;
  }

  @Override
  public DataStreamSink<?> consumeDataStream(ProviderContext context, DataStream<RowData> rows) {
    DataStream<RowData> edited = rows;
    for (UnaryOperator<DataStream<RowData>> edit : edits) {
      edited = edit.apply(edited);
    }
    DataStreamSink<RowData> written = edited.sinkTo(sink).name(name);
    written
        .getTransformation()
        .setParallelism(parallelism.orElse(rows.getParallelism()), parallelism.isPresent());
    context.generateUid("sink").ifPresent(written::uid);
    return written;
  }

  /** Whether a step is the last one for rows with an event time. It has the sink's parallelism. */
  static boolean insertsTimestamps(Transformation<?> step) {
    return step.getName().contains("StreamRecordTimestampInserter");
  }

  @SuppressWarnings("unchecked") // The steps before a sink pass on the rows that they take.
  static Transformation<RowData> inputOf(Transformation<RowData> step) {
    return (Transformation<RowData>) step.getInputs().get(0);
  }

  /** A stateless step with another input or operator. */
  static Transformation<RowData> copy(
      OneInputTransformation<?, RowData> step,
      Transformation<RowData> input,
      StreamOperatorFactory<RowData> operators) {
    Transformation<RowData> copy =
        new OneInputTransformation<>(
            input,
            step.getName(),
            operators,
            step.getOutputType(),
            step.getParallelism(),
            step.isParallelismConfigured());
    copy.setUid(step.getUid());
    Optional.ofNullable(step.getDescription()).ifPresent(copy::setDescription);
    return copy;
  }
}
