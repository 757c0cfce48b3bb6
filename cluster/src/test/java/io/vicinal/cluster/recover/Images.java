package io.vicinal.cluster.recover;

import static org.awaitility.Awaitility.await;

import io.vicinal.cluster.placement.Placement;
import io.vicinal.core.catalog.Catalog;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.io.DirectoryLock;
import io.vicinal.core.io.FileSystemDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.ratis.util.FileUtils;

/** Copies of data directories: those of idle nodes are what a kill would leave. */
final class Images {

  private Images() {}

  /** Copies a directory, again if the node adds or deletes a file meanwhile. */
  static Path copy(Path from, Path to) {
    await()
        .pollDelay(Duration.ZERO)
        .ignoreExceptionsMatching(
            e -> e instanceof NoSuchFileException || e.getCause() instanceof NoSuchFileException)
        .until(() -> copyOnce(from, to));
    return to;
  }

  private static boolean copyOnce(Path from, Path to) throws IOException {
    delete(to);
    Files.createDirectories(to);
    List<Path> files = files(from);
    for (Path file : files) {
      Path copy = to.resolve(from.relativize(file));
      Files.createDirectories(copy.getParent());
      // Closing the lock's file would end the lock of a node in this process.
      if (!file.endsWith(DirectoryLock.FILE)) {
        Files.copy(file, copy);
      }
    }
    return files.equals(files(from));
  }

  static void delete(Path directory) throws IOException {
    if (Files.exists(directory)) {
      FileUtils.deleteFully(directory.toFile());
    }
  }

  /** The checksum and the time of every file, and the names of the directories. */
  static Map<Path, String> fingerprint(Path directory) throws IOException {
    Map<Path, String> found = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path path : paths.toList()) {
        CRC32C checksum = new CRC32C();
        checksum.update(Files.isDirectory(path) ? new byte[0] : Files.readAllBytes(path));
        found.put(path, checksum.getValue() + " " + Files.getLastModifiedTime(path));
      }
    }
    return found;
  }

  static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> paths = Files.walk(directory)) {
      return paths.filter(Files::isRegularFile).sorted().toList();
    }
  }

  static CatalogEntry entry(Path image, String collection) {
    return Catalog.inspect(FileSystemDirectory.openReadOnly(image)).entries().stream()
        .filter(each -> each.spec().name().equals(collection))
        .findAny()
        .orElseThrow();
  }

  static Path shard(Path image, String collection, int shard) {
    return image.resolve(entry(image, collection).directory()).resolve("shard-" + shard);
  }

  static Path log(Path image, String collection, int shard) {
    return image.resolve("raft/" + Placement.group(entry(image, collection).uuid(), shard));
  }

  /** Has one replica of an image lag: it is as an earlier image has it. */
  static void rewind(Path image, Path earlier, String collection, int shard) {
    copy(shard(earlier, collection, shard), shard(image, collection, shard));
    copy(log(earlier, collection, shard), log(image, collection, shard));
  }
}
