package io.vicinal.spark.directory;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.bulk.SegmentBuilder;
import io.vicinal.core.bulk.TemporaryFolder;
import io.vicinal.core.directory.DeletionVector;
import io.vicinal.core.directory.ShippedSegment;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.segment.SegmentCopies;
import io.vicinal.core.segment.SegmentDescriptor;
import io.vicinal.core.segment.SegmentFiles;
import io.vicinal.spark.connection.SerialSpec;
import io.vicinal.spark.hadoop.HadoopDirectory;
import io.vicinal.spark.hadoop.HadoopRanges;
import java.io.FileNotFoundException;
import java.io.Serializable;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.roaringbitmap.RoaringBitmap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the segments of a directory on an executor. Files with block checksums can be read by
 * range; others are verified whole, and so are fetched whole.
 */
record SegmentSource(HadoopDirectory files, SerialSpec spec) implements Serializable {
  private static final long serialVersionUID = 1L;
  private static final Logger logger = LoggerFactory.getLogger(SegmentSource.class);

  /**
   * A segment on the local disk, whose descriptor is verified.
   *
   * @param parent has the folder of the segment of number {@link SegmentBuilder#ID}
   * @param folder that folder
   */
  record Copy(StorageDirectory parent, Path folder, SegmentFiles files, CollectionSchema schema) {}

  /** Reads the descriptor of a segment, whose other files are then read through the cache. */
  SegmentFiles remote(ShippedSegment segment) {
    return SegmentFiles.in(
        ExecutorRanges.cache().directory(files.ranges(segment.folder())),
        segment.descriptor(),
        spec.schemas());
  }

  /** The folders of the segments that can be read by range. Runs a job. */
  Set<String> ranged(List<ShippedSegment> segments) {
    return folders(segments, Tasks.spread(segments, this::readsAsRanged));
  }

  /** The folders of the segments that have an inverted file of another revision. Runs a job. */
  Set<String> notOf(IndexRevision revision, List<ShippedSegment> segments) {
    return folders(segments, Tasks.spread(segments, segment -> isNotOf(revision, segment)));
  }

  private boolean isNotOf(IndexRevision revision, ShippedSegment segment) {
    StorageDirectory folder = remote(segment).directory();
    return Arrays.stream(IndexRevision.values())
        .anyMatch(other -> other != revision && SegmentCopies.hasInvertedFile(folder, other));
  }

  private static Set<String> folders(List<ShippedSegment> segments, List<Boolean> found) {
    return IntStream.range(0, segments.size())
        .filter(found::get)
        .mapToObj(i -> segments.get(i).folder())
        .collect(Collectors.toSet());
  }

  private boolean readsAsRanged(ShippedSegment segment) {
    try {
      return remote(segment).isRanged();
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.DAMAGED_FILE) {
        throw e;
      }
      // An overwrite repairs a damaged segment, and an append outlives another job's clean-up.
      logger.warn("taking the layout of segment {} from the manifest", segment.folder(), e);
      return segment.searchedByRange();
    }
  }

  /** Has the rows of a segment opened, by a reader that may want only some of them. */
  <T> T withRows(ShippedSegment segment, Function<SegmentFiles, T> reading) {
    SegmentFiles found = remote(segment);
    return found.isRanged()
        ? reading.apply(found)
        : fetch(segment, SegmentFiles.ROWS::equals, copy -> reading.apply(copy.files()));
  }

  /**
   * Fetches files of a segment, has them read or mapped, and deletes them. What is mapped stays
   * readable, and its room on the disk is freed with the mapping: also if the executor is killed.
   *
   * @param wanted which files, beside the descriptor
   * @throws VicinalException {@link ErrorCode#DAMAGED_FILE} naming the file in the directory
   */
  <T> T fetch(ShippedSegment segment, Predicate<String> wanted, Function<Copy, T> reading) {
    CollectionSchema schema = spec.read().schema();
    try (TemporaryFolder temporary = TemporaryFolder.create()) {
      StorageDirectory parent = FileSystemDirectory.open(temporary.path());
      StorageDirectory local = parent.subdirectory(SegmentDescriptor.directory(SegmentBuilder.ID));
      Path folder = Path.of(local.location());
      try {
        download(segment, SegmentDescriptor.FILE, folder);
        SegmentFiles copy = SegmentFiles.in(local, segment.descriptor(), spec.schemas());
        copy.names().stream().filter(wanted).forEach(name -> download(segment, name, folder));
        return reading.apply(new Copy(parent, folder, copy, schema));
      } catch (DamagedFileException e) {
        String original = e.file().replace(folder.toString(), files.location(segment.folder()));
        throw new VicinalException(e.code(), "damaged file " + original + " " + e.what(), e);
      }
    }
  }

  /** The rows of a segment that were replaced or removed, in a bitmap that is the caller's. */
  RoaringBitmap deleted(ShippedSegment segment) {
    DeletionVector deletes = segment.deletes();
    if (deletes == null) {
      return new RoaringBitmap();
    }
    try {
      return deletes.decode(files.read(deletes.file()), files.location(deletes.file()));
    } catch (VicinalException e) {
      throw explained(deletes.file(), e);
    }
  }

  private void download(ShippedSegment segment, String file, Path folder) {
    String name = segment.folder() + "/" + file;
    try {
      files.download(name, folder.resolve(file));
    } catch (VicinalException e) {
      throw explained(name, e);
    }
  }

  private VicinalException explained(String name, VicinalException failure) {
    return failure.getCause() instanceof FileNotFoundException
        ? HadoopRanges.cleanedUp(files.location(name))
        : failure;
  }
}
