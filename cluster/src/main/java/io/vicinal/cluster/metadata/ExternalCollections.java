package io.vicinal.cluster.metadata;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.leader.Freshness;
import io.vicinal.cluster.raft.entry.MetadataResult;
import io.vicinal.core.catalog.ExternalEntry;
import io.vicinal.core.engine.CloseReason;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps the definitions of federations and attached directories, which share their names with the
 * collections. Thread safe.
 */
public final class ExternalCollections {
  private final MetadataLog metadata;

  public ExternalCollections(MetadataLog metadata) {
    this.metadata = metadata;
  }

  /** Those that this node knows of. */
  public List<ExternalEntry> all() {
    return metadata.externals();
  }

  /** That of a name, if this node knows of it. */
  public Optional<ExternalEntry> find(String name) {
    // Every request asks this twice, and a stream would take a hundredth of a search's time.
    for (ExternalEntry entry : all()) {
      if (entry.name().equals(name)) {
        return Optional.of(entry);
      }
    }
    return Optional.empty();
  }

  /** As {@link #find}, for a new handle. It waits briefly while a name is being changed. */
  public Optional<ExternalEntry> lookUp(String name) {
    if (find(name).isEmpty()) {
      return Optional.empty();
    }
    // A call that needs the confirmation asks for it, and is told of a failure.
    CompletableFuture<?> unused = metadata.namesForLookup();
    return find(name);
  }

  /**
   * Refuses an entry that was dropped, by a catalog that is as fresh as the read level promises. An
   * entry has no aliases and is never renamed, so its name means it for as long as it exists.
   *
   * @throws VicinalException {@link ErrorCode#UNAVAILABLE} if the catalog's leader does not respond
   *     in time or the name means something else now, or {@link ErrorCode#UNKNOWN_COLLECTION}
   */
  public void requireAtLevel(ExternalEntry entry, ReadOptions options) {
    boolean isRecent =
        switch (options.level()) {
          case ANY -> true;
          case BOUNDED -> metadata.namesAge().compareTo(options.maxStaleness().orElseThrow()) < 0;
          case LEADER, LINEARIZABLE -> false;
        };
    if (isRecent) {
      requireKnown(entry);
    } else {
      requirePresent(entry, options);
    }
  }

  /** As {@link #requireAtLevel}, for a call that promises the present at every level. */
  public void requirePresent(ExternalEntry entry, ReadOptions options) {
    new NameConfirmation(entry.name()).await(metadata.presentNames(), Freshness.timeout(options));
    requireKnown(entry);
  }

  private void requireKnown(ExternalEntry entry) {
    if (all().contains(entry)) {
      return;
    }
    String name = entry.name();
    if (find(name).isPresent()
        || metadata.find(name).isPresent()
        || metadata.aliases().containsKey(name)) {
      throw new NameConfirmation(name).outdated();
    }
    throw CloseReason.DROPPED.error("collection '" + name + "'");
  }

  /**
   * Adds one, on every node.
   *
   * @throws VicinalException {@link ErrorCode#COLLECTION_EXISTS}
   */
  public void create(ExternalEntry external) {
    if (metadata.createExternal(external) != MetadataResult.DONE) {
      throw MetadataLog.nameTaken(external.name());
    }
  }

  /**
   * Removes that of a name, whichever node created it; says whether there was one.
   *
   * @param permission runs once one is found, and throws to keep it
   */
  public boolean drop(String name, Runnable permission) {
    metadata.awaitLatest();
    Optional<ExternalEntry> found = find(name);
    found.ifPresent(any -> permission.run());
    return found.isPresent() && metadata.dropExternal(found.get().uuid()) == MetadataResult.DONE;
  }
}
