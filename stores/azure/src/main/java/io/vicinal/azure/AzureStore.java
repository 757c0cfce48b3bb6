package io.vicinal.azure;

import com.azure.core.util.BinaryData;
import com.azure.core.util.Context;
import com.azure.storage.blob.models.BlobErrorCode;
import com.azure.storage.blob.models.BlobItem;
import com.azure.storage.blob.models.BlobListDetails;
import com.azure.storage.blob.models.BlobStorageException;
import com.azure.storage.blob.models.ListBlobsOptions;
import com.azure.storage.blob.options.BlockBlobSimpleUploadOptions;
import io.vicinal.core.remote.ContentMd5;
import io.vicinal.core.remote.RemoteFiles;
import io.vicinal.core.remote.SegmentStore;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Keeps objects as the block blobs of a container. */
final class AzureStore implements SegmentStore {
  private final AzureContainer container;

  AzureStore(AzureContainer container) {
    this.container = container;
  }

  @Override
  public String location() {
    return container.location("");
  }

  @Override
  public void put(String key, ByteBuffer content) {
    BlockBlobSimpleUploadOptions blob =
        new BlockBlobSimpleUploadOptions(BinaryData.fromByteBuffer(content.slice()))
            .setContentMd5(ContentMd5.of(content));
    container.send(
        "write",
        key,
        client ->
            client
                .getBlobClient(key)
                .getBlockBlobClient()
                .uploadWithResponse(blob, null, Context.NONE));
  }

  @Override
  public Optional<ByteBuffer> get(String key) {
    return container.send(
        "read",
        key,
        client -> {
          try {
            return Optional.of(
                ByteBuffer.wrap(client.getBlobClient(key).downloadContent().toBytes()));
          } catch (BlobStorageException e) {
            if (BlobErrorCode.BLOB_NOT_FOUND.equals(e.getErrorCode())) {
              return Optional.empty();
            }
            throw e;
          }
        });
  }

  @Override
  public List<Entry> list(String prefix) {
    return blobs(prefix, new BlobListDetails()).stream()
        .map(blob ->
            new Entry(
                blob.getName(),
                blob.getProperties().getLastModified().toInstant(),
                blob.getProperties().getETag()))
        .sorted(Comparator.comparing(Entry::key))
        .toList();
  }

  private List<BlobItem> blobs(String prefix, BlobListDetails details) {
    ListBlobsOptions wanted =
        new ListBlobsOptions().setPrefix(prefix).setDetails(details.setRetrieveMetadata(true));
    return container.send(
        "list",
        prefix,
        client -> client.listBlobs(wanted, null).stream().filter(AzureFiles::isFile).toList());
  }

  @Override
  public void delete(String key) {
    container.send("delete", key, client -> client.getBlobClient(key).deleteIfExists());
  }

  @Override
  public OpenUpload upload(String key) {
    return new BlockUpload(container, key);
  }

  /** A blob that has only uncommitted blocks is listed as empty, and does not exist. */
  @Override
  public List<Upload> unfinished(String prefix) {
    return blobs(prefix, new BlobListDetails().setRetrieveUncommittedBlobs(true)).stream()
        .filter(blob -> blob.getProperties().getContentLength() == 0)
        .map(BlobItem::getName)
        .filter(key -> !container.send("read", key, client -> client.getBlobClient(key).exists()))
        .<Upload>map(key -> new BlockUpload(container, key))
        .toList();
  }

  @Override
  public RemoteFiles reader() {
    return new AzureFiles(container);
  }

  /** The JDK's HTTP client cannot be closed, and its threads end with the last reference to it. */
  @Override
  public void close() {}
}
