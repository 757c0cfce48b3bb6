package io.vicinal.core.directory;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies a version that a job has published in an index directory. The greatest id names the
 * current version.
 *
 * @param number one more than the greatest that the job has seen
 * @param job decides between jobs of release 0.1.0, which can publish the same number
 */
public record VersionId(long number, UUID job) implements Comparable<VersionId> {
  /** How the names of files spell a job. */
  public static final String JOB = "[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}";

  private static final Pattern MANIFEST =
      Pattern.compile("manifest-([1-9]\\d{0,17})-(" + JOB + ")\\.json");
  private static final Comparator<VersionId> ORDER =
      Comparator.comparingLong(VersionId::number)
          .thenComparing(versionId -> versionId.job().toString());

  /** The version whose manifest has that name, if it is the name of one. */
  public static Optional<VersionId> ofManifest(String file) {
    Matcher name = MANIFEST.matcher(file);
    return name.matches()
        ? Optional.of(new VersionId(Long.parseLong(name.group(1)), UUID.fromString(name.group(2))))
        : Optional.empty();
  }

  public static Optional<VersionId> greatest(List<VersionId> versionIds) {
    return versionIds.stream().max(ORDER);
  }

  /** The number of the version that follows a version, or of the first. */
  public static long after(Optional<VersionId> base) {
    return base.map(VersionId::number).orElse(0L) + 1;
  }

  /** The error for a directory without a manifest. */
  public static VicinalException noneIn(String directory) {
    return new VicinalException(
        ErrorCode.UNKNOWN_COLLECTION,
        ("no manifest in " + directory + "; expected a directory that a job has")
            + " written to its end with format(\"vicinal\").save(path)");
  }

  /** The name of the folder that has all segments of a job. */
  public static String folder(UUID job) {
    return "segments-" + job;
  }

  /**
   * The empty file that stands in for the expired manifest of a folder that is still used. Users
   * delete folders without a manifest of their job as orphans.
   */
  public static String marker(String folder) {
    return folder.replace("segments-", "manifest-0-") + ".json";
  }

  public String manifest() {
    return "manifest-" + number + "-" + job + ".json";
  }

  @Override
  public int compareTo(VersionId other) {
    return ORDER.compare(this, other);
  }
}
