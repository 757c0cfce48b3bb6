package io.vicinal.cluster.metadata;

import io.vicinal.cluster.raft.HistoryConflict;
import io.vicinal.cluster.raft.ReplicatedStateMachine;
import io.vicinal.cluster.raft.entry.AliasChange;
import io.vicinal.cluster.raft.entry.Alteration;
import io.vicinal.cluster.raft.entry.ExternalEntries;
import io.vicinal.cluster.raft.entry.KeyReplacement;
import io.vicinal.cluster.raft.entry.LogEntry;
import io.vicinal.cluster.raft.entry.MetadataEntries;
import io.vicinal.cluster.raft.entry.MetadataEntries.Creation;
import io.vicinal.cluster.raft.entry.MetadataResult;
import io.vicinal.cluster.raft.entry.NodesChange;
import io.vicinal.cluster.raft.entry.Renaming;
import io.vicinal.cluster.raft.entry.ShardMove;
import io.vicinal.cluster.raft.entry.SplitStep;
import io.vicinal.core.access.ApiKey;
import io.vicinal.core.catalog.Catalog;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.CatalogSnapshot;
import io.vicinal.core.catalog.ClusterNode;
import io.vicinal.core.catalog.ExternalEntry;
import io.vicinal.core.catalog.Retention;
import io.vicinal.core.catalog.ShardNodes;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.log.LogPosition;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Which collections and API keys there are, changed by the entries of the log of the metadata. The
 * catalog's file has the state and the position of the entry that brought it about; it is replaced
 * as a whole.
 *
 * <p>An entry changes the catalog and nothing else. Shards are opened and dropped by whoever
 * compares the catalog with what is open.
 */
final class MetadataStateMachine implements ReplicatedStateMachine {
  private static final String NAME = "the metadata log";

  private final Catalog catalog;
  private LogPosition applied;
  private volatile List<CatalogEntry> entries;
  private volatile List<ApiKey> keys;
  private volatile List<ExternalEntry> externals;
  private volatile List<ClusterNode> nodes;
  private volatile Map<String, String> aliases;
  private volatile long storeGeneration;
  private volatile CatalogNames names;
  private volatile LogPosition durable;
  private volatile Runnable changed = () -> {};
  private volatile CompletableFuture<Void> lacking = new CompletableFuture<>();
  private volatile Optional<HistoryConflict> conflict = Optional.empty();

  /** Goes on where a catalog is. */
  MetadataStateMachine(Catalog catalog) {
    this.catalog = catalog;
    this.applied = catalog.position();
    this.durable = catalog.position();
    this.entries = catalog.entries();
    this.keys = catalog.apiKeys();
    this.externals = catalog.externals();
    this.aliases = catalog.aliases();
    this.storeGeneration = catalog.storeGeneration();
    this.names = new CatalogNames(entries, aliases);
    this.nodes = catalog.nodes();
  }

  /** Has a task run after every change from now on, by the thread that applies the entries. */
  void onChange(Runnable task) {
    changed = task;
  }

  /** Goes back to where a restart would; the entries since have changed nothing. */
  synchronized void rewind() {
    applied = durable;
    lacking = new CompletableFuture<>();
  }

  /** The catalog as it is now. */
  synchronized CatalogSnapshot snapshot() {
    return catalog.snapshot();
  }

  /** Takes the catalog of another node, if it is newer, while the log is closed. */
  synchronized void install(CatalogSnapshot snapshot) {
    catalog.install(snapshot);
    applied = catalog.position();
    publish();
  }

  /** Takes the leader's catalog after a {@link #conflict}, while the log is closed. */
  synchronized void overwrite(CatalogSnapshot snapshot) {
    catalog.overwrite(snapshot);
    applied = catalog.position();
    conflict = Optional.empty();
    publish();
  }

  /** The conflict with the leader's history, if that is why it is {@link #lacking} a catalog. */
  Optional<HistoryConflict> conflict() {
    return conflict;
  }

  @Override
  public void conflicts(HistoryConflict found) {
    conflict = Optional.of(found);
    lacking.complete(null);
  }

  /** Completes when the log cannot go on without the catalog of another node. */
  CompletableFuture<Void> lacking() {
    return lacking;
  }

  @Override
  public void lacksEntries(String leader) {
    lacking.complete(null);
  }

  /** The collections, the oldest first. */
  List<CatalogEntry> entries() {
    return entries;
  }

  /** The federations and attached directories. */
  List<ExternalEntry> externals() {
    return externals;
  }

  /** The API keys, the oldest first. */
  List<ApiKey> apiKeys() {
    return keys;
  }

  /** The nodes of the cluster, if they are others than those it began with. */
  List<ClusterNode> nodes() {
    return nodes;
  }

  /** The aliases, each with its collection. */
  Map<String, String> aliases() {
    return aliases;
  }

  long storeGeneration() {
    return storeGeneration;
  }

  CatalogNames names() {
    return names;
  }

  /** The collection of that name. */
  Optional<CatalogEntry> find(String name) {
    // No stream: every request looks up its collection.
    for (CatalogEntry entry : entries) {
      if (entry.spec().name().equals(name)) {
        return Optional.of(entry);
      }
    }
    return Optional.empty();
  }

  @Override
  public synchronized ByteBuffer apply(LogPosition position, ByteBuffer bytes) {
    String location = NAME + ", entry " + position.sequenceNumber();
    LogEntry entry = LogEntry.decode(bytes, location);
    MetadataResult result =
        switch (entry.type()) {
          case CREATE_COLLECTION -> create(position, MetadataEntries.creation(entry, location));
          case DROP_COLLECTION ->
              drop(
                  position,
                  MetadataEntries.droppedId(entry, location),
                  MetadataEntries.droppedName(entry, location),
                  MetadataEntries.retention(entry, location));
          case CREATE_EXTERNAL ->
              createExternal(position, ExternalEntries.created(entry, location));
          case DROP_EXTERNAL -> dropExternal(position, ExternalEntries.dropped(entry, location));
          case CREATE_KEY -> createKey(position, MetadataEntries.createdKey(entry, location));
          case REVOKE_KEY ->
              revokeKey(
                  position,
                  MetadataEntries.revokedKey(entry, location),
                  MetadataEntries.isManaged(entry, location));
          case REPLACE_KEY -> replaceKey(position, KeyReplacement.of(entry, location));
          case SET_ALIAS -> setAlias(position, AliasChange.of(entry, location));
          case RAISE_STORE_GENERATION -> {
            catalog.raiseStoreGeneration(position);
            yield published(MetadataResult.DONE);
          }
          case MOVE_SHARD -> move(position, ShardMove.of(entry, location));
          case CHANGE_NODES -> changeNodes(position, NodesChange.of(entry, location));
          case SPLIT -> published(SplitStep.of(entry, location).apply(catalog, position));
          case ALTER_COLLECTION ->
              published(Alteration.of(entry, location).apply(catalog, position));
          case RENAME_COLLECTION ->
              published(Renaming.of(entry, location).apply(catalog, position));
          case WRITE,
              SLICE,
              KEEP_SNAPSHOT,
              FORGET_SNAPSHOT,
              STAGE,
              DECIDE,
              CLAIM,
              DELETE_WRITERS,
              RAISE_WRITER_LIMIT,
              SHARE,
              APPLY,
              FINISH,
              PURGE,
              FREEZE,
              THAW ->
              throw new DamagedFileException(
                  location, 0, "a change of metadata", entry.type().name());
        };
    applied = position;
    return result.encode();
  }

  @Override
  public synchronized LogPosition applied() {
    return applied;
  }

  @Override
  public LogPosition durable() {
    return durable;
  }

  /** The catalog has the effect of every entry that was acknowledged. */
  @Override
  public OptionalLong highWaterMark() {
    return OptionalLong.empty();
  }

  private MetadataResult create(LogPosition position, Creation creation) {
    if (isExternal(creation.spec().name()) || aliases.containsKey(creation.spec().name())) {
      return MetadataResult.NAME_TAKEN;
    }
    Optional<CatalogEntry> present = find(creation.spec().name());
    if (present.isPresent() && !creation.replaced().equals(OptionalLong.of(present.get().id()))) {
      return MetadataResult.NAME_TAKEN;
    }
    // "Every node" means those that the cluster began with.
    if (!nodes.isEmpty()
        && (creation.nodes().isEmpty() || !creation.nodes().stream().allMatch(this::exist))) {
      return MetadataResult.CHANGED_MEANWHILE;
    }
    CatalogEntry created =
        catalog
            .prepare(
                position, creation.uuid(), creation.spec(), creation.origin(), creation.nodes())
            .with(creation.schemas());
    if (present.isPresent() && creation.retention().isPresent()) {
      catalog.retain(present.get(), creation.retention().get(), Optional.of(created), position);
    } else {
      catalog.add(created, position);
    }
    publish();
    return MetadataResult.DONE;
  }

  private MetadataResult drop(
      LogPosition position, long id, Optional<String> name, Optional<Retention> retention) {
    Optional<CatalogEntry> dropped =
        catalog.find(id).filter(entry -> name.map(entry.spec().name()::equals).orElse(true));
    if (dropped.isEmpty()) {
      return MetadataResult.NO_COLLECTION;
    }
    retention.ifPresentOrElse(
        kept -> catalog.retain(dropped.get(), kept, Optional.empty(), position),
        () -> catalog.remove(dropped.get(), position));
    publish();
    return MetadataResult.DONE;
  }

  private MetadataResult move(LogPosition position, ShardMove move) {
    Optional<CatalogEntry> present =
        entries.stream().filter(entry -> entry.id() == move.collection()).findFirst();
    if (present.isEmpty()) {
      return MetadataResult.NO_COLLECTION;
    }
    Optional<CatalogEntry> moved = present.flatMap(move::apply);
    if (moved.isEmpty() || !exist(move.after())) {
      return MetadataResult.CHANGED_MEANWHILE;
    }
    catalog.replace(moved.get(), position);
    publish();
    return MetadataResult.DONE;
  }

  private MetadataResult published(MetadataResult result) {
    publish();
    return result;
  }

  private boolean exist(ShardNodes named) {
    return nodes.isEmpty() || ClusterNode.names(nodes).containsAll(named.members());
  }

  private MetadataResult changeNodes(LogPosition position, NodesChange change) {
    if (!nodes.isEmpty() && !nodes.equals(change.before())) {
      return MetadataResult.CHANGED_MEANWHILE;
    }
    if (change.breaks(entries)) {
      return MetadataResult.NODE_IN_USE;
    }
    catalog.setNodes(change.after(), change.apply(entries), position);
    publish();
    return MetadataResult.DONE;
  }

  private boolean isExternal(String name) {
    return externals.stream().anyMatch(each -> each.name().equals(name));
  }

  private MetadataResult createExternal(LogPosition position, ExternalEntry created) {
    if (catalog.hasName(created.name())) {
      return MetadataResult.NAME_TAKEN;
    }
    catalog.setExternals(Stream.concat(externals.stream(), Stream.of(created)).toList(), position);
    publish();
    return MetadataResult.DONE;
  }

  private MetadataResult dropExternal(LogPosition position, UUID uuid) {
    List<ExternalEntry> left =
        externals.stream().filter(each -> !each.uuid().equals(uuid)).toList();
    if (left.size() == externals.size()) {
      return MetadataResult.NO_COLLECTION;
    }
    catalog.setExternals(left, position);
    publish();
    return MetadataResult.DONE;
  }

  private MetadataResult setAlias(LogPosition position, AliasChange change) {
    if (find(change.alias()).isPresent() || isExternal(change.alias())) {
      return MetadataResult.NAME_TAKEN;
    }
    Map<String, String> next = new HashMap<>(aliases);
    Optional<String> former = Optional.ofNullable(next.remove(change.alias()));
    if (change.collection().or(() -> former).flatMap(this::find).isEmpty()) {
      return MetadataResult.NO_COLLECTION;
    }
    change.collection().ifPresent(collection -> next.put(change.alias(), collection));
    catalog.setAliases(next, position);
    publish();
    return MetadataResult.DONE;
  }

  private MetadataResult createKey(LogPosition position, ApiKey key) {
    if (keys.stream().anyMatch(each -> each.name().equals(key.name()))) {
      return MetadataResult.NAME_TAKEN;
    }
    return setKeys(position, Stream.concat(keys.stream(), Stream.of(key)).toList());
  }

  private MetadataResult revokeKey(LogPosition position, String name, boolean managed) {
    List<ApiKey> left = keys.stream().filter(key -> !key.name().equals(name)).toList();
    if (left.size() == keys.size()) {
      return MetadataResult.NO_KEY;
    }
    return setManagedKeys(position, left, managed);
  }

  private MetadataResult replaceKey(LogPosition position, KeyReplacement change) {
    if (!keys.contains(change.from())) {
      return MetadataResult.CHANGED_MEANWHILE;
    }
    List<ApiKey> next =
        keys.stream().map(key -> key.equals(change.from()) ? change.to() : key).toList();
    return setManagedKeys(position, next, change.managed());
  }

  private MetadataResult setManagedKeys(LogPosition position, List<ApiKey> next, boolean managed) {
    return managed && next.stream().noneMatch(ApiKey::isPermanentAdmin)
        ? MetadataResult.LAST_ADMIN
        : setKeys(position, next);
  }

  private MetadataResult setKeys(LogPosition position, List<ApiKey> next) {
    catalog.setApiKeys(next, position);
    publish();
    return MetadataResult.DONE;
  }

  private void publish() {
    // The nodes first: who reads them after the collections knows all that these name.
    nodes = catalog.nodes();
    entries = catalog.entries();
    keys = catalog.apiKeys();
    externals = catalog.externals();
    aliases = catalog.aliases();
    storeGeneration = catalog.storeGeneration();
    // The names last, so that no entry or alias that is read after them is older.
    names = new CatalogNames(entries, aliases);
    durable = catalog.position();
    changed.run();
  }
}
