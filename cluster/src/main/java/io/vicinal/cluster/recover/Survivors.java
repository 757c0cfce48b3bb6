package io.vicinal.cluster.recover;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.node.Closer;
import io.vicinal.core.catalog.DataDirectory;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.StorageDirectory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Opens the directories that a recovery reads, and refuses those that do not belong together. */
final class Survivors {

  private Survivors() {}

  /**
   * Locks and reads the directories.
   *
   * @param locks gets their locks, also if this fails
   */
  static List<Survivor> open(List<Path> directories, Encryption encryption, Closer locks) {
    List<Survivor> survivors = new ArrayList<>();
    for (Path given : directories) {
      StorageDirectory directory = FileSystemDirectory.openReadOnly(given);
      Path path = RecoveryTarget.real(given);
      if (DataDirectory.of(directory) != DataDirectory.NODE) {
        throw refused(given + " is not the data directory of a node");
      }
      if (survivors.stream().anyMatch(each -> each.path().equals(path))) {
        throw refused(given + " is given twice; name each survivor once");
      }
      locks.add(directory.lock()::close);
      survivors.add(Survivor.read(path, encryption));
    }
    if (survivors.isEmpty()) {
      throw refused("no directory is given; expected those of one or more survivors");
    }
    survivors.forEach(each -> requirePeers(survivors.get(0), each));
    shareKeys(survivors);
    return survivors;
  }

  private static void requirePeers(Survivor one, Survivor other) {
    if (!one.isPeerOf(other)) {
      throw refused(
          "%s (node '%s') and %s (node '%s') are of different clusters; recover each by itself"
              .formatted(one.path(), one.node(), other.path(), other.node()));
    }
  }

  /** An entry may name its data key under a retired key, and another survivor have it anyway. */
  private static void shareKeys(List<Survivor> survivors) {
    List<String> shared = survivors.stream().map(each -> each.keys().share()).toList();
    survivors.forEach(each -> shared.forEach(each.keys()::adopt));
  }

  private static VicinalException refused(String reason) {
    return new VicinalException(ErrorCode.INVALID_ARGUMENT, "Cannot recover: " + reason);
  }
}
