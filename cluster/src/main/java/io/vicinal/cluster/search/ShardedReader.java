package io.vicinal.cluster.search;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CollectionStatistics;
import io.vicinal.api.CommitSummary;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Projection;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.ShardContents;
import io.vicinal.api.Snapshot;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.internal.address.LastWrite;
import io.vicinal.api.internal.scan.OrderedScan;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.cluster.placement.Placement;
import io.vicinal.cluster.search.remote.DigestScan;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.cluster.transaction.AtomicRead;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.core.engine.collection.ShardReader;
import io.vicinal.core.engine.scan.IdPartition;
import io.vicinal.core.key.KeyShards;
import io.vicinal.core.key.ShardKeys;
import io.vicinal.core.transaction.WriterListing;
import io.vicinal.protocol.DigestJson;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.arrow.memory.BufferAllocator;

/**
 * Reads one shard layout of a collection, or a snapshot of it. Reads of several shards see each
 * transaction whole. Thread safe.
 *
 * @param version of that specification's schema
 * @param shards in their order; an element is replaced when its shard moves
 * @param sequenceBase the sequence numbers that earlier layouts used
 * @param snapshot that is read in place of the current records
 * @param options of the caller, if it gave any
 * @param searchers the threads for shards on this node
 */
public record ShardedReader(
    CollectionSpec spec,
    SchemaVersion version,
    List<ShardAccess> shards,
    long sequenceBase,
    Optional<Snapshot> snapshot,
    Optional<ReadOptions> options,
    Executor searchers) {

  /** The last transaction of a writer. */
  public CommitSummary lastCommit(String writer) {
    TransactionId.checkWriter(writer);
    awaitLatest(shards);
    CommitSummary last = reader(0).lastCommit(writer);
    if (last.number() > 0 && snapshot.isEmpty()) {
      AtomicRead.awaitDecided(shards);
    }
    return last;
  }

  /** The last of all acknowledged writes; empty while some node logs no times. */
  public Optional<LastWrite> lastWrite() {
    if (!shards.get(0).writer().tellsLastWrite()) {
      return Optional.empty();
    }
    ShardAccess.awaitLatest(shards);
    return shards.stream()
        .map(ShardAccess::lastWrite)
        .reduce(LastWrite::and)
        .map(last -> last.countedFrom(sequenceBase));
  }

  /** The writers of transactions, with every acknowledged commit. */
  public WriterListing writers() {
    awaitLatest(shards.subList(0, 1));
    return reader(0).writers();
  }

  /** Looks records up by id, with every acknowledged write. */
  public List<VectorRecord> get(List<RecordId> ids, Projection projection) {
    if (shards.size() == 1) {
      awaitLatest(shards);
      return reader(0).get(ids, projection);
    }
    ids.forEach(spec.schema()::checkId);
    Map<Integer, List<RecordId>> byShard = byShard(ids);
    List<ShardAccess> asked = byShard.keySet().stream().map(shards::get).toList();
    awaitLatest(asked);
    List<List<RecordId>> wanted = List.copyOf(byShard.values());
    Map<RecordId, VectorRecord> found =
        read(AtomicRead.LATEST, asked, readers -> get(readers, wanted, projection));
    return ids.stream().filter(found::containsKey).map(found::get).toList();
  }

  private static Map<RecordId, VectorRecord> get(
      List<ShardReader> readers, List<List<RecordId>> ids, Projection projection) {
    Map<RecordId, VectorRecord> found = new HashMap<>();
    for (int i = 0; i < readers.size(); i++) {
      readers.get(i).get(ids.get(i), projection).forEach(record -> found.put(record.id(), record));
    }
    return found;
  }

  /** The ids that each shard may hold. */
  private Map<Integer, List<RecordId>> byShard(List<RecordId> ids) {
    Map<Integer, List<RecordId>> byShard = new TreeMap<>();
    if (spec.schema().hasMutablePartitionKey() && !ids.isEmpty()) {
      IntStream.range(0, shards.size()).forEach(shard -> byShard.put(shard, ids));
      return byShard;
    }
    ShardKeys keys = ShardKeys.of(spec.schema());
    for (RecordId id : ids) {
      int shard = KeyShards.of(keys.key(id), shards.size());
      byShard.computeIfAbsent(shard, each -> new ArrayList<>()).add(id);
    }
    return byShard;
  }

  /** Waits until reads see every acknowledged write. */
  public void awaitLatest() {
    awaitLatest(shards);
  }

  /** A snapshot does not change. */
  private void awaitLatest(List<ShardAccess> some) {
    if (snapshot.isEmpty()) {
      ShardAccess.awaitLatest(some);
    } else {
      some.forEach(ShardAccess::awaitReady);
    }
  }

  /** The coordinator of searches, at the read level of the options. */
  public SearchCoordinator coordinator() {
    return new SearchCoordinator(
        spec, version, shards, snapshot.map(chosen -> this::view), options, searchers);
  }

  /** Scans all shards, between the same transactions. */
  public RecordCursor scan(ScanRequest request) {
    List<RecordCursor> cursors =
        open(
            needed(request.filter()),
            readers ->
                ShardedScan.openAll(readers, reader -> reader.scan(request), RecordCursor::close));
    return new ShardedScan(cursors, request.limit().orElse(Long.MAX_VALUE));
  }

  /** An ordered scan of each shard that may have matches, between the same transactions. */
  public List<RecordCursor> scanOrdered(OrderedScan scan) {
    return open(
        needed(scan.request().filter()),
        readers ->
            ShardedScan.openAll(readers, reader -> reader.scanOrdered(scan), RecordCursor::close));
  }

  /** Counts in all shards, between the same transactions. */
  public long count(Optional<Filter> filter) {
    return open(
        needed(filter),
        readers -> readers.stream().mapToLong(reader -> reader.count(filter)).sum());
  }

  /**
   * Scans in Arrow batches what was one of so many shards before splits.
   *
   * <p>A record that moves between the scans of two shards would be in both or in neither. So where
   * records can move, the number stands for a part of the ids, which is read from all shards.
   */
  public BatchScan scanBatches(int shard, int before, ScanRequest request, BufferAllocator target) {
    return scanPart(
        shard, before, request, target, (reader, ids) -> reader.scanBatches(request, ids, target));
  }

  /** The digests of such a scan, shard by shard. */
  public BatchScan scanDigests(
      int shard, int before, ScanRequest request, DigestJson wanted, BufferAllocator target) {
    return scanPart(
        shard,
        before,
        request,
        target,
        (reader, ids) -> DigestScan.open(reader, version.schema(), request, ids, wanted, target));
  }

  private BatchScan scanPart(
      int shard,
      int before,
      ScanRequest request,
      BufferAllocator target,
      BiFunction<ShardReader, IdPartition, BatchScan> opening) {
    boolean byIds = snapshot.isEmpty() && spec.schema().hasMutablePartitionKey();
    if (before == shards.size() && !byIds) {
      return opening.apply(awaitShard(shard), IdPartition.ALL);
    }
    List<Integer> children = Placement.children(shard, before, shards.size());
    IdPartition ids = byIds ? new IdPartition(shard, before) : IdPartition.ALL;
    List<BatchScan> scans =
        open(
            byIds || before == 1 ? needed(request.filter()) : children,
            readers ->
                ShardedScan.openAll(
                    readers, reader -> opening.apply(reader, ids), BatchScan::close));
    return new ChainedScan(scans, request.limit().orElse(Long.MAX_VALUE), target);
  }

  /** All shards, or those of the partitions that the filter names. */
  private List<Integer> needed(Optional<Filter> filter) {
    return filter
        .filter(any -> spec.schema().partitionKey().isPresent())
        .flatMap(new ShardPruning(spec)::shards)
        .map(some -> some.stream().sorted())
        .orElseGet(() -> IntStream.range(0, shards.size()).boxed())
        .toList();
  }

  private <T> T open(List<Integer> some, Function<List<ShardReader>, T> scans) {
    coordinator().awaitLevel(Set.copyOf(some)::contains);
    return read(AtomicRead.WITHOUT_WAITING, some.stream().map(shards::get).toList(), scans);
  }

  private ShardReader awaitShard(int shard) {
    if (shard < 0 || shard >= shards.size()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "shard "
              + shard
              + " of collection '"
              + address()
              + "'; expected 0.."
              + (shards.size() - 1));
    }
    coordinator().awaitLevel(each -> each == shard);
    return reader(shard);
  }

  /** The sum over all shards. */
  public CollectionStatistics statistics() {
    List<CollectionStatistics> each =
        read(readers -> readers.stream().map(ShardReader::statistics).toList());
    long applied = each.stream().mapToLong(CollectionStatistics::sequenceNumber).sum();
    return CollectionStatistics.total(
        each, snapshot.map(Snapshot::sequenceNumber).orElse(sequenceBase + applied));
  }

  /** What one replica of each shard holds, in the order of the shards. */
  public List<ShardContents> contents() {
    return read(readers -> readers.stream().map(ShardReader::contents).toList());
  }

  private <T> T read(Function<List<ShardReader>, T> read) {
    return read(AtomicRead.WITHOUT_WAITING, shards, read);
  }

  private <T> T read(AtomicRead how, List<ShardAccess> some, Function<List<ShardReader>, T> read) {
    return snapshot.isPresent()
        ? read.apply(some.stream().map(this::view).toList())
        : how.of(
            some, readers -> read.apply(readers.stream().map(each -> each.as(version)).toList()));
  }

  private ShardReader view(ShardAccess shard) {
    return (snapshot.isPresent() ? shard.reader(snapshot.get()) : shard.reader()).as(version);
  }

  private ShardReader reader(int shard) {
    return view(shards.get(shard));
  }

  private String address() {
    return snapshot
        .map(each -> new SnapshotAddress(spec.name(), each.name()).toString())
        .orElse(spec.name());
  }
}
