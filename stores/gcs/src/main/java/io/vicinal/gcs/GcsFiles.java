package io.vicinal.gcs;

import com.google.cloud.ReadChannel;
import com.google.cloud.storage.Blob;
import com.google.cloud.storage.Storage;
import com.google.cloud.storage.Storage.BlobField;
import com.google.cloud.storage.Storage.BlobListOption;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.remote.RemoteFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/** Shows the objects of a bucket as files. */
record GcsFiles(GcsBucket bucket) implements RemoteFiles {
  @Override
  public String location(String path) {
    return bucket.location(path);
  }

  @Override
  public Map<String, Long> list(String folder) {
    String prefix = folder.isEmpty() ? "" : folder + "/";
    BlobListOption[] wanted = {
      BlobListOption.prefix(prefix),
      BlobListOption.currentDirectory(),
      BlobListOption.fields(BlobField.SIZE)
    };
    return bucket.sendPromptly(
        "list",
        prefix,
        client -> {
          Map<String, Long> lengths = new TreeMap<>();
          for (Blob object : client.list(bucket.name(), wanted).iterateAll()) {
            String name = object.getName().substring(prefix.length());
            if (StorageDirectory.isName(name)) {
              lengths.put(name, object.getSize());
            }
          }
          return lengths;
        });
  }

  @Override
  public void read(String path, long position, byte[] into) {
    if (into.length > 0
        && !bucket.sendPromptly("read", path, client -> fill(client, path, position, into))) {
      throw tooShort(path, position, into.length);
    }
  }

  /** Returns whether the object had all the bytes. */
  private boolean fill(Storage client, String path, long position, byte[] into) throws IOException {
    ByteBuffer target = ByteBuffer.wrap(into);
    try (ReadChannel range = client.reader(bucket.object(path))) {
      // The channel then reads straight into the array.
      range.setChunkSize(0);
      range.seek(position);
      range.limit(position + into.length);
      while (target.hasRemaining()) {
        if (range.read(target) < 0) {
          return false;
        }
      }
      return true;
    } catch (IOException e) {
      if (bucket.isNoObject(client, path, e)) {
        throw missing(path);
      }
      throw e;
    }
  }
}
