package io.vicinal.server.chaos;

import static org.awaitility.Awaitility.await;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The store of a trial with shared collections: a folder that all nodes have mounted. */
final class SharedFolder {
  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final String LOCATION = "shared";

  /** The nodes reach the volume through this link, which an outage leaves dangling. */
  private final Path mount;

  private final Path volume;

  private SharedFolder(Path mount, Path volume) {
    this.mount = mount;
    this.volume = volume;
  }

  /** Makes an empty store below the folder of a trial. */
  static SharedFolder create(Path folder) throws IOException {
    Path home = folder.toAbsolutePath();
    SharedFolder store = new SharedFolder(home.resolve("store-mount"), home.resolve("store"));
    Files.createDirectories(store.volume.resolve(LOCATION));
    store.mount();
    return store;
  }

  /** The value of the option {@code shared.location}. */
  String location() {
    return "file:" + mount.resolve(LOCATION);
  }

  void mount() throws IOException {
    link(volume);
  }

  void unmount() throws IOException {
    link(volume.resolveSibling("no-store"));
  }

  /** Does what the error of nodes on restored disks asks for. */
  void admitOlderDisks() throws IOException {
    Files.deleteIfExists(volume.resolve(LOCATION).resolve("generation.json"));
  }

  private void link(Path target) throws IOException {
    Path next = Files.createSymbolicLink(mount.resolveSibling("store-mount.new"), target);
    Files.move(next, mount, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Copies the files of a segment to a folder, as a writer that has the store mounted does. */
  void upload(Path segment, String folder) {
    try {
      Path target = Files.createDirectories(mount.resolve(LOCATION).resolve(folder));
      for (File file : children(segment.toFile()).sorted().toList()) {
        Files.copy(file.toPath(), target.resolve(file.getName()));
      }
    } catch (IOException e) {
      throw new VicinalException(ErrorCode.UNAVAILABLE, "Cannot upload to " + folder, e);
    }
  }

  /** Deletes an object of the newest upload, which followers may yet need, or flips a bit in it. */
  void damageObject(Random random) {
    await("an object to damage")
        .pollInSameThread()
        .atMost(PATIENCE)
        .ignoreExceptionsInstanceOf(IOException.class) // The leader has deleted the object.
        .until(() -> tryToDamage(random));
  }

  private boolean tryToDamage(Random random) throws IOException {
    List<File> objects =
        uploads()
            .filter(upload -> new File(upload, "segment.json").exists())
            .filter(upload -> !isEvictable(upload))
            .max(Comparator.comparingLong(File::lastModified))
            .map(upload -> children(upload).sorted().toList())
            .orElse(List.of());
    if (objects.isEmpty()) {
      return false;
    }
    Path object = objects.get(random.nextInt(objects.size())).toPath();
    if (random.nextBoolean()) {
      Files.delete(object);
      return true;
    }
    // Opening the object for writing would create it again if the leader had just deleted it.
    Path link = Files.createLink(volume.resolve("damaged"), object);
    try (RandomAccessFile open = new RandomAccessFile(link.toFile(), "rw")) {
      long offset = random.nextLong(open.length());
      open.seek(offset);
      int sound = open.read();
      open.seek(offset);
      open.write(sound ^ 1);
    } finally {
      Files.delete(link);
    }
    return true;
  }

  /** Whether the store may have the only copy of an upload, which no replica could then repair. */
  private static boolean isEvictable(File upload) {
    return children(upload).anyMatch(file -> file.getName().startsWith(BulkClient.VECTOR));
  }

  /** The number of objects of each upload, with the unfinished ones, by the upload's job. */
  Map<UUID, Integer> objects() {
    return uploads()
        .map(upload -> Map.entry(UUID.fromString(upload.getName()), (int) children(upload).count()))
        .filter(upload -> upload.getValue() > 0)
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  private Stream<File> uploads() {
    return children(volume.resolve(LOCATION).resolve("segments").toFile())
        .flatMap(SharedFolder::children);
  }

  /** Passes over a folder that a leader deletes meanwhile. */
  private static Stream<File> children(File folder) {
    File[] children = folder.listFiles();
    return children == null ? Stream.of() : Stream.of(children);
  }
}
