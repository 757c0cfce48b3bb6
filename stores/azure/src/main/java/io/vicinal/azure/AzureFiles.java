package io.vicinal.azure;

import com.azure.core.util.Context;
import com.azure.storage.blob.BlobClient;
import com.azure.storage.blob.models.BlobErrorCode;
import com.azure.storage.blob.models.BlobItem;
import com.azure.storage.blob.models.BlobListDetails;
import com.azure.storage.blob.models.BlobRange;
import com.azure.storage.blob.models.BlobStorageException;
import com.azure.storage.blob.models.DownloadRetryOptions;
import com.azure.storage.blob.models.ListBlobsOptions;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.remote.RemoteFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/** Shows the blobs of a container as files. */
record AzureFiles(AzureContainer container) implements RemoteFiles {
  /** Hierarchical namespaces and Hadoop list each folder as an empty blob, with this metadata. */
  private static final String FOLDER = "hdi_isfolder";

  /** Whether an item of a listing with metadata is no folder. */
  static boolean isFile(BlobItem item) {
    Map<String, String> metadata = item.getMetadata();
    return !Boolean.TRUE.equals(item.isPrefix())
        && !item.getName().endsWith("/")
        && (metadata == null || metadata.keySet().stream().noneMatch(FOLDER::equalsIgnoreCase));
  }

  @Override
  public String location(String path) {
    return container.location(path);
  }

  @Override
  public Map<String, Long> list(String folder) {
    String prefix = folder.isEmpty() ? "" : folder + "/";
    ListBlobsOptions wanted =
        new ListBlobsOptions()
            .setPrefix(prefix)
            .setDetails(new BlobListDetails().setRetrieveMetadata(true));
    return container.sendPromptly(
        "list",
        prefix,
        client -> {
          Map<String, Long> lengths = new TreeMap<>();
          for (BlobItem item : client.listBlobsByHierarchy("/", wanted, null)) {
            String name = item.getName().substring(prefix.length());
            if (isFile(item) && StorageDirectory.isName(name)) {
              lengths.put(name, item.getProperties().getContentLength());
            }
          }
          return lengths;
        });
  }

  @Override
  public void read(String path, long position, byte[] into) {
    if (into.length > 0
        && !container.sendPromptly(
            "read", path, client -> fill(client.getBlobClient(path), position, into))) {
      throw tooShort(path, position, into.length);
    }
  }

  /** Returns whether the blob had all the bytes. */
  private boolean fill(BlobClient blob, long position, byte[] into) {
    ByteBuffer target = ByteBuffer.wrap(into);
    try {
      blob.downloadStreamWithResponse(
          new RangeOutput(target),
          new BlobRange(position, (long) into.length),
          new DownloadRetryOptions().setMaxRetryRequests(container.attempts() - 1),
          null,
          /* getRangeContentMd5= */ false,
          null,
          Context.NONE);
    } catch (BlobStorageException e) {
      if (BlobErrorCode.BLOB_NOT_FOUND.equals(e.getErrorCode())) {
        throw missing(blob.getBlobName());
      }
      if (e.getStatusCode() != 416) {
        throw e;
      }
    }
    return !target.hasRemaining();
  }

  /** Takes no more than the range: a proxy may ignore the header that asks for it. */
  private static final class RangeOutput extends OutputStream {
    private final ByteBuffer target;

    RangeOutput(ByteBuffer target) {
      this.target = target;
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      if (length > target.remaining()) {
        throw new IOException("more than the " + target.capacity() + " bytes that were requested");
      }
      target.put(bytes, offset, length);
    }
  }
}
