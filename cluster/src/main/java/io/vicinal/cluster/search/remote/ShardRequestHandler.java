package io.vicinal.cluster.search.remote;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CommitSummary;
import io.vicinal.api.PartOwner;
import io.vicinal.api.Snapshot;
import io.vicinal.api.StagedPart;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.scan.OrderedScan;
import io.vicinal.api.internal.schema.SchemaRef;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.cluster.admission.Admission;
import io.vicinal.cluster.admission.Remedy;
import io.vicinal.cluster.admission.RequestAccount;
import io.vicinal.cluster.search.remote.ShardRequest.Operation;
import io.vicinal.cluster.shard.ReadPoint;
import io.vicinal.cluster.shard.SearchTrace;
import io.vicinal.cluster.shard.ServedShard;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.core.engine.collection.ShardReader;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.engine.search.Hits;
import io.vicinal.core.engine.search.LocalSearch;
import io.vicinal.core.engine.search.QueryBatch;
import io.vicinal.core.engine.search.ShardSearcher;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.text.TextStatistics;
import io.vicinal.core.transaction.PendingCommit;
import io.vicinal.protocol.CountRequest;
import io.vicinal.protocol.FlightScanRequest;
import io.vicinal.protocol.json.RecurringJson;
import io.vicinal.protocol.snapshot.SnapshotResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves other nodes' reads of the shards on this node. A read is admitted as a client's request
 * is, and refused at once if there is no memory: its coordinator holds memory of its own, for which
 * a read that this node coordinates may be asking. Thread safe.
 */
public final class ShardRequestHandler implements AutoCloseable {
  /** A longer document is charged; one that ends a scan or asks for counts is never refused. */
  private static final int FREE_DOCUMENT_BYTES = 4096;

  /** About what a byte of JSON takes as a tree, and as the ids or the filter that it stands for. */
  private static final long PARSED_BYTES = 8;

  private final DatabaseMemory memory;
  private final Admission admission;
  private final OpenScans scans;
  private final Executor searchers;
  private final RecurringJson<PeerSearch> searches = ShardMessage.recurring(PeerSearch.class);

  /**
   * Answers.
   *
   * @param memory of the database, for what is on its way
   * @param budget whose share for requests they are charged to
   * @param searchers the threads that help to search
   */
  public ShardRequestHandler(DatabaseMemory memory, MemoryBudget budget, Executor searchers) {
    this(memory, new Admission(budget), searchers);
  }

  private ShardRequestHandler(DatabaseMemory memory, Admission admission, Executor searchers) {
    this(memory, admission, new OpenScans(admission, System::nanoTime), searchers);
  }

  ShardRequestHandler(
      DatabaseMemory memory, Admission admission, OpenScans scans, Executor searchers) {
    this.searchers = searchers;
    this.admission = admission;
    this.memory = memory;
    this.scans = scans;
  }

  /**
   * Answers a question.
   *
   * @param question what the other node sent
   * @param shards has the shard, as soon as reads of it have the effect of an entry
   */
  public ByteBuffer answer(ByteBuffer question, LongFunction<ServedShard> shards) {
    ShardMessage message = ShardMessage.decode(question);
    try (RequestAccount account = admission.open()) {
      account.meter().take(PARSED_BYTES * (message.documentBytes() - FREE_DOCUMENT_BYTES));
      ShardRequest call = message.as(ShardRequest.class);
      RequestMeter meter = meter(account, call.operation());
      meter.take(2L * message.rest().remaining());
      return meter.call(() -> dispatch(call, message.rest(), shards)).encode();
    }
  }

  /**
   * Answers a {@link PeerSearch}.
   *
   * @param shards has the shard of a log, as soon as reads of it have the effect of an entry
   */
  public ByteBuffer search(ByteBuffer request, BiFunction<UUID, Long, ServedShard> shards) {
    ShardMessage message = ShardMessage.decode(request);
    Map<Integer, ShardSearcher> open = new TreeMap<>();
    try (RequestAccount account = admission.open()) {
      RequestMeter meter = meter(account, Operation.NEAREST);
      meter.take(PARSED_BYTES * message.documentBytes() + 2L * message.rest().remaining());
      return meter.call(() -> search(message, shards, open)).encode();
    } finally {
      open.values().forEach(ShardSearcher::close);
    }
  }

  private ShardMessage search(
      ShardMessage message,
      BiFunction<UUID, Long, ServedShard> shards,
      Map<Integer, ShardSearcher> open) {
    PeerSearch call = message.as(searches);
    List<ServedShard> asked =
        call.shards().stream().map(each -> shards.apply(each.group(), each.atLeast())).toList();
    List<Supplier<PeerSearchResponse.Shard>> reports = new ArrayList<>();
    for (int i = 0; i < asked.size(); i++) {
      PeerSearch.Shard wanted = call.shards().get(i);
      State state = state(asked.get(i), wanted.snapshot(), wanted.commit(), call.schema());
      SearchTrace trace = new SearchTrace(call.reported(), call.cache());
      open.put(wanted.number(), asked.get(i).openSearcher(state.reader(), trace).orElseThrow());
      reports.add(
          () -> new PeerSearchResponse.Shard(state.commit(), ShardResponse.Origin.of(trace)));
    }
    CollectionSchema schema = schema(asked.get(0), call.schema()).schema();
    LocalSearch local = LocalSearch.of(open, searchers);
    if (call.asksForStatistics()) {
      List<TextStatistics> counted =
          local.termStatistics(call.batches().stream().map(each -> each.toMatch(schema)).toList());
      return PeerSearchResponse.encodeStatistics(
          reports.stream().map(Supplier::get).toList(), counted);
    }
    List<QueryBatch> batches = new ArrayList<>();
    call.batches().forEach(batch -> batches.add(batch.toBatch(message.rest(), schema)));
    List<Hits> found = local.nearest(batches);
    return PeerSearchResponse.encode(
        reports.stream().map(Supplier::get).toList(),
        batches,
        found,
        fields -> new RowMessages(schema, fields, memory),
        call.explanationVersion());
  }

  /** What is read of a shard; the commit number of a snapshot is 0. */
  private record State(ShardReader reader, long commit, SchemaVersion version) {}

  private static State state(
      ServedShard shard,
      @Nullable SnapshotResponse snapshot,
      @Nullable Long commit,
      @Nullable SchemaRef ref) {
    SchemaVersion version = schema(shard, ref);
    if (snapshot != null) {
      return new State(shard.reader(awaitPart(shard, snapshot)).as(version), 0, version);
    }
    long number = commit == null ? shard.commits().newest() : commit;
    return new State(shard.reader(new ReadPoint(number, false)).as(version), number, version);
  }

  private static SchemaVersion schema(ServedShard shard, @Nullable SchemaRef ref) {
    return shard.schema(ref == null ? SchemaRef.FIRST : ref);
  }

  private static RequestMeter meter(RequestAccount account, Operation operation) {
    if (!operation.readsRecords()) {
      return RequestMeter.none();
    }
    if (operation == Operation.NEXT) {
      account.beginAnswer();
    }
    account.advise(
        switch (operation) {
          case NEAREST -> Remedy.SEARCH;
          case RECORDS -> Remedy.GET;
          default -> Remedy.SCAN;
        });
    return account.meter();
  }

  private ShardMessage dispatch(
      ShardRequest call, ByteBuffer rest, LongFunction<ServedShard> shards) {
    return switch (call.operation()) {
      // Also when its collection was dropped meanwhile.
      case NEXT -> scans.next(call.arguments(ShardRequest.Scan.class).name());
      case RENEW -> count(scans.renew(call.arguments(ShardRequest.Scan.class).name()) ? 1 : 0);
      case END -> {
        scans.end(call.arguments(ShardRequest.Scan.class).name());
        yield count(0);
      }
      default -> answer(call, rest, shards.apply(call.atLeast()));
    };
  }

  private ShardMessage answer(ShardRequest call, ByteBuffer rest, ServedShard shard) {
    State state = state(shard, call.snapshot(), call.commit(), call.schema());
    return answer(call, rest, shard, state).at(state.commit());
  }

  private ShardMessage answer(ShardRequest call, ByteBuffer rest, ServedShard shard, State state) {
    ShardReader reader = state.reader();
    CollectionSchema schema = state.version().schema();
    return switch (call.operation()) {
      case NEAREST -> QueryByQuery.answer(call, rest, shard, reader, schema, memory);
      case RECORDS -> records(call.arguments(ShardRequest.Records.class), schema, reader);
      case SCAN ->
          scans.begin(() ->
              reader.scanBatches(
                  call.arguments(FlightScanRequest.class).toRequest(), memory.allocator()));
      case SCAN_PART -> {
        ShardRequest.PartScan part = call.arguments(ShardRequest.PartScan.class);
        yield scans.begin(
            () -> reader.scanBatches(part.scan().toRequest(), part.ids(), memory.allocator()));
      }
      case SCAN_ORDERED ->
          scans.begin(() -> ordered(call.arguments(ShardRequest.Ordered.class), schema, reader));
      case SCAN_DIGESTS ->
          scans.begin(() -> digests(call.arguments(ShardRequest.Digests.class), schema, reader));
      case COUNT -> {
        long count = reader.count(call.arguments(FlightScanRequest.class).toRequest().filter());
        yield ShardMessage.of(new CountRequest.Answer(count), ShardMessage.NOTHING);
      }
      case DISPLACED ->
          scans.begin(() ->
              shard.scanDisplaced(
                  call.arguments(PendingCommit.class), state.version(), memory.allocator()));
      case CHANGES ->
          scans.begin(() -> changes(call.arguments(ShardRequest.Changes.class), shard, reader));
      case COMMITS -> ShardMessage.of(shard.commits(), ShardMessage.NOTHING);
      case STATISTICS -> ShardMessage.of(reader.statistics(), ShardMessage.NOTHING);
      case CONTENTS -> ShardMessage.of(reader.contents(), ShardMessage.NOTHING);
      case LAST_COMMITTED -> {
        CommitSummary last =
            reader.lastCommit(call.arguments(ShardRequest.Committer.class).writer());
        yield ShardMessage.of(ShardResponse.LastCommitted.of(last), ShardMessage.NOTHING);
      }
      case LAST_WRITE -> ShardMessage.of(shard.lastWrite(), ShardMessage.NOTHING);
      case WRITERS -> ShardMessage.of(reader.writers(), ShardMessage.NOTHING);
      case PARTS -> {
        List<StagedPart> parts = reader.partsOf(call.arguments(PartOwner.class));
        yield ShardMessage.of(new ShardResponse.Parts(parts), ShardMessage.NOTHING);
      }
      case SNAPSHOTS -> snapshots(shard);
      case VERIFY -> {
        shard.snapshots().verify(Objects.requireNonNull(call.snapshot()).toSnapshot());
        yield count(0);
      }
      case FLUSH -> {
        shard.flush();
        yield count(0);
      }
      case COMPACT -> count(shard.compact());
      case NEXT, RENEW, END -> throw new IllegalArgumentException("a scan is not a shard request");
    };
  }

  private BatchScan digests(
      ShardRequest.Digests call, CollectionSchema schema, ShardReader reader) {
    return DigestScan.open(
        reader, schema, call.scan().toRequest(), call.ids(), call.wanted(), memory.allocator());
  }

  private BatchScan ordered(
      ShardRequest.Ordered call, CollectionSchema schema, ShardReader reader) {
    OrderedScan scan = call.toScan(schema);
    RecordBatches layout = RecordBatches.of(schema, scan.request().projection());
    return new GrowingBatches(reader.scanOrdered(scan), layout, memory.allocator());
  }

  private static ShardMessage count(int number) {
    return ShardMessage.of(new ShardResponse.Count(number), ShardMessage.NOTHING);
  }

  private ShardMessage records(
      ShardRequest.Records call, CollectionSchema schema, ShardReader reader) {
    List<VectorRecord> records = reader.get(call.ids(), call.fields());
    return ShardMessage.of(
        new ShardResponse.Rows(records.size(), null),
        new RowMessages(schema, call.fields(), memory).encode(records));
  }

  /** The asker may have heard of a snapshot from a replica that is ahead of this one. */
  private static Snapshot awaitPart(ServedShard shard, SnapshotResponse document) {
    Snapshot wanted = document.toSnapshot();
    if (shard.snapshots().list().stream().noneMatch(part -> isPartOf(wanted, part))) {
      ShardAccess.awaitLatest(List.of(shard));
    }
    return wanted;
  }

  private static boolean isPartOf(Snapshot whole, Snapshot part) {
    return part.name().equals(whole.name()) && part.createdAt().equals(whole.createdAt());
  }

  private BatchScan changes(ShardRequest.Changes call, ServedShard shard, ShardReader reader) {
    return reader.scanChanges(
        Optional.ofNullable(call.since()).map(SnapshotResponse::toSnapshot),
        awaitPart(shard, call.end()),
        call.selection(),
        memory.allocator());
  }

  private static ShardMessage snapshots(ServedShard shard) {
    return ShardMessage.of(
        new ShardSnapshots(
            shard.snapshots().list().stream().map(SnapshotResponse::withProperties).toList(),
            List.copyOf(shard.snapshots().unreadable())),
        ShardMessage.NOTHING);
  }

  /** Closes the scans that nobody has read in a while. */
  public void endAbandoned() {
    scans.endAbandoned();
  }

  @Override
  public void close() {
    scans.endAll();
  }
}
