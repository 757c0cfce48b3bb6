package io.vicinal.core.shared;

import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names the folder of one uploaded segment, {@code segments/GROUP/JOB}.
 *
 * @param group that of the shard's Raft log
 */
public record JobFolder(UUID group, UUID job) {
  /** The prefix of the segments of all shards. */
  public static final String ALL = "segments/";

  static final String ID = "([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})";
  private static final Pattern PATH = Pattern.compile(ALL + ID + "/" + ID);
  private static final Pattern KEY = Pattern.compile(PATH + "/[^/]+");

  /** The folder of an object; empty for a key that no node writes, which is never deleted. */
  public static Optional<JobFolder> ofKey(String key) {
    return parse(KEY, key);
  }

  /** The inverse of {@link #path}; empty for any other text. */
  public static Optional<JobFolder> ofPath(String path) {
    return parse(PATH, path);
  }

  /** The folder whose group and job a pattern captures. */
  static Optional<JobFolder> parse(Pattern pattern, String text) {
    Matcher parts = pattern.matcher(text);
    return parts.matches()
        ? Optional.of(
            new JobFolder(UUID.fromString(parts.group(1)), UUID.fromString(parts.group(2))))
        : Optional.empty();
  }

  /** The prefix of the segments of one shard. */
  public static String prefix(UUID group) {
    return ALL + group + "/";
  }

  /** The key of the folder, without a slash at its end. */
  public String path() {
    return prefix(group) + job;
  }

  /** The key of one of its files. */
  public String key(String file) {
    return path() + "/" + file;
  }
}
