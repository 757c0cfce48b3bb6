package io.vicinal.core.backup;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.text.Sha256;
import io.vicinal.core.io.ObjectStore;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** Uploads the chunks of one backup that its {@link BackupChunkStore} lacks. For one thread. */
final class ChunkWriter implements BackupRepository.Writer {
  private final BackupChunkStore chunkStore;
  private final EncryptedObjects objects;
  private final Compression compression;
  private final FileCopy copier;
  private final RequestWindow<String> requests;
  private final Consumer<String> release;
  private final String upload = ObjectLayout.newId();
  private final Map<String, String> chunksByContent = new HashMap<>();
  private long addedBytes;
  private boolean documentSent;

  /**
   * A writer that has yet to {@link #begin}.
   *
   * @param release deletes the marker of that key, now or when the store answers again
   */
  ChunkWriter(
      BackupChunkStore chunkStore,
      Compression compression,
      FileCopy copier,
      Executor executor,
      Consumer<String> release) {
    this.chunkStore = chunkStore;
    this.objects = chunkStore.objects();
    this.compression = compression;
    this.copier = copier;
    this.requests = new RequestWindow<>(executor, copier::checkStopped);
    this.release = release;
  }

  ChunkWriter begin() {
    try {
      chunksByContent.putAll(chunkStore.beginUpload(upload));
      return this;
    } catch (RuntimeException e) {
      abort();
      throw e;
    }
  }

  @Override
  public BackupFile add(StorageDirectory from, List<String> directories, String name) {
    MessageDigest hash = Sha256.start();
    List<String> chunks = new ArrayList<>();
    try (ReadableFile file = from.open(name)) {
      long length = file.length();
      ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(ObjectLayout.CHUNK_BYTES, length));
      for (long position = 0; position < length; position += buffer.limit()) {
        copier.checkStopped();
        file.read(
            position, buffer.clear().limit((int) Math.min(buffer.capacity(), length - position)));
        hash.update(buffer.flip().duplicate());
        String content = compression.storedName(objects.hash(buffer));
        chunks.add(chunksByContent.computeIfAbsent(content, absent -> send(absent, buffer)));
        copier.progress().addDone(buffer.limit());
      }
      return new BackupFile(
          directories, name, length, HexFormat.of().formatHex(hash.digest()), compression, chunks);
    }
  }

  /** Starts to upload a copy of the bytes; returns the name of the chunk. */
  private String send(String content, ByteBuffer bytes) {
    String chunk = ObjectLayout.chunkName(content, upload);
    ByteBuffer stored = objects.encrypt(chunkStore.key(chunk), compression.copyOf(bytes));
    requests.submit(() -> {
      objects.store().put(chunkStore.key(chunk), stored);
      copier.progress().addSent(stored.remaining());
      return chunk;
    });
    addedBytes += bytes.remaining();
    return chunk;
  }

  @Override
  public long addedBytes() {
    return addedBytes;
  }

  @Override
  public void commit(Backup backup) {
    requests.awaitAll();
    Set<String> stored = chunkStore.names();
    boolean whole = backup.files().stream().allMatch(file -> stored.containsAll(file.chunks()));
    if (!whole || !chunkStore.isRunning(upload)) {
      throw chunksLost(backup);
    }
    copier.checkStopped();
    String document = ObjectLayout.backup(backup.address());
    requireAbsent(objects.store(), backup.address());
    documentSent = true;
    if (!publish(document, backup)) {
      objects.store().delete(document);
      throw chunksLost(backup);
    }
    release.accept(chunkStore.marker(upload));
  }

  /** U4 and U5 of {@link BackupChunkStore}. */
  private boolean publish(String document, Backup backup) {
    try {
      objects.writeDocument(document, backup.toJson());
      return chunkStore.isRunning(upload);
    } catch (VicinalException e) {
      throw new VicinalException(
          ErrorCode.UNKNOWN_OUTCOME,
          "backup '"
              + backup.address()
              + "' may exist; verify it if it is listed: "
              + e.getMessage(),
          e);
    }
  }

  static void requireAbsent(ObjectStore store, SnapshotAddress address) {
    if (store.get(ObjectLayout.backup(address)).isPresent()) {
      throw new VicinalException(
          ErrorCode.SNAPSHOT_EXISTS, "backup '" + address + "' exists already");
    }
  }

  private VicinalException chunksLost(Backup backup) {
    return new VicinalException(
        ErrorCode.UNAVAILABLE,
        "objects of backup '"
            + backup.address()
            + "' were deleted from "
            + objects.store().location()
            + " while it was written; repeat it");
  }

  /** The chunks stay for the next attempt. So does the marker, if the document may yet arrive. */
  @Override
  public void abort() {
    requests.close();
    if (!documentSent) {
      release.accept(chunkStore.marker(upload));
    }
  }
}
