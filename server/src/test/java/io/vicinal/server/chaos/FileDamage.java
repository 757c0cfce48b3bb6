package io.vicinal.server.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Damages a file of a shard under a running node, and waits until the node has put that right. */
record FileDamage(ProcessMember node, Random random) {
  /** The snapshots of a trial give a shard hundreds of files, which are copied one by one. */
  private static final Duration PATIENCE = Duration.ofMinutes(10);

  private static final String SHARD = ".*/collection-\\d+/shard-\\d+/";

  private static final Pattern OF_SEGMENT = Pattern.compile(SHARD + "segment-\\d+/[^/]+");

  private static final Pattern MANIFEST = Pattern.compile(SHARD + "manifest-\\d+\\.json");

  void flipBit() throws IOException {
    double repairs = metric("vicinal_replicas_repaired_total");
    Path file = choose(random.nextInt(4) == 0 ? MANIFEST : OF_SEGMENT);
    try (FileChannel open =
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      long offset = random.nextLong(open.size());
      ByteBuffer value = ByteBuffer.allocate(1);
      open.read(value, offset);
      value.put(0, (byte) (value.get(0) ^ (1 << random.nextInt(Byte.SIZE))));
      open.write(value.rewind(), offset);
    } catch (NoSuchFileException mergedAway) {
      flipBit();
      return;
    }
    awaitRepair(file, repairs, () -> Files.notExists(file));
  }

  void deleteFile() throws IOException {
    double repairs = metric("vicinal_replicas_repaired_total");
    Path file = choose(OF_SEGMENT);
    Files.deleteIfExists(file);
    awaitRepair(file, repairs, () -> Files.notExists(file.getParent()));
  }

  /** The node may also have deleted the file in the course of things. */
  private void awaitRepair(Path file, double before, BooleanSupplier isObsolete) {
    await("the repair of " + file)
        .atMost(PATIENCE)
        .until(
            () ->
                (metric("vicinal_replicas_repaired_total") > before || isObsolete.getAsBoolean())
                    && metric("vicinal_replicas_damaged") == 0);
  }

  private Path choose(Pattern kind) {
    List<File> files =
        await(node + " has files")
            .atMost(PATIENCE)
            .until(
                () -> below(node.data().toFile()).filter(file -> isComplete(file, kind)).toList(),
                found -> !found.isEmpty());
    return files.get(random.nextInt(files.size())).toPath();
  }

  /** A segment is complete once it has its descriptor. */
  private static boolean isComplete(File file, Pattern kind) {
    return kind.matcher(file.getPath()).matches()
        && file.length() > 0
        && (kind.equals(MANIFEST) || new File(file.getParent(), "segment.json").exists());
  }

  /** Unlike {@link Files#walk}, this passes over directories that go meanwhile. */
  private static Stream<File> below(File file) {
    File[] children = file.listFiles();
    return children == null ? Stream.of(file) : Stream.of(children).flatMap(FileDamage::below);
  }

  private double metric(String name) throws IOException {
    try (InputStream metrics = node.rest("/metrics").toURL().openStream()) {
      return new String(metrics.readAllBytes(), UTF_8)
          .lines()
          .filter(line -> line.startsWith(name + " "))
          .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
          .findAny()
          .orElseThrow();
    }
  }
}
