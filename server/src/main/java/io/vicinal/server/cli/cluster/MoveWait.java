package io.vicinal.server.cli.cluster;

import io.vicinal.api.internal.Pause;
import io.vicinal.protocol.cluster.ClusterResponse;
import io.vicinal.protocol.cluster.ClusterResponse.ShardJson;
import io.vicinal.server.cli.connection.NodeTarget;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** Waits for shards that go to other nodes, for those who want to. */
final class MoveWait {
  private static final int LOOK_MILLIS = 500;
  private static final int LOOKS_A_REPORT = 20;
  private static final int MOVES_NAMED = 3;

  @Option(names = "--wait", description = "Wait until all moves have finished.")
  private boolean wanted;

  /** Returns when it is so, if that is wanted. */
  void run(NodeTarget target) {
    for (int looks = 1; wanted; looks++) {
      List<ShardJson> moving = moving(target);
      if (moving.isEmpty()) {
        return;
      }
      if (looks % LOOKS_A_REPORT == 0) {
        target.warn(report(moving));
      }
      Pause.of(LOOK_MILLIS, "interrupted; shards go to other nodes all the same");
    }
  }

  private static List<ShardJson> moving(NodeTarget target) {
    ClusterResponse cluster = target.client().get(ClusterCommand.CLUSTER, ClusterResponse.class);
    return Objects.requireNonNullElse(cluster.shards(), List.<ShardJson>of()).stream()
        .filter(each -> each.joining() != null || each.leaving() != null)
        .toList();
  }

  /** The first few moves, from which a node that is away stands out. */
  static String report(List<ShardJson> moving) {
    String first =
        moving.stream()
            .limit(MOVES_NAMED)
            .map(each ->
                ("'" + each.collection() + "' shard " + each.shard())
                    + (each.leaving() == null ? "" : " from " + each.leaving())
                    + (each.joining() == null ? "" : " to " + each.joining()))
            .collect(Collectors.joining(", "));
    int more = moving.size() - MOVES_NAMED;
    return "waiting for " + first + (more > 0 ? " and " + more + " more" : "");
  }
}
