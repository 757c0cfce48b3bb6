package io.vicinal.spark.directory;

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
record Edition(long number, UUID job) implements Comparable<Edition> {
  /** How the names of files spell a job. */
  static final String JOB = "[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}";

  private static final Pattern MANIFEST =
      Pattern.compile("manifest-([1-9]\\d{0,17})-(" + JOB + ")\\.json");
  private static final Comparator<Edition> ORDER =
      Comparator.comparingLong(Edition::number).thenComparing(edition -> edition.job().toString());

  /** The edition whose manifest has that name, if it is the name of one. */
  static Optional<Edition> ofManifest(String file) {
    Matcher name = MANIFEST.matcher(file);
    return name.matches()
        ? Optional.of(new Edition(Long.parseLong(name.group(1)), UUID.fromString(name.group(2))))
        : Optional.empty();
  }

  /** Those that have a manifest, oldest first. */
  static List<Edition> all(SharedFiles files) {
    // One listing may miss both a new manifest and the one that its clean-up deletes.
    List<Edition> earlier;
    List<Edition> later = listed(files);
    do {
      earlier = later;
      later = listed(files);
    } while (!greatest(earlier).equals(greatest(later)));
    return later;
  }

  private static List<Edition> listed(SharedFiles files) {
    return files.list(".").stream()
        .map(Edition::ofManifest)
        .flatMap(Optional::stream)
        .sorted()
        .toList();
  }

  static Optional<Edition> latest(SharedFiles files) {
    return greatest(all(files));
  }

  static Optional<Edition> greatest(List<Edition> editions) {
    return editions.stream().max(ORDER);
  }

  /** The number of the version that follows an edition, or of the first. */
  static long after(Optional<Edition> base) {
    return base.map(Edition::number).orElse(0L) + 1;
  }

  /** The name of the folder that has all segments of a job. */
  static String folder(UUID job) {
    return "segments-" + job;
  }

  /**
   * The empty file that stands in for the expired manifest of a folder that is still used. Users
   * delete folders without a manifest of their job as orphans.
   */
  static String marker(String folder) {
    return folder.replace("segments-", "manifest-0-") + ".json";
  }

  String manifest() {
    return "manifest-" + number + "-" + job + ".json";
  }

  @Override
  public int compareTo(Edition other) {
    return ORDER.compare(this, other);
  }
}
