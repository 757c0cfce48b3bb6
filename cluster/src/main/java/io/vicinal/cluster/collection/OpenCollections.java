package io.vicinal.cluster.collection;

import static java.util.Objects.requireNonNull;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.StagedName;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.address.DroppedName;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.cluster.disk.DiskGuard;
import io.vicinal.cluster.node.Closer;
import io.vicinal.cluster.node.Futures;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.placement.Placement;
import io.vicinal.cluster.raft.ReplicatedLogs;
import io.vicinal.cluster.replica.DamagedReplica;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.replica.ShardContext;
import io.vicinal.cluster.replica.ShardLocation;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.cluster.write.WriteThrottle;
import io.vicinal.core.bulk.SegmentUpload;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.UnopenedCollection;
import io.vicinal.core.engine.CloseReason;
import io.vicinal.core.engine.TimeSource;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.memory.MemoryBudget;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The collections that are open on this node, which follow the catalog: after a change of it, and
 * after a start, {@link #follow} opens and drops until both agree. Whatever was interrupted before,
 * the next call completes. A damaged replica is repaired while other nodes answer for it. If there
 * are none, or a shard cannot be opened for another reason, its collection is closed as a whole,
 * because answers without a shard would be wrong ones.
 *
 * <p>Changes hold the monitor; readers see the collections of before or after one.
 */
public final class OpenCollections {
  private static final Logger logger = LoggerFactory.getLogger(OpenCollections.class);

  private final StorageDirectory directory;
  private final ShardContext context;
  private final CollectionMode mode;
  private final ShardedOptions options;
  private final CollectionDeletion deletion;
  private final ShardRecovery recovery = new ShardRecovery();
  private volatile SortedMap<String, OpenCollection> open = Collections.emptySortedMap();
  private volatile SortedMap<String, UnopenedCollection> unopened = Collections.emptySortedMap();

  public OpenCollections(
      StorageDirectory directory,
      ShardContext context,
      CollectionMode mode,
      ShardedOptions options) {
    this.mode = mode;
    this.directory = directory;
    this.context = context;
    this.options = options;
    this.deletion = new CollectionDeletion(directory, context);
  }

  /**
   * The open collection of that name.
   *
   * @throws VicinalException what is wrong with it, when it could not be opened
   */
  public Optional<OpenCollection> find(String name) {
    // In this order, since one that is closed becomes unopened before it stops being open.
    Optional<OpenCollection> found = Optional.ofNullable(open.get(name));
    found.ifPresent(OpenCollection::withdrawDamaged);
    UnopenedCollection broken = found.flatMap(OpenCollection::damage).orElse(unopened.get(name));
    if (broken != null) {
      throw broken.error();
    }
    return found;
  }

  /**
   * The open collection whose layout has that UUID.
   *
   * @throws VicinalException {@link ErrorCode#UNAVAILABLE}, or what is wrong with it
   */
  public OpenCollection withLayout(UUID layout) {
    return Stream.concat(
            open.values().stream().map(OpenCollection::entry),
            unopened.values().stream().map(UnopenedCollection::entry))
        .filter(entry -> entry.uuid().equals(layout))
        .findAny()
        .flatMap(entry -> find(entry.spec().name()))
        .filter(each -> each.entry().uuid().equals(layout))
        .orElseThrow(() ->
            new VicinalException(
                ErrorCode.UNAVAILABLE, "the collection " + layout + " is not open here"));
  }

  /** Those that are open. */
  public Collection<OpenCollection> all() {
    return open.values();
  }

  /** The names of all collections but those that are staged or dropped, sorted. */
  List<String> names() {
    return Stream.of(open, unopened)
        .flatMap(each -> each.keySet().stream())
        .filter(name -> !StagedName.is(name) && !DroppedName.is(name))
        .distinct()
        .sorted()
        .toList();
  }

  /** Those that could not be opened, or were found damaged since. */
  public List<UnopenedCollection> unopened() {
    SortedMap<String, UnopenedCollection> all = new TreeMap<>();
    open.forEach((name, each) -> each.damage().ifPresent(why -> all.put(name, why)));
    all.putAll(unopened);
    return List.copyOf(all.values());
  }

  /**
   * Closes the collections that were found damaged, which already refuse reads. Other replicas get
   * the leadership first, so that they need not wait for an election.
   */
  public void closeDamaged() {
    for (OpenCollection each : open.values()) {
      Optional<UnopenedCollection> damage = each.damage();
      if (damage.isPresent()) {
        try {
          resign(each.shards());
        } finally {
          suspend(damage.get());
        }
      }
    }
  }

  /** The replicas of open collections that are damaged, or are being repaired. */
  public List<ReplicaDamage> damagedReplicas() {
    return open.values().stream().flatMap(each -> each.damagedReplicas().stream()).toList();
  }

  /** How many damaged replicas were replaced since the start. */
  public long repairs() {
    return recovery.repairs();
  }

  /** Whether the node may have files of the shard with that log, although it is not open. */
  public boolean hasClosedFilesOf(UUID group) {
    return Placement.isOf(unopened().stream().map(UnopenedCollection::entry).toList(), group)
        || missing().stream().anyMatch(home -> home.group().equals(group));
  }

  /** Why the shard with that log is not open, in words for another node. */
  String whyNotOpen(UUID group) {
    for (OpenCollection each : open.values()) {
      for (ReplicaDamage damage : each.damagedReplicas()) {
        if (each.home(damage.shard()).group().equals(group)) {
          return damage.refusal(context.membership().node());
        }
      }
    }
    return "log " + group + " is not open here";
  }

  /** The open shard with that log. */
  Optional<LocalShard> shard(UUID group) {
    // Every request of another node asks, so this builds no list.
    for (OpenCollection collection : open.values()) {
      Optional<LocalShard> found = collection.shard(group);
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  /**
   * Whether this node has every shard that it answers for, with a leader and everything that was
   * acknowledged before it was opened. Those that come or go are not asked, and do not count; nor
   * do those of dropped collections.
   */
  public boolean areReady() {
    return open.values().stream().allMatch(each -> each.unreadyShards().isEmpty());
  }

  private List<ShardLocation> missing() {
    return open.values().stream().flatMap(each -> each.missing().stream()).toList();
  }

  /**
   * Waits until every collection has what any member has acknowledged.
   *
   * @throws VicinalException {@link ErrorCode#UNAVAILABLE} when one does not get it
   */
  void awaitLatest() {
    unopened()
        .forEach(each -> {
          throw new VicinalException(
              ErrorCode.UNAVAILABLE,
              each.error().getMessage() + DroppedRemedy.of(List.of(each.entry())));
        });
    for (ShardLocation home : missing()) {
      throw new VicinalException(ErrorCode.UNAVAILABLE, home.name() + " is not here yet");
    }
    ShardAccess.awaitLatest(shardsOf(entry -> !entry.isDropped()));
    shardsOf(CatalogEntry::isDropped).forEach(LocalShard::catchUp);
  }

  private List<LocalShard> shardsOf(Predicate<CatalogEntry> test) {
    return open.values().stream()
        .filter(each -> test.test(each.entry()))
        .flatMap(each -> each.shards().stream())
        .toList();
  }

  /**
   * Ends the handles of the dropped collections. For the thread that applies the catalog, since
   * {@link #follow} may get a drop and its undrop at once; it holds no lock.
   */
  void endHandles(List<CatalogEntry> catalog) {
    catalog.stream()
        .filter(CatalogEntry::isDropped)
        .forEach(entry -> withId(entry.id()).ifPresent(each -> each.endHandles(entry)));
  }

  /** The open collection with that number in the catalog. */
  Optional<OpenCollection> withId(long id) {
    return open.values().stream().filter(each -> each.entry().id() == id).findAny();
  }

  /** Leaves it to other members to lead the shards that this one leads. */
  public void resign() {
    resign(shards());
  }

  private void resign(List<LocalShard> led) {
    Futures.forEach(led, shard -> shard.log().resign(), context.openers());
  }

  public DiskGuard disk() {
    return context.disk();
  }

  /** Slows the writes to the shards of this node whose uploads lag. */
  public WriteThrottle throttle() {
    return context.throttle();
  }

  public MemoryBudget budget() {
    return options.budget();
  }

  /**
   * Keeps the logs short. For one thread; it holds no lock, since to seal a segment takes its time.
   */
  public void maintainLogs(long now) {
    open.values().forEach(each -> each.maintainLogs(now));
  }

  /** Begins what committers have left undone. For one thread; it holds no lock. */
  public void maintainTransactions(long now) {
    open.values().forEach(each -> each.maintainTransactions(now));
  }

  /** Lets go of snapshots whose time is over. For one thread; it holds no lock. */
  public void forgetExpiredSnapshots() {
    shards().forEach(shard -> shard.snapshots().forgetExpired());
  }

  /** Writes down beside each shard how far its log went. For one thread; it holds no lock. */
  public void advanceHighWaterMark() {
    shards().forEach(LocalShard::advanceHighWaterMark);
  }

  /**
   * Opens what the catalog names and is not open, drops what is open and it does not name, and uses
   * shards where it has them. When this returns, everything that was acknowledged can be read, but
   * in the collections that could not be opened.
   */
  synchronized void follow(List<CatalogEntry> catalog, ReplicatedLogs logs) {
    Map<Long, CatalogEntry> named =
        catalog.stream().collect(Collectors.toMap(CatalogEntry::id, each -> each));
    SortedMap<String, OpenCollection> next = byPresentName(open, OpenCollection::entry, named);
    SortedMap<String, UnopenedCollection> broken =
        byPresentName(unopened, UnopenedCollection::entry, named);
    broken.replaceAll((name, each) -> each.as(requireNonNull(named.get(each.entry().id()))));
    // First, since a replica may be waiting for a schema.
    catalog.forEach(entry -> followChanges(entry, next));
    List<OpenCollection> dropped =
        open.values().stream().filter(each -> !named.containsKey(each.entry().id())).toList();
    List<UnopenedCollection> droppedBroken =
        unopened.values().stream().filter(each -> !named.containsKey(each.entry().id())).toList();
    ShardOpener opening = new ShardOpener(directory, context, logs, recovery::lacksEntries);
    opening.open(
        catalog.stream()
            .filter(entry -> !next.containsKey(entry.spec().name()))
            .filter(entry -> !broken.containsKey(entry.spec().name()))
            .toList());
    opening
        .opened()
        .forEach((entry, shards) ->
            next.put(entry.spec().name(), opened(entry, shards, logs.peers(), opening)));
    opening.unopened().forEach(each -> broken.put(each.name(), each));
    dropped.stream()
        .filter(each -> howEnded(each.entry(), catalog) == CloseReason.SPLIT)
        .forEach(each -> handOver(each, catalog, next, broken));
    open = Collections.unmodifiableSortedMap(next);
    unopened = Collections.unmodifiableSortedMap(broken);

    dropped.forEach(each -> drop(each, logs, howEnded(each.entry(), catalog)));
    droppedBroken.forEach(each -> deletion.delete(each.entry(), logs));
    bringAndDiscard(logs);
  }

  private static void handOver(
      OpenCollection split,
      List<CatalogEntry> catalog,
      Map<String, OpenCollection> opened,
      Map<String, UnopenedCollection> broken) {
    String name = successor(split.entry(), catalog).orElseThrow().spec().name();
    Optional.ofNullable(opened.get(name)).ifPresent(split::handOver);
    Optional.ofNullable(broken.get(name))
        .ifPresent(successor -> split.failHandOver(successor.error()));
  }

  /** Those of some collections that the catalog still has, by the names that it has for them. */
  private static <T> SortedMap<String, T> byPresentName(
      Map<String, T> collections,
      Function<T, CatalogEntry> entry,
      Map<Long, CatalogEntry> catalog) {
    SortedMap<String, T> kept = new TreeMap<>();
    for (T each : collections.values()) {
      CatalogEntry latest = catalog.get(entry.apply(each).id());
      if (latest != null) {
        kept.put(latest.spec().name(), each);
      }
    }
    return kept;
  }

  private static void followChanges(CatalogEntry entry, Map<String, OpenCollection> collections) {
    OpenCollection present = collections.get(entry.spec().name());
    if (present != null && !present.has(entry)) {
      present.follow(entry);
    }
  }

  /** The collection that a split has made of one. */
  private static Optional<CatalogEntry> successor(CatalogEntry entry, List<CatalogEntry> catalog) {
    return catalog.stream()
        .filter(each -> each.splits().former().contains(entry.layout()))
        .findAny();
  }

  /**
   * Has the shards come that this node is to have and has not, and those go that others have now.
   */
  public void bringAndDiscard(ReplicatedLogs logs) {
    open.values().forEach(each -> recovery.follow(each, logs));
  }

  /**
   * Opens prepared shards and closes them again. They are open at the same time, beside all
   * collections, since there has to be memory for that when they replace one.
   *
   * @throws VicinalException what would keep them closed
   */
  public void requireReadable(SchemaHistory schemas, List<StorageDirectory> shards) {
    Closer closer = new Closer();
    try {
      for (StorageDirectory shard : shards) {
        closer.add(
            CollectionEngine.open(shard, schemas, context.engineOptions(), context.memory())
                ::close);
      }

    } catch (RuntimeException | Error e) {
      closer.runAfter(e);
      throw e;
    }
    closer.run();
  }

  /**
   * Closes a collection, and keeps it closed: one that is damaged, or one that may be gone, or have
   * another in its place, so that what it acknowledged until the next start tells could be lost.
   *
   * @param reason for those who ask for it
   */
  synchronized void suspend(UnopenedCollection reason) {
    String name = reason.name();
    OpenCollection present = open.get(name);
    if (present != null && present.entry().id() == reason.entry().id()) {
      SortedMap<String, OpenCollection> fewer = new TreeMap<>(open);
      fewer.remove(name);
      SortedMap<String, UnopenedCollection> more = new TreeMap<>(unopened);
      more.put(name, reason);
      unopened = Collections.unmodifiableSortedMap(more);
      open = Collections.unmodifiableSortedMap(fewer);
      Closer closer = new Closer();
      close(present, closer);
      closer.runAfter(reason.cause());
    }
  }

  private static CloseReason howEnded(CatalogEntry entry, List<CatalogEntry> catalog) {
    if (successor(entry, catalog).isPresent()) {
      return CloseReason.SPLIT;
    }
    String name = entry.spec().name();
    return catalog.stream().anyMatch(each -> each.spec().name().equals(name))
        ? CloseReason.REPLACED
        : CloseReason.DROPPED;
  }

  /** Finishes the writes under way; there will be no others. */
  public void closeWrites() {
    shards().forEach(LocalShard::closeWrites);
  }

  /** Closes every shard. */
  public synchronized void close() {
    recovery.close();
    Closer closer = new Closer();
    open.values().forEach(each -> close(each, closer));
    open = Collections.emptySortedMap();
    closer.run();
  }

  private static void close(OpenCollection collection, Closer closer) {
    collection.end(CloseReason.CLOSED);
    collection.shards().forEach(shard -> closer.add(shard::close));
  }

  /** The local shards of all open collections. */
  public List<LocalShard> shards() {
    return open.values().stream().flatMap(each -> each.shards().stream()).toList();
  }

  private OpenCollection opened(
      CatalogEntry entry, Map<Integer, LocalShard> shards, Peers peers, ShardOpener opening) {
    StorageDirectory home = directory.subdirectory(entry.directory());
    // Releases before 0.4.0 stored uploads here.
    SegmentUpload.deleteAll(home);
    OpenCollection opened = new OpenCollection(entry, home, context, mode, options, peers, shards);
    for (ShardLocation shard : opened.homes()) {
      if (shards.containsKey(shard.shard()) && new DamagedReplica(shard).hasRemains()) {
        opened.withdraw(shard.shard(), "its repair was interrupted, and it has not caught up yet");
      }
      opening.damage(shard.group()).ifPresent(damage -> opened.withdraw(shard.shard(), damage));
    }
    mode.afterOpening(opened);
    return opened;
  }

  /** Every import that creates a collection ends by dropping a staged one, which is no loss. */
  private static void logDrop(String name) {
    if (StagedName.is(name)) {
      logger.info("cleaned up the temporary collection '{}' of an import or a bulk write", name);
    } else if (DroppedName.is(name)) {
      logger.info("deleted the dropped collection '{}'", name);
    } else {
      logger.info("collection '{}' was dropped", name);
    }
  }

  private void drop(OpenCollection dropped, ReplicatedLogs logs, CloseReason how) {
    try {
      dropped.end(how);
      Futures.forEach(dropped.shards(), shard -> shard.drop(logs, how), context.openers());
      dropped.missing().stream()
          .filter(home -> dropped.isWithdrawn(home.shard()))
          .forEach(home -> logs.delete(home.group()));
      directory.deleteSubdirectory(dropped.entry().directory());
      if (how == CloseReason.DROPPED) {
        logDrop(dropped.entry().spec().name());
      }
    } catch (RuntimeException e) {
      deletion.postpone(dropped.entry(), e);
    }
  }

  /** See {@link CollectionDeletion#deleteLeftovers}. */
  synchronized List<String> deleteLeftovers(List<CatalogEntry> catalog, ReplicatedLogs logs) {
    Set<String> kept =
        Stream.concat(catalog.stream(), open.values().stream().map(OpenCollection::entry))
            .map(CatalogEntry::directory)
            .collect(Collectors.toSet());
    return deletion.deleteLeftovers(kept, logs);
  }

  CollectionMode mode() {
    return mode;
  }

  /** By which snapshots are made. */
  public TimeSource clock() {
    return options.storage().clock();
  }
}
