package io.vicinal.flink.transaction;

import static java.util.Objects.requireNonNull;

import io.vicinal.api.CommitSummary;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.StagedPart;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import io.vicinal.flink.compat.Committables;
import io.vicinal.flink.connection.Patience;
import io.vicinal.flink.connection.RetryingClient;
import io.vicinal.flink.connection.StateSerializer;
import io.vicinal.flink.connection.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.api.common.typeutils.base.array.BytePrimitiveArraySerializer;
import org.apache.flink.core.execution.CheckpointingMode;
import org.apache.flink.runtime.checkpoint.CheckpointOptions;
import org.apache.flink.runtime.state.CheckpointStreamFactory;
import org.apache.flink.runtime.state.StateInitializationContext;
import org.apache.flink.runtime.state.StateSnapshotContext;
import org.apache.flink.runtime.util.EnvironmentInformation;
import org.apache.flink.streaming.api.connector.sink2.CommittableMessage;
import org.apache.flink.streaming.api.connector.sink2.CommittableMessageTypeInfo;
import org.apache.flink.streaming.api.connector.sink2.CommittableWithLineage;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.datastream.SingleOutputStreamOperator;
import org.apache.flink.streaming.api.environment.CheckpointConfig;
import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.api.operators.OperatorSnapshotFutures;
import org.apache.flink.streaming.api.operators.util.SimpleVersionedListState;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;
import org.jspecify.annotations.Nullable;

/**
 * Makes the batches of all writers into transactions, at each checkpoint, and chains these. Runs
 * once for a sink, which is why a change of parallelism does not concern the chain.
 *
 * <p>Barriers are aligned within a sink: what has arrived before one belongs to its checkpoint, and
 * the batches of each writer arrive in their order. None is left here when the state is taken.
 */
public final class Sequencer extends AbstractStreamOperator<CommittableMessage<Transaction>>
    implements OneInputStreamOperator<
        CommittableMessage<StagedBatch>, CommittableMessage<Transaction>> {
  private static final long serialVersionUID = 1L;
  private static final String NAME = "Sequencer";

  private final Target target;
  private final Patience patience;
  private final TransactionOptions options;
  private final Ownership ownership;
  private transient @Nullable ListState<ChainEnd> state;
  private transient @Nullable ListState<StagedPart> unswept;
  private transient @Nullable OrphanCleanup cleanup;
  private transient @Nullable List<StagedBatch> arrived;
  private transient @Nullable Link last;
  private transient Link.@Nullable Form form;
  private transient long lastCheckpoint;

  Sequencer(Target target, Patience patience, TransactionOptions options, Ownership ownership) {
    this.target = target;
    this.patience = patience;
    this.options = options;
    this.ownership = ownership;
  }

  /**
   * The transactions of what the writers of a sink have staged, all for one committer.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} if barriers are not aligned,
   *     or a checkpoint may take longer than its batches are kept
   */
  public static DataStream<CommittableMessage<Transaction>> after(
      DataStream<CommittableMessage<StagedBatch>> staged,
      Target target,
      Patience patience,
      TransactionOptions options,
      Ownership ownership) {
    check(staged.getExecutionEnvironment().getCheckpointConfig(), options.timeout());
    SingleOutputStreamOperator<CommittableMessage<Transaction>> transactions =
        staged
            .global()
            .transform(
                NAME,
                CommittableMessageTypeInfo.of(() -> StateFormat.TRANSACTION),
                new Sequencer(target, patience, options, ownership))
            .setParallelism(1)
            .setMaxParallelism(1);
    // Flink refuses a uid within a sink that has none, and derives none from that of a sink.
    if (staged.getTransformation().getInputs().stream().anyMatch(in -> in.getUid() != null)) {
      transactions.uid(NAME);
    }
    return transactions.global();
  }

  private static void check(CheckpointConfig checkpoints, Duration timeout) {
    if (!checkpoints.isCheckpointingEnabled()) {
      LOG.warn("an exactly-once sink without checkpoints commits only when its input ends");
      return;
    }
    if (checkpoints.getCheckpointingConsistencyMode() != CheckpointingMode.EXACTLY_ONCE) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "an exactly-once sink with execution.checkpointing.mode AT_LEAST_ONCE; expected"
              + " EXACTLY_ONCE");
    }
    // Later releases align the barriers within a sink, whatever the job does.
    if (checkpoints.isUnalignedCheckpointsEnabled()
        && EnvironmentInformation.getVersion().startsWith("1.20.0")) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "an exactly-once sink with unaligned checkpoints on Flink 1.20.0; expected Flink 1.20.1"
              + " or later, or execution.checkpointing.unaligned.enabled: false");
    }
    Duration round =
        Duration.ofMillis(checkpoints.getCheckpointInterval())
            .plusMillis(checkpoints.getMinPauseBetweenCheckpoints())
            .plusMillis(checkpoints.getCheckpointTimeout());
    if (timeout.compareTo(round) <= 0) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "a transaction timeout of %s; expected more than the %s that a checkpoint may take"
              .formatted(timeout, round));
    }
  }

  @Override
  public void initializeState(StateInitializationContext context) throws Exception {
    super.initializeState(context);
    state = listState(context, "chain-end", StateFormat.CHAIN_END);
    unswept = listState(context, "unswept-parts", StateFormat.PART);
    arrived = new ArrayList<>();
    lastCheckpoint = context.getRestoredCheckpointId().orElse(0);
    last = resume(state.get());
    cleanup =
        new OrphanCleanup(
            target, patience, ownership.in(getRuntimeContext().getJobInfo().getJobId()));
    cleanup.begin(unswept.get());
  }

  private static <T> ListState<T> listState(
      StateInitializationContext context, String name, StateSerializer<T> format) throws Exception {
    ListStateDescriptor<byte[]> bytes =
        new ListStateDescriptor<>(name, BytePrimitiveArraySerializer.INSTANCE);
    return new SimpleVersionedListState<>(
        context.getOperatorStateStore().getListState(bytes), format);
  }

  /** What the next transaction follows. Also chooses the form of links for this attempt. */
  private Link resume(Iterable<ChainEnd> restored) throws InterruptedException {
    CommitSummary lastCommit;
    try (RetryingClient calls = new RetryingClient(target, patience)) {
      lastCommit = calls.call(collection -> collection.lastCommit(options.writer()));
      form =
          calls.call(VectorCollection::keepsCommitProperties)
              ? Link.Form.PROPERTY
              : Link.Form.PACKED;
    }
    Link committed = Link.of(lastCommit);
    for (ChainEnd end : restored) {
      if (end.writer().equals(options.writer())) {
        // It may be less: the committer is just repeating what the checkpoint holds.
        if (committed.number() >= end.link().number() && !committed.equals(end.link())) {
          throw BrokenChain.of(target, end.writer(), lastCommit, end.link());
        }
        return end.link();
      }
    }
    if (committed.number() > 0) {
      LOG.warn(
          "writer '{}' has no state, and has committed before: its input may be written again",
          options.writer());
    }
    return committed;
  }

  @Override
  public void processElement(StreamRecord<CommittableMessage<StagedBatch>> element) {
    if (element.getValue() instanceof CommittableWithLineage<StagedBatch> staged) {
      requireNonNull(arrived).add(staged.getCommittable());
      requireNonNull(cleanup).keep(staged.getCommittable().part());
    }
  }

  @Override
  public void prepareSnapshotPreBarrier(long checkpoint) {
    lastCheckpoint = checkpoint;
    emit(checkpoint);
  }

  @Override
  public void finish() {
    emit(lastCheckpoint + 1);
  }

  /** Only here is an operator told whether it takes part in a savepoint. */
  @Override
  public OperatorSnapshotFutures snapshotState(
      long checkpoint, long timestamp, CheckpointOptions kind, CheckpointStreamFactory streams)
      throws Exception {
    if (kind.getCheckpointType().isSavepoint()) {
      requireNonNull(cleanup).markSavepoint(options.timeout());
    }
    return super.snapshotState(checkpoint, timestamp, kind, streams);
  }

  @Override
  public void snapshotState(StateSnapshotContext context) throws Exception {
    super.snapshotState(context);
    requireNonNull(state).update(List.of(new ChainEnd(options.writer(), requireNonNull(last))));
    requireNonNull(unswept).update(requireNonNull(cleanup).atBarrier(context.getCheckpointId()));
  }

  @Override
  public void notifyCheckpointComplete(long checkpoint) throws Exception {
    super.notifyCheckpointComplete(checkpoint);
    requireNonNull(cleanup).completed(checkpoint);
  }

  private void emit(long checkpoint) {
    List<List<StagedBatch>> groups = takeArrived();
    if (groups.isEmpty()) {
      return;
    }
    output.collect(new StreamRecord<>(Committables.summary(checkpoint, groups.size())));
    for (List<StagedBatch> batches : groups) {
      Transaction transaction =
          new Transaction(
              options.writer(), requireNonNull(last), checkpoint, batches, requireNonNull(form));
      last = transaction.link();
      LOG.info("{}", transaction);
      output.collect(new StreamRecord<>(Committables.of(transaction, checkpoint)));
    }
  }

  /** In runs of at most the bytes of a transaction, or of one batch. */
  private List<List<StagedBatch>> takeArrived() {
    List<List<StagedBatch>> groups = new ArrayList<>();
    long bytes = 0;
    for (StagedBatch batch : requireNonNull(arrived)) {
      if (groups.isEmpty() || bytes + batch.bytes() > options.maxBytes()) {
        groups.add(new ArrayList<>());
        bytes = 0;
      }
      groups.get(groups.size() - 1).add(batch);
      bytes += batch.bytes();
    }
    arrived.clear();
    return groups;
  }
}
