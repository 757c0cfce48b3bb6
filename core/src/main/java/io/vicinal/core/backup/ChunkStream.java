package io.vicinal.core.backup;

import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.ObjectStore;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;

/** The decrypted chunks of a file as one stream, which downloads ahead. For one thread. */
final class ChunkStream extends InputStream {
  private final BackupChunkStore chunkStore;
  private final Iterator<String> chunks;
  private final RequestWindow<ByteBuffer> requests;
  private ByteBuffer current = ByteBuffer.allocate(0);

  ChunkStream(
      BackupChunkStore chunkStore, List<String> chunks, RequestWindow<ByteBuffer> requests) {
    this.chunkStore = chunkStore;
    this.chunks = chunks.iterator();
    this.requests = requests;
  }

  @Override
  public int read() {
    return advance() ? current.get() & 0xff : -1;
  }

  @Override
  public int read(byte[] target, int offset, int most) {
    if (most > 0 && !advance()) {
      return -1;
    }
    int count = Math.min(most, current.remaining());
    current.get(target, offset, count);
    return count;
  }

  /** Returns whether there is another byte. */
  private boolean advance() {
    while (!current.hasRemaining()) {
      while (chunks.hasNext() && !requests.isFull()) {
        String key = chunkStore.key(chunks.next());
        requests.submit(() -> download(key));
      }
      if (requests.isEmpty()) {
        return false;
      }
      current = requests.take();
    }
    return true;
  }

  private ByteBuffer download(String key) {
    ObjectStore store = chunkStore.objects().store();
    return store
        .get(key)
        .map(stored -> chunkStore.objects().decrypt(key, stored))
        .orElseThrow(
            () -> new DamagedFileException(store.location(key), 0, "a chunk", "no object"));
  }

  @Override
  public void close() {
    requests.close();
  }
}
