package io.vicinal.gcs;

import com.google.cloud.WriteChannel;
import com.google.cloud.storage.Blob;
import com.google.cloud.storage.BlobInfo;
import com.google.cloud.storage.Storage.BlobWriteOption;
import io.vicinal.core.remote.SegmentStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.zip.CRC32C;

/** Writes the parts of an object to one resumable upload. */
final class ResumableUpload implements SegmentStore.OpenUpload {
  /** The library copies each request into a buffer of this size. */
  private static final int CHUNK_BYTES = 4 << 20;

  private final GcsBucket bucket;
  private final String key;
  private final WriteChannel channel;
  private final CRC32C checksum = new CRC32C();

  ResumableUpload(GcsBucket bucket, String key) {
    BlobInfo object = BlobInfo.newBuilder(bucket.object(key)).build();
    this.bucket = bucket;
    this.key = key;
    this.channel =
        bucket.send(
            "write", key, client -> client.writer(object, BlobWriteOption.disableGzipContent()));
    channel.setChunkSize(CHUNK_BYTES);
  }

  @Override
  public String key() {
    return key;
  }

  @Override
  public void write(ByteBuffer part) {
    checksum.update(part.duplicate());
    ByteBuffer rest = part.duplicate();
    while (rest.hasRemaining()) {
      bucket.send("write", key, client -> channel.write(rest));
    }
  }

  /** The checksum is unknown when the upload begins, so it is compared afterwards. */
  @Override
  public void finish() {
    byte[] sum = ByteBuffer.allocate(Integer.BYTES).putInt((int) checksum.getValue()).array();
    bucket.send(
        "write",
        key,
        client -> {
          channel.close();
          Blob stored = client.get(bucket.object(key));
          if (stored == null
              || !Base64.getEncoder().encodeToString(sum).equals(stored.getCrc32c())) {
            client.delete(bucket.object(key));
            throw new IOException("the stored object differs from the bytes that were sent");
          }
          return stored;
        });
  }

  /** Closing the channel would publish the object, so the store is left to discard the parts. */
  @Override
  public void abort() {}
}
