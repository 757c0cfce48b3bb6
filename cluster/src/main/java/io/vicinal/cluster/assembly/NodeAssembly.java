package io.vicinal.cluster.assembly;

import io.vicinal.cluster.alter.DroppedCollections;
import io.vicinal.cluster.backup.BackupRestore;
import io.vicinal.cluster.backup.StagedCollections;
import io.vicinal.cluster.collection.CollectionLifecycle;
import io.vicinal.cluster.collection.DiskRelief;
import io.vicinal.cluster.collection.FenceRemoval;
import io.vicinal.cluster.collection.OpenCollections;
import io.vicinal.cluster.disk.DiskGuard;
import io.vicinal.cluster.disk.GuardedLogs;
import io.vicinal.cluster.health.HealthMonitor;
import io.vicinal.cluster.health.Heartbeats;
import io.vicinal.cluster.health.MonitoredLogs;
import io.vicinal.cluster.job.Jobs;
import io.vicinal.cluster.job.LocalJobs;
import io.vicinal.cluster.job.LocalPurges;
import io.vicinal.cluster.job.Purges;
import io.vicinal.cluster.membership.ClusterKey;
import io.vicinal.cluster.membership.JoinHandshake;
import io.vicinal.cluster.membership.Membership;
import io.vicinal.cluster.membership.NodeFile;
import io.vicinal.cluster.metadata.CatalogTransfer;
import io.vicinal.cluster.metadata.MetadataLog;
import io.vicinal.cluster.node.Closer;
import io.vicinal.cluster.node.DatabaseThreads;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.placement.Placement;
import io.vicinal.cluster.raft.BudgetedLogs;
import io.vicinal.cluster.raft.EncryptedLogs;
import io.vicinal.cluster.raft.ProcessLimit;
import io.vicinal.cluster.raft.ReplicatedLogs;
import io.vicinal.cluster.raft.ratis.RatisVersion;
import io.vicinal.cluster.rebalance.AutoBalancer;
import io.vicinal.cluster.rebalance.AutoSplitter;
import io.vicinal.cluster.rebalance.RaftReconfiguration;
import io.vicinal.cluster.rebalance.Rebalancer;
import io.vicinal.cluster.replica.ShardContext;
import io.vicinal.cluster.replica.ShardMode;
import io.vicinal.cluster.replica.StateOffers;
import io.vicinal.cluster.scrub.Scrub;
import io.vicinal.cluster.search.remote.ShardRequestHandler;
import io.vicinal.cluster.shared.SharedSegments;
import io.vicinal.cluster.shared.store.BackedDisk;
import io.vicinal.cluster.shared.store.SharedLocation;
import io.vicinal.cluster.split.SplitCoordinator;
import io.vicinal.cluster.split.SplitParticipant;
import io.vicinal.cluster.split.SplitPreflight;
import io.vicinal.cluster.upgrade.GatedLogs;
import io.vicinal.cluster.upgrade.MembersFile;
import io.vicinal.cluster.upgrade.VersionAgreement;
import io.vicinal.core.bulk.SegmentUpload;
import io.vicinal.core.catalog.Catalog;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.DataDirectory;
import io.vicinal.core.encryption.KeyRing;
import io.vicinal.core.engine.ExpiryClock;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.io.DamageRemedy;
import io.vicinal.core.io.StorageDirectory;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.apache.arrow.memory.BufferAllocator;

/**
 * Starts the features of a node in their order, and registers each for closing in the reverse one.
 * If a step fails, everything that was started is closed. Used once, by one thread.
 */
public final class NodeAssembly {
  private final ShardedOptions options;
  private final Membership membership;
  private final Deployment deployment;
  private final DatabaseThreads threads;
  private final Optional<SharedLocation> sharedLocation;
  private final Closer closer = new Closer();

  /** An assembly that takes the threads over, of a node without a store of shared segments. */
  public NodeAssembly(ShardedOptions options, Membership membership, DatabaseThreads threads) {
    this(options, membership, threads, Optional.empty());
  }

  /**
   * An assembly that takes the threads over, of a node that may have a store of shared segments.
   */
  public NodeAssembly(
      ShardedOptions options,
      Membership membership,
      DatabaseThreads threads,
      Optional<SharedLocation> sharedLocation) {
    this.sharedLocation = sharedLocation;
    this.options = options;
    this.membership = membership;
    this.deployment = Deployment.of(membership);
    this.threads = threads;
  }

  /** Starts Apache Ratis for the logs of the node in a data directory. */
  public ReplicatedLogs startLogs(Path home, NodeFile node) {
    return deployment.startLogs(home.resolve(DataDirectory.NODE_LOGS), node, options.log());
  }

  /**
   * Locks a data directory and starts the node in it.
   *
   * @param allocator is closed with the node, also when this fails
   * @param startLogs starts what keeps the logs, as {@link #startLogs} does
   */
  public NodeParts start(
      StorageDirectory home,
      BufferAllocator allocator,
      Function<NodeFile, ReplicatedLogs> startLogs) {
    DatabaseMemory memory = new DatabaseMemory(home.location(), allocator);
    closer.add(memory::release);
    closer.add(threads::close);
    try {
      RatisVersion.requireTested();
      DataDirectory.NODE.require(home);
      DiskGuard disk =
          new DiskGuard(
              home, membership.node(), options.budget().growing()::unsealedBytes, System::nanoTime);
      // Even the lock needs room.
      disk.start();
      closer.add(home.lock()::close);
      BackedDisk backed = new BackedDisk(home, sharedLocation, options);
      KeyRing keys = options.encryption().open(backed.directory());
      backed.deleteFormerPages();
      closer.add(backed::close);
      return DamageRemedy.advising(
          damageRemedy(), () -> startFeatures(openStorage(keys, disk, memory, startLogs), backed));
    } catch (RuntimeException | Error e) {
      closer.runAfter(e);
      throw e;
    }
  }

  ShardedOptions options() {
    return options;
  }

  DatabaseThreads threads() {
    return threads;
  }

  Closer closer() {
    return closer;
  }

  /** Damage to a collection closes only that, so what ends a start is in the node's own files. */
  private String damageRemedy() {
    return membership.members().size() > 1
        ? DamageRemedy.ofMember(membership.node())
        : DamageRemedy.ONLY_NODE;
  }

  private NodeStorage openStorage(
      KeyRing keys,
      DiskGuard disk,
      DatabaseMemory memory,
      Function<NodeFile, ReplicatedLogs> startLogs) {
    StorageDirectory directory = keys.files();
    boolean isNew = !directory.exists(Catalog.FILE) && !directory.exists(DataDirectory.NODE_FILE);
    NodeFile identity = deployment.identity(directory);
    Catalog catalog = Catalog.open(directory);
    directory.subdirectory(DataDirectory.NODE_LOGS);
    MembersFile known = MembersFile.open(directory, Feature.NEWEST_VERSION);
    ShardContext context =
        ShardContext.of(
            deployment.shardMode(),
            new ShardContext.NodeDisk(directory, disk),
            options,
            membership,
            memory,
            threads,
            known::agreed);
    SegmentUpload.deleteAll(context.uploads());
    OpenCollections collections =
        new OpenCollections(directory, context, deployment.collectionMode(), options);
    closer.add(collections::close);
    ReplicatedLogs encrypted = EncryptedLogs.over(startLogs.apply(identity), keys);
    ReplicatedLogs started =
        new BudgetedLogs(encrypted, options.budget(), ProcessLimit.ofProcess());
    closer.add(started::close);
    VersionAgreement versions =
        new VersionAgreement(known, membership.node(), context.nodes()::names, started.peers());
    if (isNew && deployment.shardMode() == ShardMode.STANDALONE) {
      // It has no former release to return to.
      versions.use(Feature.NEWEST_VERSION);
    }
    Heartbeats heartbeats = new Heartbeats(started.peers());
    ReplicatedLogs guarded = new GuardedLogs(started, disk);
    ReplicatedLogs logs = new MonitoredLogs(new GatedLogs(guarded, versions), heartbeats);
    context.nodes().follow(catalog.nodes(), logs::connect);
    return new NodeStorage(
        keys, identity, catalog, context, collections, known, versions, heartbeats, logs);
  }

  private NodeParts startFeatures(NodeStorage storage, BackedDisk disk) {
    ReplicatedLogs logs = storage.logs();
    OpenCollections collections = storage.collections();
    JoinHandshake handshake = deployment.handshake(storage);
    PeerRequestHandler requests =
        new PeerRequestHandler(
            handshake, storage.keys(), storage.versions(), storage.heartbeats(), storage.logs());
    logs.answer(requests);
    ClusterKey key =
        new ClusterKey(storage.keys(), membership.node(), storage.context().nodes(), logs.peers());
    NodeFile node = deployment.join(handshake, key.forJoining());
    CollectionLifecycle lifecycle = openCollections(storage, openMetadata(node, storage, requests));

    RaftReconfiguration members = new RaftReconfiguration(storage.context(), logs.peers());
    closer.add(members::close);
    SplitParticipant participant = new SplitParticipant(lifecycle, collections, storage.prepared());
    SplitCoordinator splits =
        new SplitCoordinator(
            lifecycle, collections, participant, deployment.splitQuorum(participant, logs.peers()));
    startMaintenance(collections, splits, new FenceRemoval(lifecycle, collections));
    threads.repeat(
        new DiskRelief(storage.context(), collections, logs.peers(), node.cluster())::advance);
    Optional<Rebalancer> rebalancer =
        deployment.startClusterTasks(this, storage, lifecycle, handshake, members);
    BackupRestore backups =
        new BackupRestore(
            lifecycle, collections, storage.prepared(), membership.node(), logs.peers());
    StagedCollections staged = new StagedCollections(lifecycle, backups, collections.clock());
    threads.repeat(staged::dropExpired);
    DroppedCollections dropped =
        new DroppedCollections(lifecycle, new ExpiryClock(collections.clock()));
    threads.repeat(dropped::deleteExpired);

    LocalJobs local = LocalJobs.open(membership.node(), storage.directory(), collections.clock());
    closer.add(local::close);
    Jobs jobs = new Jobs(local, storage.context().nodes()::names, logs.peers());
    LocalPurges purges = servePeers(requests, storage, lifecycle, participant, jobs, disk);
    agreeOnVersion(storage.versions(), collections);
    threads.repeat(() -> agreeOnVersion(storage.versions(), collections));
    rebalancer.ifPresent(present -> present.nodes().announceZone());
    Scrub scrub = new Scrub(collections, logs, lifecycle.metadata().cluster());
    closer.add(scrub::close);
    SplitPreflight preflight = new SplitPreflight(participant, jobs);
    return new NodeParts(
        key,
        storage.context(),
        storage.versions(),
        collections,
        lifecycle,
        splits,
        rebalancer,
        rebalancer.map(each -> startAutoBalancer(storage, lifecycle, each, splits, preflight)),
        backups,
        staged,
        dropped,
        jobs,
        monitorHealth(storage, lifecycle.metadata()),
        scrub,
        purges.shared(),
        new Purges(purges, jobs),
        storage::dataDirectories,
        threads,
        closer);
  }

  private SharedSegments startSharing(
      NodeStorage storage, CollectionLifecycle lifecycle, StateOffers offers, BackedDisk disk) {
    SharedSegments.Cluster cluster =
        new SharedSegments.Cluster(
            membership.node(),
            storage.context().nodes()::names,
            storage::dataDirectories,
            storage.logs().peers());
    SharedSegments shared =
        new SharedSegments(lifecycle, storage.collections(), offers, disk, cluster);
    // Also before the replicas are closed, which would wait for their reads of the store.
    closer.add(disk::close);
    closer.add(shared::close);
    threads.repeat(shared::advance);
    return shared;
  }

  private AutoBalancer startAutoBalancer(
      NodeStorage storage,
      CollectionLifecycle lifecycle,
      Rebalancer rebalancer,
      SplitCoordinator splits,
      SplitPreflight preflight) {
    AutoBalancer balancer =
        new AutoBalancer(
            lifecycle.metadata(),
            storage.context().nodes(),
            rebalancer,
            new AutoSplitter(preflight::obstacle, splits::split),
            () ->
                storage.versions().allows(Feature.BALANCING) && storage.heartbeats().areAllSound());
    closer.add(threads.repeatApart("balance", balancer::advance));
    return balancer;
  }

  private HealthMonitor monitorHealth(NodeStorage storage, MetadataLog metadata) {
    HealthMonitor monitor =
        new HealthMonitor(
            storage.context(),
            storage.logs(),
            storage.heartbeats(),
            metadata,
            storage.collections());
    closer.add(threads.repeatApart("health", monitor::advance));
    return monitor;
  }

  private MetadataLog openMetadata(
      NodeFile node, NodeStorage storage, PeerRequestHandler requests) {
    CatalogTransfer transfer =
        new CatalogTransfer(node.cluster(), storage.logs().peers(), storage.keys());
    MetadataLog metadata = deployment.openMetadata(node, storage, transfer);
    requests.offerCatalog(metadata);
    metadata.awaitReady();
    return metadata;
  }

  private CollectionLifecycle openCollections(NodeStorage storage, MetadataLog metadata) {
    deleteOrphans(storage, metadata);
    closer.add(storage.collections()::closeWrites);
    CollectionLifecycle lifecycle =
        new CollectionLifecycle(
            storage.directory().location(),
            metadata,
            storage.collections(),
            storage.logs(),
            storage.context());
    lifecycle.followLatest();
    return lifecycle;
  }

  /** Deletes what there still is of shards that were dropped, and of those that never came. */
  private void deleteOrphans(NodeStorage storage, MetadataLog metadata) {
    storage.catalog().deleteOrphans();
    List<CatalogEntry> entries = metadata.entries();
    Set<UUID> shards = Placement.groups(entries, membership.node());
    Set<UUID> orphans = new HashSet<>(storage.logs().onDisk());
    orphans.remove(metadata.cluster());
    orphans.removeAll(shards);
    orphans.forEach(storage.logs()::delete);
    storage.context().begun().retain(shards);
    storage.prepared().deleteOrphans(entries);
  }

  private void startMaintenance(
      OpenCollections collections, SplitCoordinator splits, FenceRemoval fences) {
    closer.add(splits::close);
    closer.add(fences::close);
    closer.add(threads::stopRepeating);
    threads.repeat(() -> collections.maintainLogs(System.nanoTime()));
    threads.repeat(collections::closeDamaged);
    threads.repeat(collections::forgetExpiredSnapshots);
    threads.repeat(collections::advanceHighWaterMark);
    threads.repeat(() -> collections.maintainTransactions(System.nanoTime()));
    threads.repeat(splits::advance);
    threads.repeat(fences::advance);
  }

  /** Returns what tells the other nodes, and this one, how far its purges are. */
  private LocalPurges servePeers(
      PeerRequestHandler requests,
      NodeStorage storage,
      CollectionLifecycle lifecycle,
      SplitParticipant participant,
      Jobs jobs,
      BackedDisk disk) {
    StateOffers offers = StateOffers.open(storage.directory());
    threads.repeat(offers::endAbandoned);
    ShardRequestHandler reads =
        new ShardRequestHandler(storage.context().memory(), options.budget(), threads.searchers());
    closer.add(reads::close);
    threads.repeat(reads::endAbandoned);
    OpenCollections collections = storage.collections();
    SharedSegments shared = startSharing(storage, lifecycle, offers, disk);
    LocalPurges purges = new LocalPurges(lifecycle, collections, offers, shared);
    PeerRequestHandler.Tasks tasks = new PeerRequestHandler.Tasks(jobs, purges, shared);
    requests.begin(lifecycle, collections, offers, reads, storage.prepared(), participant, tasks);
    return purges;
  }

  /** A node whose new release cannot open a collection stays able to go back to the former one. */
  private static void agreeOnVersion(VersionAgreement versions, OpenCollections collections) {
    if (versions.takesPart()
        || (collections.unopened().isEmpty() && collections.damagedReplicas().isEmpty())) {
      versions.advance();
    }
  }
}
