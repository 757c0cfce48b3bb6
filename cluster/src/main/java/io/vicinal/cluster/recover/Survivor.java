package io.vicinal.cluster.recover;

import io.vicinal.cluster.membership.NodeFile;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.raft.ratis.RatisLogReader;
import io.vicinal.cluster.upgrade.MembersFile;
import io.vicinal.core.catalog.Catalog;
import io.vicinal.core.catalog.DataDirectory;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.encryption.KeyRing;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.StorageDirectory;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Reads the data directory of a stopped node, whose lock the caller holds. */
record Survivor(Path path, NodeFile identity, KeyRing keys, MembersFile members) {

  static Survivor read(Path path, Encryption encryption) {
    KeyRing keys = encryption.inspect(new UnsavedDirectory(FileSystemDirectory.openReadOnly(path)));
    return new Survivor(
        path,
        NodeFile.read(keys.files()),
        keys,
        MembersFile.open(keys.files(), Feature.NEWEST_VERSION));
  }

  String node() {
    return identity.node();
  }

  /** Its files, decrypted. */
  StorageDirectory files() {
    return keys.files();
  }

  /** The subdirectory of a subdirectory, if there is one. */
  Optional<StorageDirectory> find(String parent, String child) {
    return Optional.of(parent)
        .filter(files().subdirectories()::contains)
        .map(files()::subdirectory)
        .filter(directory -> directory.subdirectories().contains(child))
        .map(directory -> directory.subdirectory(child));
  }

  /** Its catalog; changes stay in memory. */
  Catalog catalog() {
    return Catalog.inspect(new UnsavedDirectory(files()));
  }

  SurvivingLog log(UUID group) {
    return new SurvivingLog(this, new RatisLogReader(path.resolve(DataDirectory.NODE_LOGS), group));
  }

  /**
   * Whether another is of the same cluster. A cluster's id comes from its name and those of its
   * members, which two installations may share; the ids of their directories are random.
   */
  boolean isPeerOf(Survivor other) {
    return identity.cluster().equals(other.identity.cluster())
        && !Collections.disjoint(directories(), other.directories());
  }

  private Set<UUID> directories() {
    Set<UUID> known = new HashSet<>(members.directories());
    known.add(identity.directory());
    return known;
  }
}
