package io.vicinal.flink;

import io.vicinal.api.PartOwner;
import io.vicinal.flink.transaction.Ownership;
import io.vicinal.flink.transaction.Sequencer;
import io.vicinal.flink.transaction.StagedBatch;
import io.vicinal.flink.transaction.StateFormat;
import io.vicinal.flink.transaction.Transaction;
import io.vicinal.flink.transaction.TransactionCommitter;
import io.vicinal.flink.transaction.TransactionOptions;
import java.io.IOException;
import org.apache.flink.api.connector.sink2.Committer;
import org.apache.flink.api.connector.sink2.CommitterInitContext;
import org.apache.flink.api.connector.sink2.SinkWriter;
import org.apache.flink.api.connector.sink2.SupportsCommitter;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.streaming.api.connector.sink2.CommittableMessage;
import org.apache.flink.streaming.api.connector.sink2.SupportsPreCommitTopology;
import org.apache.flink.streaming.api.datastream.DataStream;

/** The sink with Flink's two-phase commit; {@link io.vicinal.flink.transaction} has its rules. */
final class ExactlyOnceSink<IN> extends VicinalSink<IN>
    implements SupportsCommitter<Transaction>, SupportsPreCommitTopology<StagedBatch, Transaction> {
  private static final long serialVersionUID = 1L;

  private final SinkOptions options;
  private final TransactionOptions transactions;
  private final Ownership ownership = Ownership.ofNewSink();

  ExactlyOnceSink(
      SinkOptions options,
      TransactionOptions transactions,
      MutationConverter<IN> converter,
      InvalidRecordHandler<IN> invalidRecords) {
    super(options, converter, invalidRecords);
    this.options = options;
    this.transactions = transactions;
  }

  @Override
  public SinkWriter<IN> createWriter(WriterInitContext context) throws IOException {
    PartOwner owner = ownership.in(context.getJobInfo().getJobId());
    MutationWriter<IN> writer =
        open(
            TaskServices.of(context),
            allocator -> new StagingTransport(options, transactions.timeout(), owner, allocator));
    return new StagingWriter<>(writer, target());
  }

  @Override
  public DataStream<CommittableMessage<Transaction>> addPreCommitTopology(
      DataStream<CommittableMessage<StagedBatch>> staged) {
    return Sequencer.after(staged, target(), options.patience(), transactions, ownership);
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
