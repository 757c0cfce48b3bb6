package io.vicinal.cluster.shared;

import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names the folder of one uploaded segment, {@code segments/GROUP/JOB}.
 *
 * @param group that of the shard's Raft log
 */
record JobFolder(UUID group, UUID job) {
  /** The prefix of the segments of all shards. */
  static final String ALL = "segments/";

  private static final String ID = "([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})";
  private static final Pattern KEY = Pattern.compile(ALL + ID + "/" + ID + "/[^/]+");

  /** The folder of an object; empty for a key that no node writes, which is never deleted. */
  static Optional<JobFolder> ofKey(String key) {
    Matcher parts = KEY.matcher(key);
    return parts.matches()
        ? Optional.of(
            new JobFolder(UUID.fromString(parts.group(1)), UUID.fromString(parts.group(2))))
        : Optional.empty();
  }

  /** The prefix of the segments of one shard. */
  static String prefix(UUID group) {
    return ALL + group + "/";
  }

  String path() {
    return prefix(group) + job;
  }

  String key(String file) {
    return path() + "/" + file;
  }
}
