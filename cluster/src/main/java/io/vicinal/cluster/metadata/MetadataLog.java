package io.vicinal.cluster.metadata;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.PeerRequest.Kind;
import io.vicinal.cluster.raft.Applied;
import io.vicinal.cluster.raft.LogStatus;
import io.vicinal.cluster.raft.LogStorage;
import io.vicinal.cluster.raft.ReplicatedLog;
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
import io.vicinal.core.catalog.AttachmentEntry;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.CatalogSnapshot;
import io.vicinal.core.catalog.ClusterNode;
import io.vicinal.core.catalog.ExternalEntry;
import io.vicinal.core.catalog.Retention;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * The Raft log of the catalog: collections, nodes, aliases, API keys and external collections.
 * Reads are of this node's copy; changes return when they are applied here. Thread safe.
 */
public abstract sealed class MetadataLog permits StandaloneMetadataLog, ReplicatedMetadataLog {
  static final String GROUP_NAME = "the cluster's metadata";
  static final String NAME = "the log of " + GROUP_NAME;

  private final UUID cluster;
  private final MetadataStateMachine machine;
  private final CatalogTransfer transfer;

  MetadataLog(UUID cluster, MetadataStateMachine machine, CatalogTransfer transfer) {
    this.cluster = cluster;
    this.machine = machine;
    this.transfer = transfer;
  }

  /** The log itself; a member of a cluster may open it anew. */
  public abstract ReplicatedLog log();

  /** Returns when the catalog is what was agreed upon last; once, after the log is opened. */
  public abstract void awaitReady();

  /** Waits until the catalog is what any member has acknowledged before. */
  public abstract void awaitLatest();

  /** The names as this node has applied them. They may be behind. */
  public CatalogNames names() {
    return machine.names();
  }

  /**
   * Completes with names that were current at some moment after this call began. Callers share the
   * future, so they must not complete it.
   */
  public CompletableFuture<CatalogNames> presentNames() {
    return CompletableFuture.completedFuture(names());
  }

  /**
   * As {@link #presentNames}, before a name is looked up. While a name is being changed, this call
   * waits briefly for the result, so that the lookup does not use the former name.
   */
  public CompletableFuture<CatalogNames> namesForLookup() {
    return presentNames();
  }

  /** The time by which {@link #names} can be behind at most. */
  public Duration namesAge() {
    return Duration.ZERO;
  }

  /** Gives up this node's lease on the names, if it has one. */
  public CompletableFuture<Void> revokeNames() {
    return CompletableFuture.completedFuture(null);
  }

  /** Whether this node leads it. */
  public abstract boolean isLeader();

  /**
   * Has the log go on if a full disk had stopped it and has room now, or if it lacks entries that
   * the others have trimmed. For one thread.
   */
  public abstract void resume();

  /** Has the leader append an entry, and returns what came of it. */
  abstract MetadataResult commit(PeerRequest request);

  /** The entry that revokes a key if another one is left that can manage keys. */
  abstract LogEntry revokeManagedKey(String name);

  /** The catalog, for a node that lacks entries. */
  public ByteBuffer sendCatalog(PeerRequest request) {
    CatalogSnapshot snapshot = machine.snapshot();
    return transfer.answer(request, snapshot, log().members());
  }

  /** The identity of the cluster, which is the group of the log. */
  public UUID cluster() {
    return cluster;
  }

  /** Has a task run after every change of the catalog from now on, which must not keep it. */
  public void onChange(Runnable task) {
    machine.onChange(task);
  }

  /** Leaves it to another member to lead, if this one does. */
  public void resign() {
    log().resign();
  }

  /** Does what only the leader of the log can, if this node is that. */
  public CompletableFuture<Applied> answer(PeerRequest request) {
    return request.kind() == Kind.READ
        ? log().confirm().thenApply(last -> new Applied(last, ByteBuffer.allocate(0)))
        : log().submit(request.body());
  }

  /** The collections, the oldest first, with staged and dropped ones. */
  public List<CatalogEntry> entries() {
    return machine.entries();
  }

  /** The collection of that name. */
  public Optional<CatalogEntry> find(String name) {
    return machine.find(name);
  }

  public MetadataResult create(Creation creation) {
    return submit(MetadataEntries.create(creation));
  }

  public MetadataResult drop(CatalogEntry entry) {
    return submit(MetadataEntries.drop(entry.id(), entry.spec().name()));
  }

  public MetadataResult drop(CatalogEntry entry, Retention retention) {
    return submit(MetadataEntries.drop(entry.id(), entry.spec().name(), retention));
  }

  public MetadataResult move(ShardMove move) {
    return submit(move.entry());
  }

  /** The federations and attached directories. */
  public List<ExternalEntry> externals() {
    return machine.externals();
  }

  /** Refuses the name of an attached directory where a collection with shards is needed. */
  public void requireNotAttached(String name) {
    for (ExternalEntry entry : externals()) {
      if (entry instanceof AttachmentEntry attached && attached.name().equals(name)) {
        throw attached.readOnly();
      }
    }
  }

  MetadataResult createExternal(ExternalEntry external) {
    return submit(ExternalEntries.create(external));
  }

  MetadataResult dropExternal(UUID external) {
    return submit(ExternalEntries.drop(external));
  }

  public MetadataResult split(SplitStep step) {
    return submit(step.entry());
  }

  public MetadataResult alter(Alteration alteration) {
    return submit(alteration.entry());
  }

  public MetadataResult rename(Renaming renaming) {
    return submit(renaming.entry());
  }

  /** The API keys, the oldest first. */
  public List<ApiKey> apiKeys() {
    return machine.apiKeys();
  }

  MetadataResult create(ApiKey key) {
    return submit(MetadataEntries.createKey(key));
  }

  MetadataResult replace(KeyReplacement change) {
    return submit(change.entry());
  }

  /**
   * Takes a key away.
   *
   * @param managed whether one of those that are left must be able to manage them
   */
  MetadataResult revokeKey(String name, boolean managed) {
    return submit(managed ? revokeManagedKey(name) : MetadataEntries.revokeKey(name));
  }

  /** The nodes of the cluster, if they are others than those it began with. */
  public List<ClusterNode> nodes() {
    return machine.nodes();
  }

  public MetadataResult change(NodesChange change) {
    return submit(change.entry());
  }

  /** The aliases, each with its collection. */
  Map<String, String> aliases() {
    return machine.aliases();
  }

  MetadataResult setAlias(AliasChange change) {
    return submit(change.entry());
  }

  /** How often the cluster has renewed its claim on the store of shared segments. */
  public long storeGeneration() {
    return machine.storeGeneration();
  }

  /** Adds one to that number. */
  public MetadataResult raiseStoreGeneration() {
    return submit(MetadataEntries.raiseStoreGeneration());
  }

  /** The nodes that keep it. */
  public Set<String> members() {
    return log().members();
  }

  public LogStatus status() {
    return log().status();
  }

  public Map<String, Duration> silences() {
    return log().silences();
  }

  public LogStorage storage() {
    return log().storage();
  }

  /** The error for a name that a collection of any kind or an alias has already. */
  public static VicinalException nameTaken(String name) {
    return new VicinalException(
        ErrorCode.COLLECTION_EXISTS, "collection '" + name + "' exists already");
  }

  private MetadataResult submit(LogEntry entry) {
    ByteBuffer bytes = entry.encode();
    if (bytes.remaining() > log().maxEntryBytes()) {
      throw new VicinalException(
          ErrorCode.TOO_LARGE,
          "a collection, or an API key, whose description takes "
              + bytes.remaining()
              + " bytes; expected at most "
              + log().maxEntryBytes());
    }
    return commit(new PeerRequest(Kind.SUBMIT, cluster, bytes));
  }
}
