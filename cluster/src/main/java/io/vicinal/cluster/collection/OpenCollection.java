package io.vicinal.cluster.collection;

import io.vicinal.api.DroppedCollection;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.replica.LogMaintenance;
import io.vicinal.cluster.replica.ObservedEntries;
import io.vicinal.cluster.replica.RemoteShard;
import io.vicinal.cluster.replica.ShardContext;
import io.vicinal.cluster.replica.ShardLocation;
import io.vicinal.cluster.shard.LayoutEpoch;
import io.vicinal.cluster.shard.ShardAccess;
import io.vicinal.cluster.transaction.StagedUse;
import io.vicinal.cluster.transaction.TransactionMaintenance;
import io.vicinal.cluster.transaction.TwoPhaseCommit;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.UnopenedCollection;
import io.vicinal.core.engine.CloseReason;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.StorageDirectory;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A collection that is open on this node: the shards that are here, and the way to the others.
 * Which are here may change while it is used; what is under way then ends where it began. Thread
 * safe.
 */
public final class OpenCollection {
  private final StorageDirectory directory;
  private final ShardContext context;
  private final ShardedOptions options;
  private final Peers peers;
  private final TwoPhaseCommit commits;
  private final CollectionMode mode;

  /** How each shard is used. */
  private final List<ShardAccess> accesses = new CopyOnWriteArrayList<>();

  /** Those that are here, also to join or to leave, by their numbers. */
  private final Map<Integer, Replica> here = new ConcurrentSkipListMap<>();

  /** Why other nodes answer for replicas of this one, until these are repaired. */
  private final Map<Integer, String> withdrawn = new ConcurrentHashMap<>();

  private final List<ObservedEntries> seen;
  private volatile CatalogEntry entry;
  private volatile Lifetime lifetime;
  private volatile boolean closed;

  private record Replica(
      LocalShard shard, LogMaintenance log, TransactionMaintenance transactions) {}

  /**
   * A collection.
   *
   * @param directory of its files
   * @param shards those that are open here, by their numbers
   */
  OpenCollection(
      CatalogEntry entry,
      StorageDirectory directory,
      ShardContext context,
      CollectionMode mode,
      ShardedOptions options,
      Peers peers,
      Map<Integer, LocalShard> shards) {
    this.entry = entry;
    this.directory = directory;
    this.context = context;
    this.options = options;
    this.peers = peers;
    this.commits = new TwoPhaseCommit(entry.spec().name(), accesses, entry.splits().sequenceBase());
    this.seen = Stream.generate(ObservedEntries::new).limit(entry.spec().shards()).toList();
    this.mode = mode;
    this.lifetime = new Lifetime();
    shards.forEach(this::put);
    homes().forEach(home -> accesses.add(access(home, null)));
  }

  /**
   * Lasts from the opening, or an undrop, to the next drop. Its handles then fail for good, with
   * the error that they get without a retention.
   */
  private final class Lifetime {
    /** Completes when a split has ended this layout. */
    private final CompletableFuture<CollectionLayout> successor = new CompletableFuture<>();

    private final CollectionLayout layout;

    /** What the drop has made of the entry. */
    private volatile @Nullable CatalogEntry retained = entry.isDropped() ? entry : null;

    Lifetime() {
      LayoutEpoch<CollectionLayout> epoch =
          new LayoutEpoch<>(
              entry.splits(),
              // The entry of a deleted collection keeps its pending split forever.
              () -> !closed && lastEntry().splits().pending().isPresent(),
              this::requireServed,
              successor);
      this.layout = new CollectionLayout(this::lastEntry, accesses, commits, context, mode, epoch);
    }

    private CatalogEntry lastEntry() {
      return Objects.requireNonNullElse(retained, entry);
    }

    private boolean isOver() {
      return retained != null;
    }

    private void requireServed() {
      DroppedCollection dropped = lastEntry().dropped().orElse(null);
      if (dropped != null) {
        CloseReason how = dropped.replaced() ? CloseReason.REPLACED : CloseReason.DROPPED;
        throw how.error("collection '" + dropped.name() + "'");
      }
    }
  }

  /** Ends the present handles, since the catalog has it as dropped. Takes no lock. */
  void endHandles(CatalogEntry retained) {
    lifetime.retained = retained;
  }

  private void put(int number, LocalShard shard) {
    shard.share(seen.get(number));
    shard.retainedWhile(() -> lifetime.isOver());
    shard.engine().damage().describeAs(home(number).name(), () -> home(number).damageRemedy());
    shard.log().expectMembers(home(number).nodes().voters().size());
    long now = System.nanoTime();
    TransactionMaintenance transactions =
        new TransactionMaintenance(
            home(number).name(), shard.engine(), shard::isLeader, commits, now);
    here.put(number, new Replica(shard, shard.maintenance(options, now), transactions));
    if (!entry.splits().former().isEmpty()) {
      // It may still have the rows of its siblings, and no write need come that has them go.
      CompletableFuture<?> unused =
          shard.ready().thenRun(shard.engine().maintenance()::compactLater);
    }
  }

  /** A shard, as the catalog has it now. */
  public ShardLocation home(int number) {
    return new ShardLocation(entry, number, directory, context);
  }

  /** All its shards, wherever they are. */
  public List<ShardLocation> homes() {
    return home(0).all();
  }

  /** The way to a shard, be it the present one. */
  private ShardAccess access(ShardLocation home, @Nullable ShardAccess present) {
    Replica replica = here.get(home.shard());
    if (home.isHere() && replica != null && !isWithdrawn(home.shard())) {
      return replica.shard();
    }
    if (present instanceof LocalShard former) {
      if (former.conflict().isPresent()) {
        seen.get(home.shard()).forget();
      } else {
        seen.get(home.shard()).addElsewhere(former.appliedSequence());
      }
    }
    return present instanceof RemoteShard remote && remote.isOn(home.others())
        ? remote
        : new RemoteShard(
            home,
            peers,
            seen.get(home.shard()),
            () -> shard(home.shard()),
            () -> entry.spec().schema());
  }

  /** What the catalog says of it. */
  public CatalogEntry entry() {
    return entry;
  }

  /** For those who use it. */
  public CollectionLayout layout() {
    return lifetime.layout;
  }

  /** The shards that are here. */
  public List<LocalShard> shards() {
    return here.values().stream().map(Replica::shard).toList();
  }

  /** One of them. */
  public Optional<LocalShard> shard(int number) {
    return Optional.ofNullable(here.get(number)).map(Replica::shard);
  }

  Optional<LocalShard> shard(UUID group) {
    for (Replica replica : here.values()) {
      if (replica.shard().group().equals(group)) {
        return Optional.of(replica.shard());
      }
    }
    return Optional.empty();
  }

  /** Why it has to be closed, if one of them is damaged and has no other replica. */
  Optional<UnopenedCollection> damage() {
    for (Map.Entry<Integer, Replica> each : here.entrySet()) {
      Optional<DamagedFileException> found = each.getValue().shard().engine().damage().first();
      if (found.isPresent() && home(each.getKey()).others().isEmpty()) {
        return found.map(home(each.getKey())::closedBy);
      }
    }
    return Optional.empty();
  }

  /**
   * Withdraws the replicas that were found damaged, if there are others. When this returns, the
   * shards of the layout lead to those others, also if another thread began the withdrawal.
   */
  void withdrawDamaged() {
    here.forEach((number, replica) -> {
      Optional<String> found = replica.shard().fault();
      if (found.isPresent() && !home(number).others().isEmpty()) {
        withdrawOnce(number, replica, found.get());
      }
    });
  }

  /** Leaves the shard alone if its repair has replaced the damaged replica meanwhile. */
  @SuppressWarnings("ReferenceEquality")
  private synchronized void withdrawOnce(int number, Replica damaged, String damage) {
    if (here.get(number) == damaged && !isWithdrawn(number)) {
      withdraw(number, damage);
    }
  }

  /** Sends the requests for a shard to other nodes, until it is {@linkplain #readmit repaired}. */
  void withdraw(int number, RuntimeException damage) {
    withdraw(number, String.valueOf(damage.getMessage()));
  }

  synchronized void withdraw(int number, String problem) {
    if (!closed) {
      withdrawn.put(number, problem);
      update(home(number));
    }
  }

  /** Undoes {@link #withdraw}. */
  synchronized void readmit(int number) {
    if (withdrawn.remove(number) != null && !closed) {
      update(home(number));
    }
  }

  boolean isWithdrawn(int number) {
    return withdrawn.containsKey(number);
  }

  /** The replicas that are withdrawn, or have latent damage. */
  List<ReplicaDamage> damagedReplicas() {
    Map<Integer, String> problems = new TreeMap<>(withdrawn);
    here.forEach((number, replica) ->
        replica
            .shard()
            .engine()
            .damage()
            .latent()
            .ifPresent(why -> problems.putIfAbsent(number, String.valueOf(why.getMessage()))));
    return problems.entrySet().stream()
        .map(each ->
            new ReplicaDamage(
                entry.spec().name(), each.getKey(), each.getValue(), isWithdrawn(each.getKey())))
        .toList();
  }

  /**
   * Does what keeps the logs of these short, advances their purges, and ends abandoned comparisons.
   */
  void maintainLogs(long now) {
    here.values().forEach(each -> each.log().run(now));
    here.values().forEach(each -> each.shard().purge().run(now));
    here.values().forEach(each -> each.shard().endAbandonedDigests(now));
  }

  /** Begins what committers have left undone. */
  void maintainTransactions(long now) {
    here.values().forEach(each -> each.transactions().run(now));
  }

  /** Of the first shard, if it is here: it alone knows all writers and staged batches. */
  public Optional<TransactionMaintenance> transactionsOfFirstShard() {
    return Optional.ofNullable(here.get(0)).map(Replica::transactions);
  }

  /** The staged parts in the shards that are here. */
  public StagedUse stagedUse(long now) {
    return StagedUse.of(here.values().stream().map(Replica::transactions).toList(), now);
  }

  /** The shards of which this node is to keep the log, and has not opened it. */
  public List<ShardLocation> missing() {
    return homes().stream()
        .filter(home -> home.isWanted() && !here.containsKey(home.shard()))
        .toList();
  }

  /**
   * The shards that this node serves, and that are missing, have not caught up or have no leader. A
   * dropped collection has none.
   */
  public List<ShardLocation> unreadyShards() {
    return homes().stream()
        .filter(home -> !entry.isDropped() && home.isHere() && !isWithdrawn(home.shard()))
        .filter(home ->
            shard(home.shard())
                .filter(each -> each.ready().isDone() && each.log().status().isReady())
                .isEmpty())
        .toList();
  }

  /** Uses each shard where the catalog has it now. */
  synchronized void follow(CatalogEntry latest) {
    if (!isSameSchema(latest)) {
      // The engines first: whoever learns of a schema may use it at once.
      shards().forEach(shard -> shard.follow(latest.schemas()));
    }
    entry = latest;
    if (latest.isDropped()) {
      endHandles(latest);
    } else if (lifetime.isOver()) {
      lifetime = new Lifetime();
    }
    homes().forEach(this::update);
  }

  /**
   * Whether it has all that the catalog says. Equal entries may differ in the storage of a field.
   */
  boolean has(CatalogEntry latest) {
    return entry.equals(latest) && isSameSchema(latest) && lifetime.isOver() == latest.isDropped();
  }

  private boolean isSameSchema(CatalogEntry latest) {
    return entry.schemas().current().isIdenticalTo(latest.schemas().current());
  }

  private void update(ShardLocation home) {
    shard(home.shard()).ifPresent(shard -> shard.log().expectMembers(home.nodes().voters().size()));
    accesses.set(home.shard(), access(home, accesses.get(home.shard())));
  }

  /** Takes a shard that was missing, unless the collection has ended; says whether it did. */
  synchronized boolean add(int number, LocalShard shard) {
    if (!closed) {
      // The collection may have been altered while the shard was opened.
      shard.follow(entry.schemas());
      put(number, shard);
      update(home(number));
    }
    return !closed;
  }

  /**
   * Gives up a shard, unless the collection has ended; the caller closes it, if it was here.
   *
   * @param reason holds while the catalog is not followed; nothing happens if it does not
   * @return whether it was given up
   */
  synchronized boolean removeIf(int number, Predicate<ShardLocation> reason) {
    if (closed || !reason.test(home(number))) {
      return false;
    }
    here.remove(number);
    update(home(number));
    return true;
  }

  /** Sends those who use it on to the shards that it was split into. */
  void handOver(OpenCollection next) {
    next.shards().forEach(LocalShard::continueParent);
    lifetime.successor.complete(next.layout());
  }

  /** Tells those who use it why the shards that it was split into could not be opened. */
  void failHandOver(VicinalException cause) {
    lifetime.successor.completeExceptionally(cause);
  }

  /** Takes no more shards, and ends calls of those elsewhere; the caller closes those here. */
  synchronized void end(CloseReason how) {
    closed = true;
    for (ShardAccess access : accesses) {
      if (access instanceof RemoteShard remote) {
        remote.close(how);
      }
    }
  }
}
