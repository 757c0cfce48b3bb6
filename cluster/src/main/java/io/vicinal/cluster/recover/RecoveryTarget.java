package io.vicinal.cluster.recover;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.catalog.DataDirectory;
import io.vicinal.core.io.DirectoryLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Checks the directory that a recovery is to write. */
final class RecoveryTarget {

  /** What a new file system has, and the lock by which the recovery takes the directory. */
  private static final Set<String> IGNORED = Set.of("lost+found", DirectoryLock.FILE);

  private RecoveryTarget() {}

  /** Returns its real path, if it is empty or absent, and outside the survivors. */
  static Path require(Path into, List<Survivor> survivors) {
    Path target = real(into);
    for (Survivor survivor : survivors) {
      if (target.startsWith(survivor.path())) {
        throw refused(into, "it is within the survivor " + survivor.path());
      }
    }
    requireEmpty(target);
    return target;
  }

  static void requireEmpty(Path target) {
    if (Files.notExists(target)) {
      return;
    }
    if (!Files.isDirectory(target)) {
      throw refused(target, "it is not a directory");
    }
    if (Files.exists(target.resolve(DataDirectory.RECOVERING))) {
      throw refused(target, "it holds an unfinished recovery, which can be deleted");
    }
    try (Stream<Path> entries = Files.list(target)) {
      Optional<String> other =
          entries
              .map(entry -> entry.getFileName().toString())
              .filter(name -> !IGNORED.contains(name))
              .min(Comparator.naturalOrder());
      if (other.isPresent()) {
        throw refused(target, "it holds '" + other.get() + "'");
      }
    } catch (IOException e) {
      throw new VicinalException(ErrorCode.STORAGE_FAILURE, "Cannot list " + target + ": " + e, e);
    }
  }

  /** A path without symbolic links, as far as it exists. */
  static Path real(Path path) {
    Path absolute = path.toAbsolutePath().normalize();
    Path parent = absolute.getParent();
    if (parent != null && Files.notExists(absolute)) {
      return real(parent).resolve(absolute.getFileName());
    }
    try {
      return absolute.toRealPath();
    } catch (IOException e) {
      throw new VicinalException(ErrorCode.STORAGE_FAILURE, "Cannot resolve " + path + ": " + e, e);
    }
  }

  private static VicinalException refused(Path target, String reason) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "Cannot recover into %s: %s; expected an empty or absent directory elsewhere"
            .formatted(target, reason));
  }
}
