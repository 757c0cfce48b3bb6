package io.vicinal.server;

import io.vicinal.api.ReadLevel;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.raft.LogStatus;
import io.vicinal.cluster.upgrade.ClusterVersions;
import io.vicinal.core.catalog.ClusterNode;
import io.vicinal.core.catalog.ShardNodes;
import io.vicinal.protocol.cluster.ClusterResponse;
import io.vicinal.protocol.cluster.ClusterResponse.LogJson;
import io.vicinal.protocol.cluster.ClusterResponse.MemberJson;
import io.vicinal.protocol.cluster.ClusterResponse.ShardJson;
import io.vicinal.protocol.cluster.SplitRequest;
import io.vicinal.protocol.cluster.VersionsResponse;
import io.vicinal.server.config.NodeConfiguration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What a node knows of the others, and of the logs that they keep together. */
final class ClusterStatus {
  private ClusterStatus() {}

  static ClusterResponse of(
      NodeConfiguration.Cluster cluster, ShardedDatabase database, ReadLevel level) {
    // The default has no more keys than the command line of the first release accepts.
    boolean latest = level == ReadLevel.LINEARIZABLE && !cluster.members().isEmpty();
    if (latest) {
      database.admin().catchUp();
    }
    Map<String, Duration> silences = database.status().silences();
    ClusterVersions versions = database.status().versions();
    return new ClusterResponse(
        cluster.members().isEmpty() ? null : cluster.name(),
        database.status().nodes().stream()
            .map(node -> document(node, cluster.node(), silences))
            .toList(),
        database.status().logs().stream().map(ClusterStatus::document).toList(),
        shards(latest ? database.status().placement() : database.status().shardNodes()),
        splits(database.admin().pendingSplits()),
        cluster.members().isEmpty()
            ? null
            : new VersionsResponse(versions.agreed(), versions.nodes()),
        latest ? database.status().voters() : null);
  }

  private static @Nullable List<SplitRequest> splits(Map<String, Integer> pending) {
    return pending.isEmpty()
        ? null
        : pending.entrySet().stream()
            .map(each -> new SplitRequest(each.getKey(), each.getValue()))
            .toList();
  }

  private static @Nullable List<ShardJson> shards(Map<String, List<ShardNodes>> spread) {
    List<ShardJson> shards = new ArrayList<>();
    spread.forEach((collection, nodes) -> {
      for (int shard = 0; shard < nodes.size(); shard++) {
        ShardNodes each = nodes.get(shard);
        shards.add(
            new ShardJson(
                collection,
                shard,
                each.replicas(),
                each.joining().isEmpty() ? null : each.joining(),
                each.leaving().isEmpty() ? null : each.leaving()));
      }
    });
    return shards.isEmpty() ? null : shards;
  }

  private static MemberJson document(
      ClusterNode node, String self, Map<String, Duration> silences) {
    return new MemberJson(
        node.name(),
        node.host() + ":" + node.port(),
        node.name().equals(self),
        Optional.ofNullable(silences.get(node.name())).map(Duration::toSeconds).orElse(null),
        node.drained() ? true : null,
        node.hasZone() ? node.zone() : null,
        node.maintenance() ? true : null);
  }

  private static LogJson document(LogStatus log) {
    return new LogJson(
        log.name(),
        log.leader().orElse(null),
        log.committed(),
        log.applied(),
        log.problem().orElse(null));
  }
}
