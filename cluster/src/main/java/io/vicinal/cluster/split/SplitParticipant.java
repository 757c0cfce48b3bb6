package io.vicinal.cluster.split;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.cluster.collection.CollectionLifecycle;
import io.vicinal.cluster.collection.OpenCollection;
import io.vicinal.cluster.collection.OpenCollections;
import io.vicinal.cluster.node.Closer;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.PeerRequest.Kind;
import io.vicinal.cluster.placement.Placement;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.replica.PreparedFiles;
import io.vicinal.cluster.replica.ShardLocation;
import io.vicinal.cluster.transaction.ShardedStaging;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.ShardLayout;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.segment.SegmentCopies;
import io.vicinal.core.transaction.HeldBatch;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What each node does for a split: it writes the new shards of those that it has, as {@link
 * PreparedFiles}. They appear in one step, for all its shards together, and stay as long as the
 * split is pending. Thread safe; the monitor is held while files are written, and taken before that
 * of {@link CollectionLifecycle}.
 */
public final class SplitParticipant implements AutoCloseable {

  /** For so long, {@link #verifyAhead} does not read a replica again. */
  private static final Duration VERIFIED_FOR = Duration.ofMinutes(30);

  private final CollectionLifecycle lifecycle;
  private final OpenCollections collections;
  private final PreparedFiles files;

  /** The splits of which there may be files. */
  private final Set<UUID> written = ConcurrentHashMap.newKeySet();

  /** When the files of replicas were verified ahead of a split, by {@link System#nanoTime}. */
  private final Map<CollectionEngine, Long> verifiedAt =
      Collections.synchronizedMap(new WeakHashMap<>());

  public SplitParticipant(
      CollectionLifecycle lifecycle, OpenCollections collections, PreparedFiles files) {
    this.lifecycle = lifecycle;
    this.collections = collections;
    this.files = files;
    lifecycle
        .metadata()
        .entries()
        .forEach(entry -> entry.splits().pending().ifPresent(target -> written.add(target.uuid())));
  }

  /** Asks a node to do beforehand what would prolong the freeze, or make it vain. */
  static PeerRequest preparation(UUID split) {
    return new PeerRequest(Kind.PREPARE_SPLIT, split, ByteBuffer.allocate(0));
  }

  /**
   * Asks a node to write its new shards.
   *
   * @param frozenAt for each old shard, a position of its log at which it is frozen
   */
  static PeerRequest division(UUID split, long[] frozenAt) {
    ByteBuffer body =
        ByteBuffer.allocate(frozenAt.length * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    body.asLongBuffer().put(frozenAt);
    return new PeerRequest(Kind.DIVIDE, split, body);
  }

  /** Does what either request asks for; it may be asked again. */
  public void answer(PeerRequest request) {
    lifecycle.catchUp();
    UUID split = request.group();
    OpenCollection collection =
        collections.all().stream()
            .filter(each -> each.entry().splits().isPending(split))
            .findAny()
            .orElseThrow(() -> notPending(split));
    ShardLayout target =
        collection
            .entry()
            .splits()
            .pending()
            .filter(each -> each.uuid().equals(split))
            .orElseThrow(() -> notPending(split));
    if (request.kind() == Kind.PREPARE_SPLIT) {
      prepare(collection, target);
    } else {
      divide(collection, target, request.body().slice().order(ByteOrder.LITTLE_ENDIAN));
    }
  }

  /** Throws what would make a split of a layout into twice as many shards fail on this node. */
  void requireReadyToDouble(UUID layout) {
    OpenCollection collection = collections.withLayout(layout);
    for (LocalShard shard : collection.shards()) {
      if (shard.engine().transactions().parts().values().stream()
          .map(HeldBatch::header)
          .anyMatch(part -> part.isRegistration() && !ShardedStaging.isBrief(part))) {
        throw new VicinalException(
            ErrorCode.UNAVAILABLE,
            "a load or a sink has staged batches; let it commit them, or discard them");
      }
    }
    requireRoom(collection, 2);
  }

  /** Reads the files of a layout before its split is pending, so that nothing waits for that. */
  void verifyAhead(UUID layout) {
    for (LocalShard shard : collections.withLayout(layout).shards()) {
      if (!wasVerified(shard, VERIFIED_FOR)) {
        shard.engine().verify();
        verifiedAt.put(shard.engine(), System.nanoTime());
      }
    }
  }

  private boolean wasVerified(LocalShard shard, Duration within) {
    Long then = verifiedAt.get(shard.engine());
    return then != null && System.nanoTime() - then < within.toNanos();
  }

  private void prepare(OpenCollection collection, ShardLayout target) {
    for (LocalShard shard : collection.shards()) {
      shard.snapshots().requireAll();
      // Before the freeze, so that no write waits for it. Other nodes may have verified for longer.
      // Later damage is still found: the new shards link the files, and keep their checksums.
      if (!wasVerified(shard, VERIFIED_FOR.multipliedBy(2))) {
        shard.engine().verify();
      }
      shard.engine().checkpoint();
    }
    requireRoom(collection, target.shards() / collection.entry().spec().shards());
  }

  private void requireRoom(OpenCollection collection, int factor) {
    CollectionSpec spec = collection.entry().spec();
    lifecycle.requireRoom(factor * collection.shards().size());
    long added = 0;
    for (LocalShard shard : collection.shards()) {
      // Each new shard opens the files of all rows. Vectors are mapped until the old ones are
      // freed.
      added += factor * shard.engine().memoryDemand().floor();
    }
    MemoryBudget budget = collections.budget();
    long room = budget.limit(MemoryPart.SEALED) - budget.demand().floor();
    if (added > room) {
      throw new VicinalException(
          ErrorCode.TOO_LARGE,
          "the new shards of collection '"
              + spec.name()
              + "' need "
              + added
              + " bytes of heap memory until they are compacted; expected at most "
              + Math.max(0, room)
              + ": "
              + budget.moreMemory());
    }
  }

  private synchronized void divide(
      OpenCollection collection, ShardLayout target, ByteBuffer frozenAt) {
    lifecycle.requireOpen();
    if (files.has(target.uuid())) {
      return;
    }
    CatalogEntry entry = collection.entry();
    if (!entry.splits().isPending(target.uuid())) {
      throw notPending(target.uuid());
    }

    UUID draft = UUID.randomUUID();
    try {
      for (ShardLocation home :
          collection.homes().stream().filter(ShardLocation::isHere).toList()) {
        LocalShard shard =
            collection
                .shard(home.shard())
                .orElseThrow(() ->
                    new VicinalException(ErrorCode.UNAVAILABLE, home.name() + " is not here yet"));
        shard.awaitApplied(frozenAt.getLong(home.shard() * Long.BYTES));
        writeChildren(home, shard, target, entry, files.directory(draft));
      }
      lifecycle.betweenChanges(() -> publish(draft, target.uuid()));
    } catch (RuntimeException | Error e) {
      // The disk may be full because of it.
      Closer closer = new Closer();
      closer.add(() -> files.delete(draft));
      closer.runAfter(e);
      throw e;
    }
  }

  private static void writeChildren(
      ShardLocation home,
      LocalShard shard,
      ShardLayout target,
      CatalogEntry entry,
      StorageDirectory draft) {
    if (!shard.frozen().isSettledFor(target.uuid())) {
      throw notPending(target.uuid());
    }
    int before = home.entry().spec().shards();
    List<StorageDirectory> children =
        Placement.children(home.shard(), before, target.shards()).stream()
            .map(child -> draft.subdirectory(ShardLocation.PREFIX + child))
            .toList();
    shard.engine().divideState(children, key -> Placement.child(key, before, target.shards()));
    SchemaHistory present = entry.schemas();
    CollectionSchema schema = entry.splits().change().applyTo(present).current().schema();
    if (!schema.continues(present.current().schema())) {
      SchemaVersion reverted = present.current().revertedTo(schema);
      children.forEach(child -> requireNoOtherColumns(child, present, reverted));
    }
  }

  /** An alteration is taken back. The new shard has all segments, also those of snapshots. */
  private static void requireNoOtherColumns(
      StorageDirectory child, SchemaHistory present, SchemaVersion reverted) {
    for (String segment : child.subdirectories()) {
      List<String> used =
          SegmentCopies.surplusColumns(child.subdirectory(segment), present, reverted);
      if (!used.isEmpty()) {
        throw new VicinalException(
            ErrorCode.CONDITION_FAILED,
            "records have been stored with the columns " + used + "; expected unused columns");
      }
    }
  }

  /** Not after the split has finished without this node, which then copies from the others. */
  private void publish(UUID draft, UUID split) {
    if (lifecycle.metadata().entries().stream().noneMatch(each -> each.splits().isPending(split))) {
      throw notPending(split);
    }
    files.rename(draft, split);
    written.add(split);
  }

  /** Deletes the files of splits that were cancelled, or whose collection is gone. */
  void discardCancelled() {
    for (UUID split : List.copyOf(written)) {
      if (PreparedFiles.wanted(lifecycle.metadata().entries()).noneMatch(split::equals)) {
        files.delete(split);
        written.remove(split);
      }
    }
  }

  private static VicinalException notPending(UUID split) {
    return new VicinalException(
        ErrorCode.UNAVAILABLE, "split " + split + " is not under way on this node");
  }

  /** Returns when no files are written; the database refuses further requests by then. */
  @Override
  public synchronized void close() {
    written.clear();
  }
}
