package io.vicinal.flink.source;

import io.vicinal.api.Attachment;
import io.vicinal.api.ChangeRange;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteCollection;
import java.util.Optional;

/**
 * Takes the place of a snapshot in the scan of an attached collection, which has none.
 *
 * <p>The split names the directory, and the version that was its latest when the split was planned.
 * Each stream reads the latest version, and only that. So a stream may continue an earlier one if
 * the planned version is still the latest after it has begun.
 */
final class AttachedVersion {
  /** No snapshot that a source makes begins so. */
  private static final String PREFIX = "attached-version-";

  private AttachedVersion() {}

  /** The range of the one split; empty unless the collection is attached. */
  static Optional<ChangeRange> plan(SourceOptions options, RemoteCollection collection) {
    if (collection.attachment().isEmpty()) {
      return Optional.empty();
    }
    if (!isPlainScan(options)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          ("%s is attached, so it has no changelog and no snapshots. Scan it without scan.mode and"
                  + " scan.snapshot, or load its directory into a collection with Spark")
              .formatted(options.target()));
    }
    return latest(collection).map(ChangeRange::upTo);
  }

  /** Whether a split is one of an attached collection. */
  static boolean isIn(SourceOptions options, VicinalSplit split) {
    return isPlainScan(options) && split.range().to().startsWith(PREFIX);
  }

  /** Refuses a stream that has begun, if it may be of another version than the emitted rows. */
  static void requireSame(SourceOptions options, VicinalSplit split, RemoteCollection collection) {
    if (!latest(collection).equals(Optional.of(split.range().to()))) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          ("Cannot resume the scan of %s: it was planned for version %s of the attached directory,"
                  + " which is no longer served. Empty what the job has written, and start it"
                  + " without state")
              .formatted(options.target(), versionIn(split.range().to())));
    }
  }

  private static boolean isPlainScan(SourceOptions options) {
    return options.reading() instanceof Reading.Scan scan && scan.snapshot() == null;
  }

  private static Optional<String> latest(RemoteCollection collection) {
    collection.awaitLatest();
    return collection.attachment().map(AttachedVersion::name);
  }

  /** Another directory that is attached under the same name may have the same version. */
  private static String name(Attachment attachment) {
    return "%s%d-%08x".formatted(PREFIX, attachment.version(), attachment.location().hashCode());
  }

  private static String versionIn(String name) {
    return name.substring(PREFIX.length(), name.lastIndexOf('-'));
  }
}
