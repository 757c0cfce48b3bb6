package io.vicinal.cluster.replica;

import io.vicinal.cluster.node.Futures;
import io.vicinal.cluster.raft.LogEvidence;
import io.vicinal.cluster.raft.ReplicatedLog;
import io.vicinal.cluster.raft.ReplicatedLogs;
import io.vicinal.core.engine.KnownSchemas;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.EngineOptions;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

/** How a node opens its shards: as the only replica of each, or as one of several. */
public enum ShardMode {
  /** The shards of a standalone node. */
  STANDALONE {
    @Override
    EngineOptions engineOptions(EngineOptions options) {
      return options;
    }

    @Override
    public void prepare(ShardLocation home) {
      // No state comes from another node.
    }

    @Override
    void requireLog(ShardLocation home, ShardStateMachine machine, Set<UUID> onDisk) {
      LogEvidence evidence = LogEvidence.of(machine);
      (home.context().begun().contains(home.group()) ? evidence.begun() : evidence)
          .requireLog(home.group(), onDisk, home.name(), home.location());
    }

    @Override
    void awaitSchema(KnownSchemas schemas, int id, String shard) {
      // The catalog had it before any entry named it.
    }

    @Override
    LocalShard create(OpenReplica replica) {
      return new StandaloneShard(replica);
    }

    @Override
    public void awaitOpened(LocalShard shard) {
      shard.awaitServed();
    }
  },

  /** The shards of a cluster node. */
  REPLICATED {
    // Snapshots expire through the log, so that all replicas have the same ones.
    @Override
    EngineOptions engineOptions(EngineOptions options) {
      return options.keepingExpired();
    }

    @Override
    public void prepare(ShardLocation home) {
      home.incoming().settle();
    }

    @Override
    void requireLog(ShardLocation home, ShardStateMachine machine, Set<UUID> onDisk) {
      // Without a mark it is the state of another member, and this one begins a log behind it.
      if (machine.highWaterMark().isPresent()) {
        LogEvidence.of(machine).requireLog(home.group(), onDisk, home.name(), home.location());
      }
    }

    @Override
    void awaitSchema(KnownSchemas schemas, int id, String shard) {
      if (!schemas.history().has(id)) {
        Futures.await(schemas.known(id), "schema " + id + " of " + shard);
      }
    }

    @Override
    LocalShard create(OpenReplica replica) {
      return new ReplicatedShard(replica);
    }

    @Override
    public void awaitOpened(LocalShard shard) {
      // It needs the other members to become ready; reads wait for that.
    }
  };

  /** Completes or undoes what a crash has interrupted in a shard's directory. */
  public abstract void prepare(ShardLocation home);

  /**
   * Opens a shard, or creates an empty one; it is complete when it is {@link LocalShard#ready}.
   *
   * @param lacking is told which member has what the log has not any more
   * @throws io.vicinal.core.io.DamagedFileException when the manifest is gone, or the log, or both;
   *     see {@link LogEvidence} and {@link InitializedShards}
   */
  public LocalShard open(ShardLocation home, ReplicatedLogs logs, Consumer<String> lacking) {
    Set<UUID> onDisk = logs.onDisk();
    if (!home.hasManifest()) {
      LogEvidence.requireNoLog(home.group(), onDisk, home.firstManifest());
      home.context().begun().requireNew(home.group(), home.firstManifest());
    }
    CollectionEngine engine = home.openEngine();
    try {
      HighWaterMark mark = HighWaterMark.open(home.directory(), home.group());
      ShardStateMachine machine =
          new ShardStateMachine(
              home.name(), engine, home.context().memory().allocator(), mark, lacking, this);
      requireLog(home, machine, onDisk);
      ReplicatedLog log = logs.open(home.log(), machine);
      LocalShard shard = create(new OpenReplica(home, engine, machine, log, mark, logs.peers()));
      shard.start();
      return shard;
    } catch (RuntimeException e) {
      engine.close();
      throw e;
    }
  }

  /** Waits until a shard is as far as the opening of its collection needs it; throws why not. */
  public abstract void awaitOpened(LocalShard shard);

  abstract EngineOptions engineOptions(EngineOptions options);

  /** Refuses a shard whose log is gone. */
  abstract void requireLog(ShardLocation home, ShardStateMachine machine, Set<UUID> onDisk);

  /** Waits until the catalog of this node has a schema that an entry of a shard's log names. */
  abstract void awaitSchema(KnownSchemas schemas, int id, String shard);

  abstract LocalShard create(OpenReplica replica);
}
