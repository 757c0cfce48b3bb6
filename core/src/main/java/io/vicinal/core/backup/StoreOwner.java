package io.vicinal.core.backup;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.core.io.ObjectStore;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.manifest.ChecksummedJson;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The cluster that may change the backups in an object store. This guards against accidents: a
 * reinstalled cluster whose schedule prunes the backups that it is about to restore, or a copy that
 * rotates the keys of the original. It is no lock.
 *
 * @param cluster the identities of the data directories of the asking cluster; one in common
 *     suffices, since nodes come and go
 */
public record StoreOwner(ObjectStore store, Set<UUID> cluster) {
  /** The key of the object that names the owner. */
  public static final String KEY = ObjectLayout.OWNER;

  /** Whether the store belongs to another cluster. */
  public boolean isAnother() {
    return isAnother(read());
  }

  /** Whether the store belongs to this cluster, which a store without an owner does not. */
  public boolean isOwn() {
    return !Collections.disjoint(read(), cluster);
  }

  private boolean isAnother(Set<UUID> owner) {
    return !owner.isEmpty() && Collections.disjoint(owner, cluster);
  }

  /** Whether any cluster owns the store. */
  public boolean exists() {
    return !read().isEmpty();
  }

  /** Returns false if it belongs to another. Otherwise records the present nodes as its owner. */
  public boolean renew() {
    return renew(() -> {});
  }

  /**
   * Renews the ownership. The check runs before a store without an owner is taken, and may refuse
   * that.
   */
  public boolean renew(Runnable beforeTaking) {
    Set<UUID> owner = read();
    if (owner.isEmpty()) {
      beforeTaking.run();
    }
    if (isAnother(owner)) {
      return false;
    }
    if (owner.addAll(cluster)) {
      write(owner);
    }
    return true;
  }

  /** Takes the store over. */
  public void claim() {
    write(cluster);
  }

  /** The data directories that the owner has ever had; none if the store has no owner. */
  public Set<UUID> read() {
    Set<UUID> owner = new TreeSet<>();
    String location = store.location(ObjectLayout.OWNER);
    store
        .get(ObjectLayout.OWNER)
        .map(bytes -> StoredJson.of(ChecksummedJson.decode(bytes, location), location))
        .ifPresent(json -> owner.addAll(readNodes(json)));
    return owner;
  }

  private void write(Set<UUID> owner) {
    ObjectNode json = ObjectLayout.newDocument();
    writeNodes(owner, json);
    store.put(ObjectLayout.OWNER, ChecksummedJson.encode(json));
  }

  /** Reads the data directories of a cluster from a document. */
  public static Set<UUID> readNodes(StoredJson json) {
    return json.list("nodes").stream()
        .map(node -> node.uuid("directory"))
        .collect(Collectors.toSet());
  }

  /** The inverse of {@link #readNodes}. */
  public static void writeNodes(Set<UUID> owner, ObjectNode json) {
    ArrayNode nodes = json.putArray("nodes");
    owner.forEach(directory -> nodes.addObject().put("directory", directory.toString()));
  }
}
