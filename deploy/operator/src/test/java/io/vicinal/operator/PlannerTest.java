package io.vicinal.operator;

import static io.vicinal.operator.Step.Reason.BLOCKED;
import static io.vicinal.operator.Step.Reason.READY;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.operator.Observation.ClaimState;
import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class PlannerTest {
  private final SimulatedCluster cluster = new SimulatedCluster(3, new SplittableRandom(1));

  private Step scaleTo(int nodes) {
    cluster.wanted = nodes;
    return cluster.settle();
  }

  private Step upgradeTo(int template) {
    cluster.template = template;
    return cluster.settle();
  }

  @Test
  void scalesOutInAndOutAgainOverTheVolumesThatWereLeft() {
    assertThat(scaleTo(5).reason()).isEqualTo(READY);
    assertThat(cluster.members).hasSize(5).allMatch(node -> cluster.load(node) >= 2);

    assertThat(scaleTo(3).reason()).isEqualTo(READY);
    assertThat(cluster.podTemplates).containsOnlyKeys(0, 1, 2);
    assertThat(cluster.claims.values()).endsWith(ClaimState.RETIRED, ClaimState.RETIRED);

    assertThat(scaleTo(4).reason()).isEqualTo(READY);
    assertThat(cluster.claims.values()).endsWith(ClaimState.LIVE, ClaimState.RETIRED);
    assertThat(cluster.restarts).isEmpty();
  }

  @Test
  void keepsAVolumeThatItHasNotRetired() {
    cluster.claims.put(3, ClaimState.LIVE);

    assertThat(scaleTo(4).message()).contains("data-db-3 was not left by a scale-in");
    assertThat(cluster.members).hasSize(3);
  }

  @Test
  void takesBackAScaleOutWhosePodNeverStarts() {
    cluster.down.add(3);

    assertThat(scaleTo(5).message()).isEqualTo("waiting for db-3 (down)");
    assertThat(scaleTo(3).reason()).isEqualTo(READY);
  }

  @Test
  void drainsNothingWhileANodeThatStaysIsDown() {
    scaleTo(5);
    cluster.down.add(1);

    assertThat(scaleTo(3).message()).isEqualTo("waiting for db-1 (down)");
    assertThat(cluster.drained).isEmpty();
  }

  @Test
  void keepsANodeThatTheMajorityNeeds() {
    scaleTo(7);
    cluster.down.addAll(List.of(3, 4, 5));

    assertThat(scaleTo(3).message()).startsWith("waiting for db-3");
    assertThat(cluster.members).hasSize(7);
  }

  @Test
  void lowersNoReplicationFactor() {
    scaleTo(5);
    cluster.addShard(5);

    assertThat(scaleTo(4).message()).contains("run 'vicinal cluster replicas books 4'");
    assertThat(cluster.drained).isEmpty();
  }

  @Test
  void keepsTheDrainOfAnAdministrator() {
    scaleTo(4);
    cluster.drain("db-1");

    assertThat(scaleTo(5).reason()).isEqualTo(READY);
    assertThat(cluster.drained).containsExactly("db-1");
  }

  @Test
  void stopsNoPodAfterANodeInTheMiddleWasRemovedByHand() {
    scaleTo(5);
    cluster.members.remove("db-2");

    assertThat(scaleTo(4).reason()).isEqualTo(BLOCKED);
    assertThat(cluster.podTemplates).hasSize(5);
  }

  @Test
  void rebuildsALostRosterAndStatefulSetFromTheVolumes() {
    scaleTo(5);
    cluster.roster = Optional.empty();
    cluster.replicas = Optional.empty();
    cluster.podTemplates.clear();

    assertThat(scaleTo(4).reason()).isEqualTo(READY);
    assertThat(cluster.roster.orElseThrow().nodes()).hasSize(4).isEqualTo(cluster.members);
  }

  @Test
  void restartsTheLeaderLast() {
    assertThat(upgradeTo(1).reason()).isEqualTo(READY);
    assertThat(cluster.restarts).containsExactly(2, 0, 1);
  }

  @Test
  void restartsOnlyTheNodeThatIsDown() {
    cluster.down.add(0);

    assertThat(upgradeTo(1).message()).isEqualTo("waiting for db-0 (down)");
    assertThat(cluster.restarts).containsExactly(0);
  }

  @Test
  void givesABrokenTemplateToOnePodAndRollsItBack() {
    upgradeTo(SimulatedCluster.BROKEN_TEMPLATE);
    cluster.down.add(0);
    cluster.settle();
    cluster.down.clear();

    assertThat(upgradeTo(0).reason()).isEqualTo(READY);
    assertThat(cluster.restarts).containsExactly(2, 2);
  }

  @Test
  void repairsAClusterOfWhichNoPodStarts() {
    cluster.podTemplates.replaceAll((pod, template) -> SimulatedCluster.BROKEN_TEMPLATE);

    assertThat(upgradeTo(1).reason()).isEqualTo(READY);
  }

  @Test
  void doesNotRestartTheOnlyReplicaOfAShard() {
    cluster.addShard(1);

    assertThat(upgradeTo(1).message()).contains("a shard on [db-0] cannot spare db-0");
  }

  @Test
  void convergesWhateverChangesOnTheWay() {
    Seed.ofRun()
        .run(random -> {
          for (int trial = 0; trial < Sample.of(50, 3000); trial++) {
            disturbAndSettle(new SimulatedCluster(random.nextInt(3, 6), random), random);
          }
        });
  }

  private static void disturbAndSettle(SimulatedCluster cluster, SplittableRandom random) {
    for (int round = 0; round < 200; round++) {
      switch (random.nextInt(40)) {
        case 0, 1, 2 -> cluster.wanted = random.nextInt(3, 8);
        case 3 -> cluster.template = random.nextInt(SimulatedCluster.BROKEN_TEMPLATE, 4);
        case 4 -> cluster.down.add(random.nextInt(7));
        case 5, 6 -> cluster.down.clear();
        default -> cluster.reconcile();
      }
    }
    cluster.down.clear();
    cluster.template = Math.abs(cluster.template);

    assertThat(cluster.settle().message()).isEqualTo(cluster.wanted + " nodes are ready");
    assertThat(cluster.podTemplates.values())
        .hasSize(cluster.wanted)
        .containsOnly(cluster.template);
    assertThat(cluster.drained).isEmpty();
    assertThat(cluster.shards).allMatch(shard -> shard.nodes().size() == 3 && !shard.isMoving());
  }
}
