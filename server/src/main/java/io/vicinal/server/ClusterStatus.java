package io.vicinal.server;

import io.vicinal.api.ReadLevel;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.raft.LogStatus;
import io.vicinal.cluster.upgrade.ClusterVersions;
import io.vicinal.core.catalog.ClusterNode;
import io.vicinal.core.catalog.ShardNodes;
import io.vicinal.protocol.cluster.ClusterDocument;
import io.vicinal.protocol.cluster.ClusterDocument.LogDocument;
import io.vicinal.protocol.cluster.ClusterDocument.MemberDocument;
import io.vicinal.protocol.cluster.ClusterDocument.ShardDocument;
import io.vicinal.protocol.cluster.SplitDocument;
import io.vicinal.protocol.cluster.VersionsDocument;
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

  static ClusterDocument of(
      NodeConfiguration.Cluster cluster, ShardedDatabase database, ReadLevel level) {
    // The default has no more keys than the command line of the first release accepts.
    boolean latest = level == ReadLevel.LINEARIZABLE && !cluster.members().isEmpty();
    if (latest) {
      database.admin().catchUp();
    }
    Map<String, Duration> silences = database.status().silences();
    ClusterVersions versions = database.status().versions();
    return new ClusterDocument(
        cluster.members().isEmpty() ? null : cluster.name(),
        database.status().nodes().stream()
            .map(node -> document(node, cluster.node(), silences))
            .toList(),
        database.status().logs().stream().map(ClusterStatus::document).toList(),
        shards(latest ? database.status().placement() : database.status().shardNodes()),
        splits(database.admin().pendingSplits()),
        cluster.members().isEmpty()
            ? null
            : new VersionsDocument(versions.agreed(), versions.nodes()),
        latest ? database.status().voters() : null);
  }

  private static @Nullable List<SplitDocument> splits(Map<String, Integer> pending) {
    return pending.isEmpty()
        ? null
        : pending.entrySet().stream()
            .map(each -> new SplitDocument(each.getKey(), each.getValue()))
            .toList();
  }

  private static @Nullable List<ShardDocument> shards(Map<String, List<ShardNodes>> spread) {
    List<ShardDocument> shards = new ArrayList<>();
    spread.forEach(
        (collection, nodes) -> {
          for (int shard = 0; shard < nodes.size(); shard++) {
            ShardNodes each = nodes.get(shard);
            shards.add(
                new ShardDocument(
                    collection,
                    shard,
                    each.replicas(),
                    each.joining().isEmpty() ? null : each.joining(),
                    each.leaving().isEmpty() ? null : each.leaving()));
          }
        });
    return shards.isEmpty() ? null : shards;
  }

  private static MemberDocument document(
      ClusterNode node, String self, Map<String, Duration> silences) {
    return new MemberDocument(
        node.name(),
        node.host() + ":" + node.port(),
        node.name().equals(self),
        Optional.ofNullable(silences.get(node.name())).map(Duration::toSeconds).orElse(null),
        node.drained() ? true : null,
        node.hasZone() ? node.zone() : null,
        node.maintenance() ? true : null);
  }

  private static LogDocument document(LogStatus log) {
    return new LogDocument(
        log.name(),
        log.leader().orElse(null),
        log.committed(),
        log.applied(),
        log.problem().orElse(null));
  }
}
