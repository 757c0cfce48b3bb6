package io.vicinal.azure;

import com.azure.core.util.BinaryData;
import com.azure.core.util.Context;
import com.azure.storage.blob.models.BlobErrorCode;
import com.azure.storage.blob.models.BlobProperties;
import com.azure.storage.blob.models.BlobRequestConditions;
import com.azure.storage.blob.models.BlobStorageException;
import com.azure.storage.blob.options.BlockBlobStageBlockOptions;
import com.azure.storage.blob.specialized.BlockBlobClient;
import io.vicinal.core.remote.ContentMd5;
import io.vicinal.core.remote.SegmentStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;

/** Stages each part as a block, and commits the list of the blocks in the end. */
final class BlockUpload implements SegmentStore.OpenUpload {
  private final AzureContainer container;
  private final String key;
  private final List<String> blocks = new ArrayList<>();

  BlockUpload(AzureContainer container, String key) {
    this.container = container;
    this.key = key;
  }

  @Override
  public String key() {
    return key;
  }

  @Override
  public void write(ByteBuffer part) {
    // The names of a blob's blocks must all have the same length.
    byte[] number = ByteBuffer.allocate(Integer.BYTES).putInt(blocks.size()).array();
    String name = Base64.getEncoder().encodeToString(number);
    BlockBlobStageBlockOptions block =
        new BlockBlobStageBlockOptions(name, BinaryData.fromByteBuffer(part.slice()))
            .setContentMd5(ContentMd5.of(part));
    send("write", blob -> blob.stageBlockWithResponse(block, null, Context.NONE));
    blocks.add(name);
  }

  @Override
  public void finish() {
    send("write", blob -> blob.commitBlockList(blocks, /* overwrite= */ true));
  }

  /**
   * Azure discards blocks only when the blob is committed or deleted. A plain delete could hit an
   * upload that has just finished. So this commits an empty blob where none exists, and then
   * deletes the blob if it is empty, which that of a finished upload never is.
   */
  @Override
  public void abort() {
    send("abort the upload of", BlockUpload::commitNothingUnlessFinished);
    send("abort the upload of", BlockUpload::deleteIfEmpty);
  }

  private static void commitNothingUnlessFinished(BlockBlobClient blob) {
    try {
      blob.commitBlockList(List.of(), /* overwrite= */ false);
    } catch (BlobStorageException e) {
      // Both mean that the blob exists.
      if (!BlobErrorCode.BLOB_ALREADY_EXISTS.equals(e.getErrorCode())
          && !BlobErrorCode.CONDITION_NOT_MET.equals(e.getErrorCode())) {
        throw e;
      }
    }
  }

  private static void deleteIfEmpty(BlockBlobClient blob) {
    try {
      BlobProperties found = blob.getProperties();
      if (found.getBlobSize() == 0) {
        BlobRequestConditions unchanged = new BlobRequestConditions().setIfMatch(found.getETag());
        blob.deleteWithResponse(null, unchanged, null, Context.NONE);
      }
    } catch (BlobStorageException e) {
      // Another node has deleted or committed the blob meanwhile.
      if (e.getStatusCode() != 404 && e.getStatusCode() != 412) {
        throw e;
      }
    }
  }

  private void send(String verb, Consumer<BlockBlobClient> request) {
    container.send(
        verb,
        key,
        client -> {
          request.accept(client.getBlobClient(key).getBlockBlobClient());
          return key;
        });
  }
}
