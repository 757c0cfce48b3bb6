package io.vicinal.server;

import io.vicinal.api.ChangeRange;
import io.vicinal.api.ChangeSelection;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.PartOwner;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.ShardContents;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.StagedPart;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.api.internal.search.QueryEmbedder;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.backup.EmbeddingCheckpoint;
import io.vicinal.cluster.job.Job;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.shared.UploadGate;
import io.vicinal.cluster.shared.version.SharedVersions;
import io.vicinal.cluster.transaction.ShardedStaging;
import io.vicinal.cluster.transaction.StoreUploads;
import io.vicinal.core.catalog.ClusterNode;
import io.vicinal.core.catalog.ShardNodes;
import io.vicinal.core.shared.JobFolder;
import io.vicinal.protocol.DigestJson;
import io.vicinal.protocol.ShardList;
import io.vicinal.protocol.ShardList.ShardDescription;
import io.vicinal.protocol.backfill.BackfillRequest;
import io.vicinal.protocol.backfill.FillRequest;
import io.vicinal.protocol.collection.ModelChangeReport;
import io.vicinal.protocol.collection.ModelChangeRequest;
import io.vicinal.protocol.collection.PurgeDocument;
import io.vicinal.protocol.collection.VersionLease;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.json.Required;
import io.vicinal.protocol.transaction.UploadRequest;
import io.vicinal.protocol.transaction.UploadTicket;
import io.vicinal.server.access.NodeAliases;
import io.vicinal.server.backfill.Backfills;
import io.vicinal.server.backup.ConfiguredStore;
import io.vicinal.server.backup.PurgeJobs;
import io.vicinal.server.flight.collection.AliasTable;
import io.vicinal.server.flight.collection.BatchCollection;
import io.vicinal.server.flight.collection.BatchDatabase;
import io.vicinal.server.flight.scan.BatchSource;
import io.vicinal.server.model.ModelChanges;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;

/** A sharded database as Flight needs it: its batches go through without becoming records. */
final class ShardedBatches implements BatchDatabase {
  private final ShardedDatabase database;
  private final UnaryOperator<ShardedCollection> view;
  private final List<ConfiguredStore> stores;
  private final Backfills backfills;
  private final ModelChanges modelChanges;

  ShardedBatches(
      ShardedDatabase database,
      QueryEmbedder embedder,
      List<ConfiguredStore> stores,
      Backfills backfills,
      ModelChanges modelChanges) {
    this(
        database,
        stores,
        backfills,
        modelChanges,
        collection -> collection.embeddingWith(embedder));
  }

  private ShardedBatches(
      ShardedDatabase database,
      List<ConfiguredStore> stores,
      Backfills backfills,
      ModelChanges modelChanges,
      UnaryOperator<ShardedCollection> view) {
    this.stores = stores;
    this.backfills = backfills;
    this.modelChanges = modelChanges;
    this.database = database;
    this.view = view;
  }

  /** The same, whose searches pass the result caches of all nodes by. */
  ShardedBatches withoutCache() {
    ReadOptions uncached = ReadOptions.DEFAULT.withoutCache();
    return new ShardedBatches(
        database,
        stores,
        backfills,
        modelChanges,
        collection -> view.apply(collection).reading(uncached));
  }

  @Override
  public VectorDatabase database() {
    return database;
  }

  @Override
  public EmbeddingCheckpoint embeddingCheckpoint(String collection) {
    return database.admin().embeddingCheckpoint(collection);
  }

  @Override
  public AliasTable aliases() {
    return new NodeAliases(database.admin().aliases(), database::apiKeys);
  }

  @Override
  public String resolveLatest(String name) {
    return database.admin().aliases().resolveLatest(name);
  }

  @Override
  public String resolve(String name) {
    return database.admin().aliases().resolve(name);
  }

  @Override
  public BatchCollection collection(String name) {
    return new Batches(
        view.apply(database.collection(name)), database, stores, backfills, modelChanges);
  }

  private record Batches(
      ShardedCollection sharded,
      ShardedDatabase cluster,
      List<ConfiguredStore> stores,
      Backfills backfills,
      ModelChanges modelChanges)
      implements BatchCollection {
    @Override
    public VectorCollection collection() {
      return sharded;
    }

    @Override
    public BatchCollection reading(ReadOptions options) {
      return new Batches(sharded.reading(options), cluster, stores, backfills, modelChanges);
    }

    @Override
    public void requireNamesOf(int schemaId, IntPredicate isRead) {
      sharded.requireNamesOf(schemaId, isRead);
    }

    @Override
    public Optional<SchemaHistory> schemas() {
      return Optional.of(sharded.schemas());
    }

    @Override
    public List<Integer> columnIds() {
      return sharded.columnIds();
    }

    @Override
    public BatchCollection atSchema(int id) {
      return new Batches(sharded.atSchema(id), cluster, stores, backfills, modelChanges);
    }

    @Override
    public int shards() {
      return sharded.shards();
    }

    @Override
    public int firstShards() {
      return cluster.admin().shardsBeforeSplits(sharded.spec());
    }

    @Override
    public WriteResult write(VectorSchemaRoot batch) {
      return sharded.writeBatch(batch);
    }

    @Override
    public List<WriteResult> writeLeading(List<VectorSchemaRoot> batches) {
      return sharded.writeLeading(batches);
    }

    @Override
    public WriteResult commit(TransactionId transaction, VectorSchemaRoot batch) {
      return sharded.commitBatch(transaction, batch);
    }

    @Override
    public BatchSource scan(int shard, ScanRequest request, BufferAllocator allocator) {
      return BatchSource.of(sharded.scanBatches(shard, request, allocator));
    }

    @Override
    public BatchSource scanChanges(
        ChangeRange range, ChangeSelection selection, BufferAllocator allocator) {
      return BatchSource.of(sharded.scanChanges(range, selection, allocator));
    }

    @Override
    public BatchSource scanSplit(
        int shard, int before, ScanRequest request, BufferAllocator allocator) {
      return BatchSource.of(sharded.scanBatches(shard, before, request, allocator));
    }

    @Override
    public BatchSource scanDigests(
        int shard, int before, ScanRequest request, DigestJson wanted, BufferAllocator allocator) {
      return BatchSource.of(sharded.scanDigests(shard, before, request, wanted, allocator));
    }

    @Override
    public ShardedStaging staging() {
      return sharded.staging();
    }

    @Override
    public ShardList describeShards() {
      List<ShardContents> contents = sharded.contents();
      List<ShardNodes> placed =
          cluster.status().shardNodes().getOrDefault(sharded.spec().name(), List.of());
      if (!placed.isEmpty() && placed.size() != contents.size()) {
        throw new VicinalException(
            ErrorCode.UNAVAILABLE, "collection '" + sharded.name() + "' is being split; ask again");
      }
      List<String> everywhere = cluster.status().nodes().stream().map(ClusterNode::name).toList();
      List<ShardDescription> shards = new ArrayList<>();
      for (int shard = 0; shard < contents.size(); shard++) {
        List<String> nodes = placed.isEmpty() ? everywhere : placed.get(shard).replicas();
        shards.add(new ShardDescription(shard, nodes, contents.get(shard)));
      }
      return new ShardList(shards);
    }

    @Override
    public Optional<UUID> uuid() {
      return Optional.of(sharded.uuid());
    }

    @Override
    public boolean raisesPropertyLimit() {
      return cluster.admin().features().isInUse(Feature.WRITER_ENTRIES);
    }

    @Override
    public int compact() {
      return sharded.compact();
    }

    @Override
    public Record backfill(BackfillRequest request) {
      return request.wantsEstimate()
          ? backfills.estimate(sharded.name(), request.field())
          : backfills.await(backfills.start(sharded.name(), request));
    }

    @Override
    public WriteResult fillVectors(FillRequest vectors) {
      return sharded.fillVectors(vectors.field(), vectors.toFills(sharded.schema()));
    }

    @Override
    public ModelChangeReport changeModel(ModelChangeRequest request) {
      Job job = modelChanges.start(sharded.name(), request);
      return Json.read(job.await(), ModelChangeReport.class, "the result of job " + job.id());
    }

    @Override
    public VersionLease leaseVersion(Duration keep) {
      SnapshotAddress.requireCollection(sharded.name());
      SharedVersions versions = cluster.admin().shared().versions();
      return new VersionLease(
          versions.areEncrypted() ? null : versions.publish(sharded.name(), keep).manifest());
    }

    @Override
    public UploadTicket beginUpload(UploadRequest request) {
      UploadGate gate = cluster.admin().shared().uploads();
      return sharded.withUploads(uploads -> {
        JobFolder folder = gate.begin(uploads, named(request));
        return new UploadTicket(folder.job(), folder.path(), uploads.schemaId());
      });
    }

    @Override
    public StagedPart stageUpload(UploadRequest request) {
      StagedPart upload = new StagedPart(Required.present(request.upload(), "upload"));
      UploadGate gate = cluster.admin().shared().uploads();
      return sharded.withUploads(uploads -> gate.stage(uploads, named(request), upload));
    }

    private static StoreUploads.Request named(UploadRequest request) {
      return new StoreUploads.Request(
          new PartOwner(request.owner()), request.shard(), request.shards(), request.duration());
    }

    @Override
    public PurgeDocument purge() {
      Job job = new PurgeJobs(cluster.admin(), stores).start(sharded.name());
      return Json.read(job.await(), PurgeDocument.class, "the result of job " + job.id());
    }
  }
}
