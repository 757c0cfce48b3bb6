package io.vicinal.gcs;

import com.google.cloud.storage.BlobInfo;
import com.google.cloud.storage.Storage.BlobField;
import com.google.cloud.storage.Storage.BlobListOption;
import com.google.cloud.storage.Storage.BlobTargetOption;
import com.google.cloud.storage.StorageException;
import io.vicinal.core.remote.RemoteFiles;
import io.vicinal.core.remote.SegmentStore;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Keeps objects in a bucket of Google Cloud Storage. */
final class GcsStore implements SegmentStore {
  private final GcsBucket bucket;

  GcsStore(GcsBucket bucket) {
    this.bucket = bucket;
  }

  @Override
  public String location() {
    return bucket.location("");
  }

  /** The library sends the content's checksums, which the store verifies. */
  @Override
  public void put(String key, ByteBuffer content) {
    bucket.send(
        "write",
        key,
        client ->
            client.create(
                BlobInfo.newBuilder(bucket.object(key)).build(),
                content.array(),
                content.arrayOffset() + content.position(),
                content.remaining(),
                BlobTargetOption.disableGzipContent()));
  }

  @Override
  public Optional<ByteBuffer> get(String key) {
    return bucket.send(
        "read",
        key,
        client -> {
          try {
            return Optional.of(ByteBuffer.wrap(client.readAllBytes(bucket.object(key))));
          } catch (StorageException e) {
            if (bucket.isNoObject(client, key, e)) {
              return Optional.empty();
            }
            throw e;
          }
        });
  }

  @Override
  public List<Entry> list(String prefix) {
    BlobListOption fields = BlobListOption.fields(BlobField.UPDATED, BlobField.GENERATION);
    return bucket.send(
        "list",
        prefix,
        client ->
            client
                .list(bucket.name(), BlobListOption.prefix(prefix), fields)
                .streamAll()
                // Consoles and Hadoop keep folders as objects.
                .filter(object -> !object.getName().endsWith("/"))
                .map(object ->
                    new Entry(
                        object.getName(),
                        object.getUpdateTimeOffsetDateTime().toInstant(),
                        String.valueOf(object.getGeneration())))
                .sorted(Comparator.comparing(Entry::key))
                .toList());
  }

  @Override
  public void delete(String key) {
    bucket.send("delete", key, client -> client.delete(bucket.object(key)));
  }

  @Override
  public OpenUpload upload(String key) {
    return new ResumableUpload(bucket, key);
  }

  /** Google cannot list resumable uploads, and discards an unfinished one after a week. */
  @Override
  public List<Upload> unfinished(String prefix) {
    return List.of();
  }

  @Override
  public RemoteFiles reader() {
    return new GcsFiles(bucket);
  }

  @Override
  public void close() {
    bucket.close();
  }
}
