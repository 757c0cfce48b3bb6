package io.vicinal.cluster.shared;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plays given orders of events, with and without the rule that makes each order safe. */
class RareInterleavingsTest {
  private final Set<Rule> rules = EnumSet.allOf(Rule.class);
  private final CommittedLog log = new CommittedLog(rules);
  private final Bucket bucket = new Bucket();
  private final List<Runnable> network = new ArrayList<>();
  private final ModelNode leader = new ModelNode(rules, log, bucket, network);
  private final ModelNode follower = new ModelNode(rules, log, bucket, network);

  /** Leaves one live segment that no version pins. */
  @BeforeEach
  void flushAndMerge() {
    log.append(new Entry.Upsert(1, 10));
    finish(leader::flush);
    finish(this::merge);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSegmentIsCollectedWhileAFlushUploads(boolean hasRule) {
    rules.removeIf(rule -> rule == Rule.VERSION_IS_REFERENCED && !hasRule);
    leader.flush();
    leader.steps.remove(0).run();
    Runnable upload = network.remove(0);

    mergeAndCollect();
    finish(upload);

    assertThat(bucket.has(leader.ledger().referenced())).isEqualTo(hasRule);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aReplicaIsReplacedFromALaggingOneAfterARelease(boolean hasRule) {
    rules.removeIf(rule -> rule == Rule.COPIES_ARE_CURRENT && !hasRule);
    ModelNode lagging = new ModelNode(rules, log, bucket, network);
    assertThat(lagging.catchUp()).isTrue();
    mergeAndCollect();

    follower.loseDisk();
    follower.repairFrom(lagging);

    assertThat(follower.hasDisk).isTrue();
    assertThat(bucket.has(follower.checkpoint.segments)).isEqualTo(hasRule);
  }

  private void merge() {
    leader.merge(id -> true, false, follower);
  }

  private void mergeAndCollect() {
    finish(this::merge);
    finish(() -> leader.release(follower));
    finish(leader::sweep);
  }

  /** Runs a job of the leader to its end, and has both replicas checkpoint the result. */
  private void finish(Runnable job) {
    job.run();
    while (!network.isEmpty() || !leader.steps.isEmpty()) {
      (network.isEmpty() ? leader.steps : network).remove(0).run();
    }
    for (ModelNode node : List.of(leader, follower)) {
      assertThat(node.catchUp()).isTrue();
      node.writeCheckpoint();
    }
  }
}
