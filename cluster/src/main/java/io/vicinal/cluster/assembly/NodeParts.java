package io.vicinal.cluster.assembly;

import io.vicinal.cluster.alter.DroppedCollections;
import io.vicinal.cluster.backup.BackupRestore;
import io.vicinal.cluster.backup.StagedCollections;
import io.vicinal.cluster.collection.CollectionLifecycle;
import io.vicinal.cluster.collection.OpenCollections;
import io.vicinal.cluster.health.HealthMonitor;
import io.vicinal.cluster.job.Jobs;
import io.vicinal.cluster.job.Purges;
import io.vicinal.cluster.membership.ClusterKey;
import io.vicinal.cluster.metadata.MetadataLog;
import io.vicinal.cluster.node.Closer;
import io.vicinal.cluster.node.DatabaseThreads;
import io.vicinal.cluster.rebalance.AutoBalancer;
import io.vicinal.cluster.rebalance.Rebalancer;
import io.vicinal.cluster.replica.ShardContext;
import io.vicinal.cluster.scrub.Scrub;
import io.vicinal.cluster.shared.SharedSegments;
import io.vicinal.cluster.split.SplitCoordinator;
import io.vicinal.cluster.upgrade.VersionAgreement;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * The features of a running node, which the facade calls.
 *
 * @param key encrypts the files
 * @param context what the shards share
 * @param rebalancer absent on a standalone node
 * @param closer closes all of them, in the right order
 */
public record NodeParts(
    ClusterKey key,
    ShardContext context,
    VersionAgreement versions,
    OpenCollections collections,
    CollectionLifecycle lifecycle,
    SplitCoordinator splits,
    Optional<Rebalancer> rebalancer,
    Optional<AutoBalancer> autoBalancer,
    BackupRestore backups,
    StagedCollections staged,
    DroppedCollections dropped,
    Jobs jobs,
    HealthMonitor health,
    Scrub scrub,
    SharedSegments shared,
    Purges purges,
    Supplier<Set<UUID>> dataDirectories,
    DatabaseThreads threads,
    Closer closer) {
  /** The log of the catalog. */
  public MetadataLog metadata() {
    return lifecycle.metadata();
  }
}
