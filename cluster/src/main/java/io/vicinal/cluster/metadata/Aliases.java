package io.vicinal.cluster.metadata;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.StagedName;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.raft.entry.AliasChange;
import io.vicinal.cluster.raft.entry.MetadataResult;
import java.util.Map;
import java.util.Optional;

/**
 * Other names of collections, in the log of the metadata. The database itself knows collections by
 * their own names only: whoever checks access {@linkplain #resolve resolves} a name once, so that
 * what is checked is what is used. Thread safe.
 */
public final class Aliases {
  private final MetadataLog metadata;

  public Aliases(MetadataLog metadata) {
    this.metadata = metadata;
  }

  /** All of them as this node knows them, sorted, each with the name of its collection. */
  public Map<String, String> list() {
    return metadata.aliases();
  }

  /**
   * A name, or the address of a snapshot, with the collection in the place of an alias.
   *
   * @throws VicinalException {@link ErrorCode#UNAVAILABLE} when it is unknown here, and there is no
   *     majority to ask
   */
  public String resolve(String address) {
    String name = SnapshotAddress.parse(address).map(SnapshotAddress::collection).orElse(address);
    if (!list().containsKey(name) && metadata.find(name).isEmpty()) {
      // Another node may have just created it.
      metadata.awaitLatest();
    }
    return list().getOrDefault(name, name) + address.substring(name.length());
  }

  /** As {@link #resolve}, by the latest catalog. A call that changes a collection needs that. */
  public String resolveLatest(String address) {
    metadata.awaitLatest();
    return resolve(address);
  }

  /**
   * Creates an alias, or switches it to another collection in one step.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_COLLECTION}, {@link
   *     ErrorCode#COLLECTION_EXISTS} when one has the name, {@link ErrorCode#INVALID_ARGUMENT} when
   *     none could
   */
  public void set(String alias, String collection) {
    metadata.awaitLatest();
    metadata.requireNotAttached(collection);
    CollectionSpec named =
        metadata
            .find(collection)
            .filter(entry -> !StagedName.is(collection) && !entry.isDropped())
            .orElseThrow(() -> unknown(collection))
            .spec()
            .named(alias);
    MetadataResult result =
        metadata.setAlias(new AliasChange(named.name(), Optional.of(collection)));
    if (result != MetadataResult.DONE) {
      throw result == MetadataResult.NAME_TAKEN
          ? MetadataLog.nameTaken(alias)
          : unknown(collection);
    }
  }

  /**
   * Drops an alias; its collection stays.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_COLLECTION} when there is none of that name
   */
  public void drop(String alias) {
    if (metadata.setAlias(new AliasChange(alias, Optional.empty())) != MetadataResult.DONE) {
      throw new VicinalException(
          ErrorCode.UNKNOWN_COLLECTION,
          "no alias '" + alias + "'; the aliases are " + list().keySet());
    }
  }

  /** Refuses an alias where a collection is to be made or dropped. */
  public void requireNone(String name) {
    if (list().containsKey(name)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "'" + name + "' is an alias; expected a collection's own name, or drop the alias first");
    }
  }

  private VicinalException unknown(String collection) {
    String target = list().get(collection);
    return new VicinalException(
        ErrorCode.UNKNOWN_COLLECTION,
        target == null
            ? "no collection '%s'; an alias needs a collection that exists".formatted(collection)
            : "'%s' is itself an alias; name its collection '%s'".formatted(collection, target));
  }
}
