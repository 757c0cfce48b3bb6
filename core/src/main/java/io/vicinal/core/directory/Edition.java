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
 * What one job has published in a directory. The greatest edition is the content.
 *
 * @param number one more than the greatest that the job has seen
 * @param job decides between jobs of release 0.1.0, which can publish the same number
 */
public record Edition(long number, UUID job) implements Comparable<Edition> {
  /** How the names of files spell a job. */
  public static final String JOB = "[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}";

  private static final Pattern MANIFEST =
      Pattern.compile("manifest-([1-9]\\d{0,17})-(" + JOB + ")\\.json");
  private static final Comparator<Edition> ORDER =
      Comparator.comparingLong(Edition::number).thenComparing(edition -> edition.job().toString());

  /** The edition whose manifest has that name, if it is the name of one. */
  public static Optional<Edition> ofManifest(String file) {
    Matcher name = MANIFEST.matcher(file);
    return name.matches()
        ? Optional.of(new Edition(Long.parseLong(name.group(1)), UUID.fromString(name.group(2))))
        : Optional.empty();
  }

  public static Optional<Edition> greatest(List<Edition> editions) {
    return editions.stream().max(ORDER);
  }

  /** The number of the version that follows an edition, or of the first. */
  public static long after(Optional<Edition> base) {
    return base.map(Edition::number).orElse(0L) + 1;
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
  public int compareTo(Edition other) {
    return ORDER.compare(this, other);
  }
}
