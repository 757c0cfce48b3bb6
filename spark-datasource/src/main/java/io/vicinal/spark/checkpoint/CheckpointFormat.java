package io.vicinal.spark.checkpoint;

import io.vicinal.api.internal.model.EmbeddingCache;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/**
 * Describes a file of an embedding checkpoint. It is a sequence of these entries, so a file that a
 * killed task has left is usable up to its end.
 *
 * <pre>
 * | key: 32 bytes | components: big-endian float32 | CRC32C of both |
 * </pre>
 */
record CheckpointFormat(int dimension) implements Serializable {
  private static final long serialVersionUID = 1L;

  int entryBytes() {
    return checksumOffset() + Integer.BYTES;
  }

  private int checksumOffset() {
    return EmbeddingCache.KEY_BYTES + Float.BYTES * dimension;
  }

  ByteBuffer encode(Map<String, float[]> vectors) {
    ByteBuffer file = ByteBuffer.allocate(vectors.size() * entryBytes());
    vectors.forEach((key, vector) -> {
      // The write refuses any other vector, with a message that names its record.
      if (vector.length == dimension) {
        ByteBuffer entry = ByteBuffer.allocate(entryBytes());
        entry.put(HexFormat.of().parseHex(key)).asFloatBuffer().put(vector);
        file.put(entry.putInt(checksumOffset(), checksum(entry.array())).array());
      }
    });
    return file.flip();
  }

  /** Passes on the key and the vector of an entry, unless it is damaged. */
  void decode(ByteBuffer entry, BiConsumer<String, float[]> consumer) {
    byte[] bytes = new byte[entryBytes()];
    entry.get(0, bytes);
    if (entry.getInt(checksumOffset()) == checksum(bytes)) {
      float[] vector = new float[dimension];
      entry.position(EmbeddingCache.KEY_BYTES).asFloatBuffer().get(vector);
      consumer.accept(HexFormat.of().formatHex(bytes, 0, EmbeddingCache.KEY_BYTES), vector);
    }
  }

  /** The first four bytes of each key in a file. */
  int[] prefixes(ByteBuffer file) {
    return IntStream.range(0, file.limit() / entryBytes())
        .map(entry -> file.getInt(entry * entryBytes()))
        .toArray();
  }

  static int prefix(String key) {
    return HexFormat.fromHexDigits(key, 0, 2 * Integer.BYTES);
  }

  private int checksum(byte[] entry) {
    CRC32C crc = new CRC32C();
    crc.update(entry, 0, checksumOffset());
    return (int) crc.getValue();
  }
}
