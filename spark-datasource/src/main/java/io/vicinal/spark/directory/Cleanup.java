package io.vicinal.spark.directory;

import io.vicinal.core.directory.VersionId;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.spark.hadoop.HadoopDirectory;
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
      files.delete(VersionId.marker(folder));
    } else {
      paths.stream().filter(path -> !needed.contains(path)).forEach(files::delete);
    }
  }

  /**
   * Deletes the versions that were superseded at least so long before a version was published.
   * Later versions do not count: they may have promised a longer retention.
   */
  void expire(long version, Duration keep) {
    List<VersionId> versionIds =
        files.versionIds().stream().filter(versionId -> versionId.number() <= version).toList();
    if (versionIds.stream().noneMatch(versionId -> versionId.number() == version)) {
      return;
    }
    int expired = 0;
    // Both times are the file system's, so the driver's clock does not matter.
    Instant limit = publishedAt(versionIds.get(versionIds.size() - 1)).minus(keep);
    while (expired + 1 < versionIds.size()
        && (keep.isZero() || !publishedAt(versionIds.get(expired + 1)).isAfter(limit))) {
      expired++;
    }
    if (expired == 0) {
      return;
    }
    Set<String> needed = needed(versionIds.subList(expired, versionIds.size()));
    for (VersionId versionId : versionIds.subList(0, expired)) {
      foldersToSweep(versionId, needed).forEach(folder -> keepOnly(folder, needed));
      mark(VersionId.folder(versionId.job()));
      // Last: as long as the manifest is there, the next job will try again.
      files.delete(versionId.manifest());
    }
  }

  /**
   * The old files that some versions use. Each takes those from one whose number is one less, so
   * the first two numbers decide, also if a version of the first has expired.
   */
  private Set<String> needed(List<VersionId> kept) {
    return kept.stream()
        .filter(versionId -> versionId.number() <= kept.get(0).number() + 1)
        .flatMap(versionId -> DirectoryHandle.of(files, versionId).manifest().paths().stream())
        .collect(Collectors.toSet());
  }

  private Set<String> foldersToSweep(VersionId versionId, Set<String> needed) {
    Set<String> folders = new HashSet<>(Set.of(VersionId.folder(versionId.job())));
    try {
      DirectoryHandle.of(files, versionId).manifest().paths().stream()
          .filter(path -> !needed.contains(path))
          .forEach(path -> folders.add(path.substring(0, path.indexOf('/'))));
    } catch (DamagedFileException e) {
      logger.warn("files that only version {} of {} used may stay", versionId.number(), files, e);
    }
    return folders;
  }

  private void mark(String folder) {
    List<String> names = files.list(".");
    if (names.contains(folder) && !names.contains(VersionId.marker(folder))) {
      files.write(VersionId.marker(folder), ByteBuffer.allocate(0));
    }
  }

  private Instant publishedAt(VersionId versionId) {
    return files.modifiedAt(versionId.manifest());
  }
}
