package io.vicinal.server.chaos;

import io.vicinal.core.segment.KeyIndex;
import io.vicinal.core.shared.Excerpt;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Damage to a file of a shard under a running node.
 *
 * @param what was done, for people
 * @param name the path by which the node's errors name it
 * @param link a hard link to the file, or to a neighbor of a deleted one. Unlike a path, it tells
 *     the damaged file from a later one of that name, and follows a rename
 */
record FileDamage(String what, Path name, Path link) {
  private static final String SHARD = ".*/collection-\\d+/shard-\\d+/";

  /** The kinds of files that are damaged. */
  enum Target {
    SEGMENT(SHARD + "segment-\\d+/[^/]+(?<!\\.tmp)"),
    MANIFEST(SHARD + "manifest-\\d+\\.json"),
    SNAPSHOT(SHARD + "snapshot-[^/]+\\.json"),
    LOG(".*/raft/[^/]+/current/log_[^/]+");

    private final Pattern paths;

    Target(String paths) {
      this.paths = Pattern.compile(paths);
    }

    /** A segment is complete once it has its descriptor. */
    private boolean includes(File file) {
      return paths.matcher(file.getPath()).matches()
          && file.length() > 0
          && (this != SEGMENT
              || (new File(file.getParent(), "segment.json").exists() && !isCached(file)));
    }

    /** A node may evict such a file at any time, so the loss of it is no damage. */
    private static boolean isCached(File file) {
      return new File(file.getPath() + ".crc").exists()
          && new File(file.getParent(), Excerpt.FILE).exists()
          && !file.getName().equals(KeyIndex.FILE);
    }
  }

  /** Flips a bit in place, as a disk does. */
  static FileDamage flipBit(Path file, Path link, Random random) throws IOException {
    Files.createLink(link, file);
    boolean isLog = Target.LOG.paths.matcher(file.toString()).matches();
    byte[] bytes = Files.readAllBytes(link);
    int offset = random.nextInt(isLog ? settledBytes(bytes) : bytes.length);
    try (RandomAccessFile open = new RandomAccessFile(link.toFile(), "rw")) {
      open.seek(offset);
      open.write(bytes[offset] ^ (1 << random.nextInt(Byte.SIZE)));
    }
    // The open file of a log is renamed when it is closed.
    Path name = isLog ? Objects.requireNonNull(file.getParent()) : file;
    return new FileDamage("byte " + offset + " of " + file, name, link);
  }

  /** Half of what is written: a log ends with unused zeros, and its last entries may be undone. */
  private static int settledBytes(byte[] log) {
    int end = log.length;
    while (end > 0 && log[end - 1] == 0) {
      end--;
    }
    return Math.max(1, end / 2);
  }

  /** Deletes a file of a segment. */
  static FileDamage delete(Path file, Path link) throws IOException {
    Path descriptor = file.resolveSibling("segment.json");
    Files.createLink(
        link, file.equals(descriptor) ? file.resolveSibling(KeyIndex.FILE) : descriptor);
    Files.delete(file);
    return new FileDamage("all of " + file, file, link);
  }

  /** The files of a kind that a node has now. */
  static List<Path> candidates(Path data, Target target) {
    return below(data.toFile()).filter(target::includes).map(File::toPath).sorted().toList();
  }

  /** Unlike {@link Files#walk}, this passes over directories that go meanwhile. */
  private static Stream<File> below(File file) {
    File[] children = file.listFiles();
    return children == null ? Stream.of(file) : Stream.of(children).flatMap(FileDamage::below);
  }

  /** Whether the node has deleted the damaged file, or the segment of the missing one. */
  boolean isGone() throws IOException {
    return (Integer) Files.getAttribute(link, "unix:nlink") == 1;
  }
}
