package io.vicinal.spark.directory;

import io.vicinal.api.CollectionSchema;
import io.vicinal.core.bulk.SegmentLayout;
import io.vicinal.core.directory.DirectoryManifest;
import io.vicinal.core.directory.ShippedSegment;
import io.vicinal.spark.connection.SerialSpec;
import io.vicinal.spark.hadoop.HadoopDirectory;
import io.vicinal.spark.write.SegmentSizes;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the layout of the segments that a job adds to a directory. Size decides for the first
 * segments, and wherever the job sets {@code large-directory-megabytes}. Otherwise the directory
 * keeps its layout, so that its readers and its index change only on request.
 *
 * @param sizes what the job goes by
 * @param bySize what it would go by if the directory kept no layout
 */
record DirectoryLayout(SegmentSizes sizes, SegmentSizes bySize) {
  private static final Logger logger = LoggerFactory.getLogger(DirectoryLayout.class);

  /**
   * The choice for a job.
   *
   * @param schema of the job's segments
   * @param present the directory's layout, if it has segments; asked only if it matters
   */
  static DirectoryLayout of(
      SegmentSizes bySize, CollectionSchema schema, Supplier<Optional<SegmentLayout>> present) {
    Optional<SegmentLayout> fixed;
    if (SegmentLayout.needsRanges(schema)) {
      fixed = Optional.of(SegmentLayout.RANGED);
    } else if (bySize.isChosen()) {
      fixed = Optional.empty();
    } else {
      fixed = present.get();
    }
    return new DirectoryLayout(fixed.map(bySize::always).orElse(bySize), bySize);
  }

  /** The layout of a version, if it has segments. Runs a job unless the manifest shows it. */
  static Optional<SegmentLayout> in(HadoopDirectory files, DirectoryManifest manifest) {
    if (manifest.segments().stream().anyMatch(ShippedSegment::searchedByRange)) {
      return Optional.of(SegmentLayout.RANGED);
    }
    SegmentSource source = new SegmentSource(files, SerialSpec.of(manifest.spec()));
    return in(manifest, source.ranged(manifest.segments()));
  }

  /** The same, given the folders of its {@linkplain SegmentSource#ranged ranged segments}. */
  static Optional<SegmentLayout> in(DirectoryManifest manifest, Set<String> ranged) {
    if (manifest.segments().isEmpty()) {
      return Optional.empty();
    }
    // A small segment has no block checksums, even with IVF.
    boolean isRanged = !ranged.isEmpty() || SegmentLayout.needsRanges(manifest.spec().schema());
    return Optional.of(isRanged ? SegmentLayout.RANGED : SegmentLayout.WHOLE);
  }

  /** Warns if only the directory's layout keeps a job of so many bytes from being large. */
  void warnIfOutgrown(HadoopDirectory files, long bytes) {
    if (sizes.layout(bytes) == SegmentLayout.WHOLE
        && bySize.layout(bytes) == SegmentLayout.RANGED) {
      logger.warn(
          "Directory {} is large, but keeps segments that readers fetch whole. To have it read by"
              + " range, which releases before 0.3.0 refuse, compact it once with the option"
              + " 'large-directory-megabytes' = 0, and with 'ivf-version' = 1 for readers of 0.3.0."
              + " To keep it without this warning, set the first option above its size",
          files);
    }
  }
}
