package io.vicinal.spark.directory;

import io.vicinal.core.directory.Edition;
import io.vicinal.core.io.DamagedFileException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes the files of a directory that no reader needs. It never touches an unpublished job's. */
record Cleanup(HadoopDirectory files) {
  private static final Logger logger = LoggerFactory.getLogger(Cleanup.class);

  /** Deletes what the folder of a job has beside some paths. */
  void keepOnly(String folder, Set<String> needed) {
    List<String> paths = files.list(folder).stream().map(name -> folder + "/" + name).toList();
    if (paths.stream().noneMatch(needed::contains)) {
      files.delete(folder);
      files.delete(Edition.marker(folder));
    } else {
      paths.stream().filter(path -> !needed.contains(path)).forEach(files::delete);
    }
  }

  /**
   * Deletes the versions that were superseded at least so long before a version was published.
   * Later versions do not count: they may have promised a longer retention.
   */
  void expire(long version, Duration keep) {
    List<Edition> editions =
        files.editions().stream().filter(edition -> edition.number() <= version).toList();
    if (editions.stream().noneMatch(edition -> edition.number() == version)) {
      return;
    }
    int expired = 0;
    // Both times are the file system's, so the driver's clock does not matter.
    Instant limit = publishedAt(editions.get(editions.size() - 1)).minus(keep);
    while (expired + 1 < editions.size()
        && (keep.isZero() || !publishedAt(editions.get(expired + 1)).isAfter(limit))) {
      expired++;
    }
    if (expired == 0) {
      return;
    }
    Set<String> needed = needed(editions.subList(expired, editions.size()));
    for (Edition edition : editions.subList(0, expired)) {
      foldersToSweep(edition, needed).forEach(folder -> keepOnly(folder, needed));
      mark(Edition.folder(edition.job()));
      // Last: as long as the manifest is there, the next job will try again.
      files.delete(edition.manifest());
    }
  }

  /**
   * The old files that some editions use. Each takes those from one whose number is one less, so
   * the first two numbers decide, also if an edition of the first has expired.
   */
  private Set<String> needed(List<Edition> kept) {
    return kept.stream()
        .filter(edition -> edition.number() <= kept.get(0).number() + 1)
        .flatMap(edition -> DirectoryHandle.of(files, edition).manifest().paths().stream())
        .collect(Collectors.toSet());
  }

  private Set<String> foldersToSweep(Edition edition, Set<String> needed) {
    Set<String> folders = new HashSet<>(Set.of(Edition.folder(edition.job())));
    try {
      DirectoryHandle.of(files, edition).manifest().paths().stream()
          .filter(path -> !needed.contains(path))
          .forEach(path -> folders.add(path.substring(0, path.indexOf('/'))));
    } catch (DamagedFileException e) {
      logger.warn("files that only version {} of {} used may stay", edition.number(), files, e);
    }
    return folders;
  }

  private void mark(String folder) {
    List<String> names = files.list(".");
    if (names.contains(folder) && !names.contains(Edition.marker(folder))) {
      files.write(Edition.marker(folder), ByteBuffer.allocate(0));
    }
  }

  private Instant publishedAt(Edition edition) {
    return files.modifiedAt(edition.manifest());
  }
}
