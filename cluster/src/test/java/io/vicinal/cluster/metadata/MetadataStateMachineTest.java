package io.vicinal.cluster.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSpec;
import io.vicinal.cluster.raft.entry.LogEntry;
import io.vicinal.cluster.raft.entry.MetadataEntries;
import io.vicinal.cluster.raft.entry.MetadataEntries.Creation;
import io.vicinal.cluster.raft.entry.MetadataResult;
import io.vicinal.cluster.raft.entry.NodesChange;
import io.vicinal.cluster.raft.entry.ShardMove;
import io.vicinal.cluster.raft.entry.SplitStep;
import io.vicinal.core.catalog.Catalog;
import io.vicinal.core.catalog.ClusterNode;
import io.vicinal.core.catalog.Retention;
import io.vicinal.core.catalog.ShardLayout;
import io.vicinal.core.catalog.ShardNodes;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.log.LogPosition;
import io.vicinal.testkit.history.HistoryRun;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Entries that were made before a change of nodes or shards, and come into the log after it. */
class MetadataStateMachineTest {
  private static final List<String> FIRST = List.of("a", "b", "c", "d");
  private static final List<String> LEFT = List.of("a", "b", "c");
  private static final List<String> OTHERS = List.of("b", "c", "d");

  private static final CollectionSpec SPEC = CollectionSpec.of("points", HistoryRun.schema());
  private static final ShardLayout HALVES = new ShardLayout(new UUID(3, 4), 2);

  private final MetadataStateMachine machine;
  private long entries;

  MetadataStateMachineTest(@TempDir Path folder) {
    machine = new MetadataStateMachine(Catalog.open(FileSystemDirectory.open(folder)));
  }

  private MetadataResult apply(LogEntry entry) {
    return MetadataResult.decode(machine.apply(new LogPosition(1, ++entries), entry.encode()));
  }

  private MetadataResult create(ShardNodes... shards) {
    return apply(MetadataEntries.create(new Creation(new UUID(1, 2), SPEC, List.of(shards))));
  }

  private MetadataResult moveToD() {
    ShardNodes before = ShardNodes.of(LEFT);
    return apply(
        new ShardMove(machine.entries().get(0).id(), 0, before, before.movingTo(OTHERS)).entry());
  }

  private MetadataResult removeD() {
    return apply(new NodesChange(nodes(FIRST), nodes(LEFT)).entry());
  }

  private static List<ClusterNode> nodes(List<String> names) {
    return names.stream().map(name -> new ClusterNode(name, name, 1, false)).toList();
  }

  @Test
  void nothingComesToANodeThatIsGone() {
    assertThat(removeD()).isEqualTo(MetadataResult.DONE);
    assertThat(removeD()).isEqualTo(MetadataResult.CHANGED_MEANWHILE);
    assertThat(create()).isEqualTo(MetadataResult.CHANGED_MEANWHILE);
    assertThat(create(ShardNodes.of(OTHERS))).isEqualTo(MetadataResult.CHANGED_MEANWHILE);
    assertThat(create(ShardNodes.of(LEFT))).isEqualTo(MetadataResult.DONE);
    assertThat(moveToD()).isEqualTo(MetadataResult.CHANGED_MEANWHILE);
  }

  @Test
  void aNodeStaysToWhichAShardIsOnItsWay() {
    assertThat(create(ShardNodes.of(LEFT))).isEqualTo(MetadataResult.DONE);
    assertThat(moveToD()).isEqualTo(MetadataResult.DONE);
    assertThat(moveToD()).isEqualTo(MetadataResult.CHANGED_MEANWHILE);
    assertThat(removeD()).isEqualTo(MetadataResult.NODE_IN_USE);
  }

  private MetadataResult split(SplitStep.Phase phase) {
    return apply(new SplitStep(phase, 1, HALVES, 0, Optional.empty()).entry());
  }

  @Test
  void splitsAndMovesExcludeEachOtherAndACancelledSplitNeverFinishes() {
    create(ShardNodes.of(LEFT));

    assertThat(split(SplitStep.Phase.BEGIN)).isEqualTo(MetadataResult.DONE);
    assertThat(moveToD()).isEqualTo(MetadataResult.CHANGED_MEANWHILE);
    assertThat(split(SplitStep.Phase.CANCEL)).isEqualTo(MetadataResult.DONE);
    assertThat(split(SplitStep.Phase.FINISH)).isEqualTo(MetadataResult.CHANGED_MEANWHILE);
    assertThat(moveToD()).isEqualTo(MetadataResult.DONE);
    assertThat(split(SplitStep.Phase.BEGIN)).isEqualTo(MetadataResult.CHANGED_MEANWHILE);
  }

  @Test
  void aFinishedSplitIsNeitherCancelledNorFinishedAgain() {
    create(ShardNodes.of(LEFT));
    split(SplitStep.Phase.BEGIN);

    assertThat(split(SplitStep.Phase.FINISH)).isEqualTo(MetadataResult.DONE);
    assertThat(split(SplitStep.Phase.CANCEL)).isEqualTo(MetadataResult.NO_COLLECTION);
    assertThat(split(SplitStep.Phase.FINISH)).isEqualTo(MetadataResult.NO_COLLECTION);
    assertThat(machine.entries().get(0).replicas()).containsExactly(LEFT, LEFT);
  }

  @Test
  void aRetainingDropCancelsASplitAndLetsNoOtherBegin() {
    create(ShardNodes.of(LEFT));
    split(SplitStep.Phase.BEGIN);
    LogEntry drop =
        MetadataEntries.drop(1, "points", Retention.of(Instant.EPOCH, Duration.ofHours(1)));

    assertThat(apply(drop)).isEqualTo(MetadataResult.DONE);

    assertThat(apply(drop)).isEqualTo(MetadataResult.NO_COLLECTION);
    assertThat(split(SplitStep.Phase.FINISH)).isEqualTo(MetadataResult.NO_COLLECTION);
    assertThat(split(SplitStep.Phase.BEGIN)).isEqualTo(MetadataResult.NO_COLLECTION);
    assertThat(machine.find("points~dropped~3~0~3600").orElseThrow().splits().pending()).isEmpty();
  }
}
