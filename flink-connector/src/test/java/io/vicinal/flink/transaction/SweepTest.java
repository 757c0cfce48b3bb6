package io.vicinal.flink.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.PartOwner;
import io.vicinal.api.StagedPart;
import io.vicinal.flink.KeyedChanges;
import io.vicinal.flink.TestNode;
import io.vicinal.flink.connection.Patience;
import io.vicinal.flink.connection.Target;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.flink.api.common.JobID;
import org.apache.flink.core.execution.SavepointFormatType;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.runtime.checkpoint.SavepointType;
import org.apache.flink.runtime.operators.testutils.MockEnvironment;
import org.apache.flink.streaming.api.connector.sink2.CommittableMessage;
import org.apache.flink.streaming.api.connector.sink2.CommittableMessageTypeInfo;
import org.apache.flink.streaming.api.connector.sink2.CommittableWithLineage;
import org.apache.flink.streaming.util.OneInputStreamOperatorTestHarness;
import org.apache.flink.util.IOUtils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The sequencers of several attempts and jobs against one node. Nobody commits. */
final class SweepTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final OperatorSubtaskState NO_STATE = OperatorSubtaskState.builder().build();

  private static TestNode node;

  private final Job job = new Job(Ownership.ofNewSink(), new JobID(0, 1));
  private final List<AutoCloseable> open = new ArrayList<>();

  @BeforeAll
  static void startNode(@TempDir Path directory) {
    node = TestNode.start(directory);
  }

  @AfterAll
  static void stopNode() {
    node.close();
  }

  @BeforeEach
  void create() {
    node.create(new CollectionSpec("points", KeyedChanges.SCHEMA, 2));
  }

  @AfterEach
  void drop() throws Exception {
    IOUtils.closeAll(open);
    node.database().dropCollection("points");
  }

  @Test
  void discardsWhatWasStagedBeforeItsStartAndNeverArrivedOnceACheckpointIsComplete()
      throws Exception {
    StagedPart orphan = job.stage();
    StagedPart ofAQuickWriter = job.stage();
    Attempt attempt = new Attempt(job, NO_STATE);
    attempt.receive(ofAQuickWriter);
    attempt.checkpoint(1);
    StagedPart onItsWay = job.stage();
    attempt.checkpoint(2);
    assertThat(job.parts()).contains(orphan);

    attempt.complete(2);

    assertThat(job.parts()).containsExactlyInAnyOrder(ofAQuickWriter, onItsWay);
  }

  @Test
  void leavesThePartsOfOtherJobsEvenIfTheyHaveItsIds() throws Exception {
    new Job(job.sink(), new JobID(0, 2)).stage();
    new Job(Ownership.ofNewSink(), job.id()).stage();
    job.stage();

    new Attempt(job, NO_STATE).pass(1);

    assertThat(job.parts()).isEmpty();
    assertThat(node.stagedParts()).isEqualTo(2);
  }

  @Test
  void leavesThePartsOfASavepointThatTheJobHasFallenBehind() throws Exception {
    Attempt first = new Attempt(job, NO_STATE);
    OperatorSubtaskState checkpoint = first.checkpoint(1);
    StagedPart saved = job.stage();
    first.receive(saved);
    first.savepoint(2);
    first.complete(1);

    OperatorSubtaskState later = new Attempt(job, checkpoint).pass(3);
    new Attempt(job, later).pass(4);

    assertThat(job.parts()).containsExactly(saved);
  }

  @Test
  void aSavepointIsMarkedOnlyWhileNoCheckpointHasItsParts() throws Exception {
    Attempt attempt = new Attempt(job, NO_STATE);
    attempt.receive(job.stage());
    attempt.checkpoint(1);
    attempt.savepoint(2);
    assertThat(marks()).isOne();

    attempt.pass(3);
    attempt.savepoint(4);

    assertThat(marks()).isZero();
  }

  @Test
  void aJobFromASavepointRemovesItsMark() throws Exception {
    Attempt cancelled = new Attempt(job, NO_STATE);
    cancelled.receive(job.stage());
    OperatorSubtaskState savepoint = cancelled.savepoint(1);

    Attempt next = new Attempt(new Job(Ownership.ofNewSink(), new JobID(0, 2)), savepoint);
    assertThat(marks()).isOne();
    next.pass(2);

    assertThat(marks()).isZero();
  }

  @Test
  void aDiscardThatFailsIsLeftToTheNextCheckpoint() throws Exception {
    StagedPart orphan = job.stage();
    Attempt attempt = new Attempt(job, NO_STATE);
    attempt.checkpoint(1);

    node.restart(() -> assertThatCode(() -> attempt.complete(1)).doesNotThrowAnyException());
    assertThat(job.parts()).containsExactly(orphan);
    attempt.pass(2);

    assertThat(job.parts()).isEmpty();
  }

  private long marks() {
    return node.stagedParts() - job.parts().size();
  }

  private record Job(Ownership sink, JobID id) {
    StagedPart stage() {
      return Ownership.staging(node.collection("points"), owner())
          .stage(List.of(KeyedChanges.change(1, 1)), HOUR);
    }

    List<StagedPart> parts() {
      return node.collection("points").staging().partsOf(owner());
    }

    private PartOwner owner() {
      return sink.in(id);
    }
  }

  private final class Attempt {
    private final OneInputStreamOperatorTestHarness<
            CommittableMessage<StagedBatch>, CommittableMessage<Transaction>>
        task;

    Attempt(Job of, OperatorSubtaskState state) throws Exception {
      Target target = Target.of(node.uri(), null, "points", null);
      TransactionOptions options = new TransactionOptions("job", HOUR, 1 << 20);
      MockEnvironment environment = MockEnvironment.builder().setJobID(of.id()).build();
      task =
          new OneInputStreamOperatorTestHarness<>(
              new Sequencer(target, Patience.DEFAULT, options, of.sink()), environment);
      open.addAll(List.of(task, environment));
      task.setup(
          CommittableMessageTypeInfo.of(() -> StateFormat.TRANSACTION)
              .createSerializer(task.getExecutionConfig().getSerializerConfig()));
      task.initializeState(state);
      task.open();
    }

    void receive(StagedPart part) throws Exception {
      task.processElement(new CommittableWithLineage<>(new StagedBatch(part, 1, 1, 0), 0, 0), 0);
    }

    OperatorSubtaskState checkpoint(long id) throws Exception {
      task.prepareSnapshotPreBarrier(id);
      return task.snapshot(id, 0);
    }

    OperatorSubtaskState savepoint(long id) throws Exception {
      task.prepareSnapshotPreBarrier(id);
      return task.snapshotWithLocalState(
              id, 0, SavepointType.savepoint(SavepointFormatType.CANONICAL))
          .getJobManagerOwnedState();
    }

    void complete(long id) throws Exception {
      task.notifyOfCompletedCheckpoint(id);
    }

    /** Takes a checkpoint, which completes. */
    OperatorSubtaskState pass(long id) throws Exception {
      OperatorSubtaskState state = checkpoint(id);
      complete(id);
      return state;
    }
  }
}
