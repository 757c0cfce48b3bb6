package io.vicinal.cluster.shared.store;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.backup.StoreOwner;
import io.vicinal.core.directory.VersionFolder;
import io.vicinal.core.directory.VersionOrigin;
import io.vicinal.core.encryption.KeyEncryptionKey;
import io.vicinal.core.encryption.ObjectKeys;
import io.vicinal.core.engine.collection.SegmentExchange;
import io.vicinal.core.io.AppendableFile;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.remote.RemoteFiles;
import io.vicinal.core.remote.SegmentStore;
import io.vicinal.core.segment.SegmentDescriptor;
import io.vicinal.core.shared.JobFolder;
import io.vicinal.core.shared.SharedSegment;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Copies segments to and from the object store of a cluster, encrypted if the node's files are. See
 * docs/format/shared.md. Thread safe.
 */
public final class SharedStore {
  /** Several full frames of an encrypted file. */
  private static final int PIECE_BYTES = 256 << 10;

  private final SegmentStore objects;
  private final Supplier<Set<UUID>> cluster;
  private final Runnable requireCurrent;
  private final Supplier<Set<JobFolder>> evicted;
  private final StoreKeys storeKeys;
  private final LongAdder uploaded = new LongAdder();
  private final LongAdder downloaded = new LongAdder();

  /** The last folder of evicted files that the store was seen to have. */
  private volatile Optional<JobFolder> landmark = Optional.empty();

  /**
   * Sends no request yet.
   *
   * @param cluster see {@link StoreOwner}
   * @param requireCurrent see {@link StoreGeneration#requireCurrent}
   * @param evicted the folders of which this node has evicted files
   */
  public SharedStore(
      SegmentStore objects,
      Supplier<Set<UUID>> cluster,
      Runnable requireCurrent,
      Supplier<Set<JobFolder>> evicted,
      StoreKeys storeKeys) {
    this.requireCurrent = requireCurrent;
    this.evicted = evicted;
    this.objects = objects;
    this.cluster = cluster;
    this.storeKeys = storeKeys;
  }

  /**
   * Makes the store this cluster's, unless it is another's, or a later state of this cluster has
   * used it.
   *
   * @throws VicinalException {@link ErrorCode#DIRECTORY_IN_USE} if it is
   */
  public void requireOwned() {
    requireCurrent.run();
    if (!new StoreOwner(objects, cluster.get()).renew(this::requireNotReplaced)) {
      throw new VicinalException(
          ErrorCode.DIRECTORY_IN_USE,
          objects.location()
              + " belongs to another cluster. If that cluster was promoted in place of this one,"
              + " stop this one. A standby has no shared collections until it is promoted. Any"
              + " other cluster needs a shared.location of its own; delete the owner.json there"
              + " only if its owner is gone for good");
    }
    // A node without evicted files may have made this cluster the owner of the wrong store.
    requireNotReplaced();
  }

  /** Uploads to another store in place of the right one would divide the records between two. */
  private void requireNotReplaced() {
    if (landmark.filter(this::exists).isPresent()) {
      return;
    }
    Set<JobFolder> needed = evicted.get();
    Optional<JobFolder> found = needed.stream().filter(this::exists).findFirst();
    landmark = found;
    if (found.isEmpty() && !needed.isEmpty()) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE,
          objects.location()
              + " has none of the files that this node has evicted to its store; check"
              + " shared.location, and put the objects back. If they are lost, drop the shared"
              + " collections that need them");
    }
  }

  private boolean exists(JobFolder folder) {
    return objects(folder) > 0;
  }

  /** As {@link #requireOwned}, but it does not take a store that has lost its owner. */
  public void requireStillOwned() {
    if (!new StoreOwner(objects, cluster.get()).exists()) {
      throw new VicinalException(
          ErrorCode.DIRECTORY_IN_USE,
          objects.location() + " has no owner.json, so nothing is deleted until the next upload");
    }
    requireOwned();
  }

  /** Takes the store over from whichever cluster owns it. */
  public void claim() {
    requireCurrent.run();
    if (!isOwn()) {
      new StoreOwner(objects, cluster.get()).claim();
    }
  }

  /** Whether the store names this cluster as its owner. A standby never takes it by itself. */
  public boolean isOwn() {
    return new StoreOwner(objects, cluster.get()).isOwn();
  }

  private boolean isAnother() {
    return new StoreOwner(objects, cluster.get()).isAnother();
  }

  /** The identities of this cluster's data directories. */
  public Set<UUID> cluster() {
    return cluster.get();
  }

  /** Whether a cluster that has since lost the store to another has published a version. */
  public boolean isOfFormerOwner(VersionOrigin version) {
    return new StoreOwner(objects, version.cluster()).isAnother();
  }

  /** Wraps the store's data keys with another key. The keys of another cluster stay as they are. */
  public void changeKey(KeyEncryptionKey key) {
    requireCurrent.run();
    storeKeys.change(key, () -> !isAnother());
  }

  /** How many objects a folder has. */
  public int objects(JobFolder folder) {
    return objects.reader().list(folder.path()).size();
  }

  public StoredObjects<JobFolder> list(String prefix) {
    return StoredObjects.list(objects, prefix, JobFolder::ofKey);
  }

  public StoredObjects<VersionFolder> listVersions(String prefix) {
    return StoredObjects.list(objects, prefix, VersionFolder::ofKey);
  }

  /** Shows the versions of a collection as the files of an index directory, decrypted. */
  public RemoteFiles versionFiles(String collection) {
    return new VersionFiles(objects.reader(), storeKeys, collection);
  }

  /** Writes an object that fits on the heap. */
  public void put(String key, ByteBuffer content) {
    write(key, content.remaining(), storeKeys.forWriting(), output -> output.write(content));
  }

  private void write(
      String key, long bytes, Optional<ObjectKeys> keys, Consumer<AppendableFile> writing) {
    try (ObjectOutput object = new ObjectOutput(objects, key, bytes)) {
      AppendableFile output = keys.map(some -> some.encrypting(object)).orElse(object);
      writing.accept(output);
      output.sync();
      uploaded.add(object.length());
    }
  }

  /** Decodes an object that fits on the heap, given its content and its location. */
  public <T> Optional<T> get(String key, BiFunction<ByteBuffer, String, T> decoder) {
    String location = objects.location(key);
    return objects
        .get(key)
        .map(bytes ->
            decrypted(ObjectInput.of(objects.reader(), key, bytes), storeKeys.forReading()))
        .map(object -> decoder.apply(object.content(), location));
  }

  /**
   * Uploads the files of a segment.
   *
   * @param check is called from time to time; what it throws ends the upload
   */
  public void upload(SegmentExchange.Offer segment, JobFolder folder, Runnable check) {
    Optional<ObjectKeys> keys = storeKeys.forWriting();
    for (String name : segment.names()) {
      try (ReadableFile file = segment.files().open(name)) {
        write(folder.key(name), file.length(), keys, output -> copy(file, output, check));
      }
    }
  }

  private static void copy(ReadableFile file, AppendableFile output, Runnable check) {
    readPieces(
        file,
        piece -> {
          check.run();
          output.write(piece);
        });
  }

  /**
   * Has a reader read the content of one object, from its beginning to its end.
   *
   * @throws DamagedFileException if the object is missing
   */
  public void read(JobFolder folder, String name, Consumer<ReadableFile> reader) {
    RemoteFiles files = objects.reader();
    Long length = files.list(folder.path()).get(name);
    if (length == null) {
      throw files.missing(folder.key(name));
    }
    reader.accept(content(files, folder.key(name), length, storeKeys.latest()));
    downloaded.add(length);
  }

  private static ReadableFile content(
      RemoteFiles files, String key, long length, Optional<ObjectKeys> keys) {
    return decrypted(new ObjectInput(files, key, length), keys);
  }

  private static ReadableFile decrypted(ReadableFile object, Optional<ObjectKeys> keys) {
    return keys.map(some -> some.decrypting(object)).orElse(object);
  }

  /**
   * Has a replica adopt a segment of the store; see {@link SegmentExchange#adopt}.
   *
   * @param onProgress is called whenever bytes have arrived
   * @throws DamagedFileException if an object is missing, or is not what was published
   */
  public void download(
      SharedSegment segment, JobFolder folder, SegmentExchange replica, Runnable onProgress) {
    RemoteFiles files = objects.reader();
    Map<String, Long> lengths = files.list(folder.path());
    if (lengths.size() < segment.files()) {
      throw new DamagedFileException(
          files.location(folder.path()), 0, segment.files() + " objects", "" + lengths.keySet());
    }
    Optional<ObjectKeys> keys = storeKeys.latest();
    // A folder without its descriptor counts as unfinished after a crash.
    List<String> names =
        lengths.keySet().stream()
            .sorted(Comparator.comparing(SegmentDescriptor.FILE::equals))
            .toList();
    Consumer<BiConsumer<String, ByteBuffer>> download =
        receiver -> {
          for (String name : names) {
            long length = lengths.getOrDefault(name, 0L);
            readPieces(
                content(files, folder.key(name), length, keys),
                piece -> {
                  onProgress.run();
                  receiver.accept(name, piece);
                });
            downloaded.add(length);
          }
        };
    replica.adopt(segment, lengths.values().stream().mapToLong(Long::longValue).sum(), download);
  }

  private static void readPieces(ReadableFile file, Consumer<ByteBuffer> receiver) {
    long length = file.length();
    ByteBuffer piece = ByteBuffer.allocate((int) Math.min(PIECE_BYTES, length));
    for (long position = 0; position < length; position += piece.capacity()) {
      piece.clear().limit((int) Math.min(piece.capacity(), length - position));
      file.read(position, piece);
      receiver.accept(piece.flip());
    }
  }

  public long uploadedBytes() {
    return uploaded.sum();
  }

  public long downloadedBytes() {
    return downloaded.sum();
  }
}
