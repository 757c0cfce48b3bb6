package io.vicinal.flink;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.PartOwner;
import io.vicinal.api.VicinalException;
import io.vicinal.flink.connection.CollectionWatch;
import io.vicinal.flink.documents.DocumentOptions;
import io.vicinal.flink.transaction.Ownership;
import io.vicinal.flink.transaction.Sequencer;
import io.vicinal.flink.transaction.StagedBatch;
import io.vicinal.flink.transaction.StateFormat;
import io.vicinal.flink.transaction.Transaction;
import io.vicinal.flink.transaction.TransactionCommitter;
import io.vicinal.flink.transaction.TransactionOptions;
import java.io.IOException;
import java.util.List;
import org.apache.flink.api.connector.sink2.Committer;
import org.apache.flink.api.connector.sink2.CommitterInitContext;
import org.apache.flink.api.connector.sink2.SupportsCommitter;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import org.apache.flink.api.dag.Transformation;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.streaming.api.connector.sink2.CommittableMessage;
import org.apache.flink.streaming.api.connector.sink2.SupportsPreCommitTopology;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.transformations.SinkTransformation;

/** The sink with Flink's two-phase commit; {@link io.vicinal.flink.transaction} has its rules. */
final class ExactlyOnceSink<IN> extends VicinalSink<IN>
    implements SupportsCommitter<Transaction>, SupportsPreCommitTopology<StagedBatch, Transaction> {
  private static final long serialVersionUID = 1L;

  private final SinkOptions options;
  private final TransactionOptions transactions;
  private final Ownership ownership = Ownership.ofNewSink();

  /** Whether Flink has put this sink into the graph of a job. */
  private transient boolean planned;

  ExactlyOnceSink(
      SinkOptions options,
      DocumentOptions documents,
      Resumption resumption,
      TransactionOptions transactions,
      MutationConverter<IN> converter,
      InvalidRecordHandler<IN> invalidRecords) {
    super(options, documents, resumption, converter, invalidRecords);
    this.options = options;
    this.transactions = transactions;
  }

  @Override
  WatchedWriter<IN> writer(WriterInitContext context, CollectionWatch watch) throws IOException {
    PartOwner owner = ownership.in(context.getJobInfo().getJobId());
    MutationWriter<IN> writer =
        open(
            TaskServices.of(context),
            watch,
            allocator ->
                new StagingTransport(options, transactions.timeout(), owner, watch, allocator));
    return new StagingWriter<>(writer, watch, context.getTaskInfo(), options());
  }

  @Override
  public DataStream<CommittableMessage<Transaction>> addPreCommitTopology(
      DataStream<CommittableMessage<StagedBatch>> staged) {
    planned = true;
    requireOwnId(staged.getExecutionEnvironment().getTransformations());
    return Sequencer.after(staged, target(), options.patience(), transactions, ownership);
  }

  /**
   * Refuses a second sink of the job with this id, as the two would fence each other for ever. A
   * SQL session's environment also lists the sinks of earlier statements; those come before this
   * one.
   */
  private void requireOwnId(List<Transformation<?>> transformations) {
    boolean passed = false;
    for (Transformation<?> each : transformations) {
      if (each instanceof SinkTransformation<?, ?> step
          && step.getSink() instanceof ExactlyOnceSink<?> other) {
        if (passed && (other == this || !other.planned) && hasIdOf(other)) {
          throw new VicinalException(
              ErrorCode.INVALID_CONFIGURATION,
              ("Cannot run two sinks with the transactional id '%s' for %s in one job. Combine"
                      + " their inputs with UNION ALL, or give each its own id: INSERT INTO t"
                      + " /*+ OPTIONS('sink.transactional-id' = '...') */")
                  .formatted(transactions.id(), target()));
        }
        passed |= other == this;
      }
    }
  }

  private boolean hasIdOf(ExactlyOnceSink<?> other) {
    return transactions.id().equals(other.transactions.id())
        && target().uri().equals(other.target().uri())
        && target().collection().equals(other.target().collection());
  }

  @Override
  public Committer<Transaction> createCommitter(CommitterInitContext context) {
    return TransactionCommitter.of(context, target(), options.patience(), transactions);
  }

  @Override
  public SimpleVersionedSerializer<StagedBatch> getWriteResultSerializer() {
    return StateFormat.BATCH;
  }

  @Override
  public SimpleVersionedSerializer<Transaction> getCommittableSerializer() {
    return StateFormat.TRANSACTION;
  }
}
