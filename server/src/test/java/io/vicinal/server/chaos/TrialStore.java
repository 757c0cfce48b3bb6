package io.vicinal.server.chaos;

import static org.awaitility.Awaitility.await;

import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.ObjectStore;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.remote.SegmentStore;
import io.vicinal.core.shared.JobFolder;
import io.vicinal.server.s3.ConfiguredSharing;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Examines and damages the store of a trial with shared collections. */
final class TrialStore implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private final StoreLink link;
  private final SegmentStore objects;

  /** It closes the link in the end. */
  TrialStore(StoreLink link) {
    this.link = link;
    this.objects = ConfiguredSharing.open(link.directOptions());
  }

  StoreLink link() {
    return link;
  }

  /** Does what the error of nodes on restored disks asks for. */
  void admitOlderDisks() {
    objects.delete("generation.json");
  }

  /** Copies the files of a segment to a folder, as a writer does. */
  void upload(Path segment, String folder) {
    StorageDirectory files = FileSystemDirectory.open(segment);
    for (String name : files.list()) {
      try (ReadableFile file = files.open(name)) {
        objects.put(JobFolder.ofPath(folder).orElseThrow().key(name), file.content());
      }
    }
  }

  /** Deletes an object of the newest upload, which followers may yet need, or flips a bit in it. */
  void damageObject(Random random) {
    await("an object to damage")
        .pollInSameThread()
        .atMost(PATIENCE)
        .until(() -> tryToDamage(random));
  }

  private boolean tryToDamage(Random random) {
    List<ObjectStore.Entry> upload =
        objects.list(JobFolder.ALL).stream()
            .collect(Collectors.groupingBy(each -> job(each.key())))
            .values()
            .stream()
            .filter(files -> files.stream().anyMatch(each -> each.name().equals("segment.json")))
            // The store may have the only copy of those, which no replica could then repair.
            .filter(files ->
                files.stream().noneMatch(each -> each.name().startsWith(BulkClient.VECTOR)))
            .max(Comparator.comparing(files -> files.get(0).modifiedAt()))
            .orElse(List.of());
    if (upload.isEmpty()) {
      return false;
    }
    String key = upload.get(random.nextInt(upload.size())).key();
    if (random.nextBoolean()) {
      objects.delete(key);
      return true;
    }
    // If the leader deletes the object meanwhile, it returns as garbage for a later sweep.
    Optional<ByteBuffer> content = objects.get(key);
    content.ifPresent(bytes -> {
      int offset = bytes.position() + random.nextInt(bytes.remaining());
      objects.put(key, bytes.put(offset, (byte) (bytes.get(offset) ^ 1)));
    });
    return content.isPresent();
  }

  /** The number of objects of each upload, with the unfinished ones, by the upload's job. */
  Map<UUID, Integer> objects() {
    return Stream.concat(
            objects.list(JobFolder.ALL).stream().map(ObjectStore.Entry::key),
            objects.unfinished(JobFolder.ALL).stream().map(SegmentStore.Upload::key))
        .collect(Collectors.toMap(TrialStore::job, key -> 1, Integer::sum));
  }

  private static UUID job(String key) {
    return JobFolder.ofKey(key).orElseThrow().job();
  }

  @Override
  public void close() throws IOException {
    try (link) {
      objects.close();
    }
  }
}
