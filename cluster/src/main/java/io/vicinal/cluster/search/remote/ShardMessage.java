package io.vicinal.cluster.search.remote;

import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.json.RecurringJson;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A question about a shard, or the answer: a document in JSON, with its length (int32,
 * little-endian) before it, and behind it what is too large for JSON.
 */
final class ShardMessage {
  static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();

  /** In place of the length: a commit number, int64, comes first. Without it that is 0. */
  private static final int WITH_COMMIT = -1;

  private final long commit;
  private final byte[] document;
  private final ByteBuffer rest;

  private ShardMessage(long commit, byte[] document, ByteBuffer rest) {
    this.commit = commit;
    this.document = document;
    this.rest = rest;
  }

  static ShardMessage of(Object document, ByteBuffer rest) {
    return new ShardMessage(0, Json.write(document), rest);
  }

  /** For the documents of a type that often recur. */
  static <T> RecurringJson<T> recurring(Class<T> type) {
    return new RecurringJson<>(json -> read(json, type));
  }

  /** The same answer, saying at which commit number it was read. */
  ShardMessage at(long number) {
    return new ShardMessage(number, document, rest);
  }

  long commit() {
    return commit;
  }

  ByteBuffer encode() {
    ByteBuffer bytes =
        ByteBuffer.allocate(2 * Integer.BYTES + Long.BYTES + document.length + rest.remaining())
            .order(ByteOrder.LITTLE_ENDIAN);
    if (commit > 0) {
      bytes.putInt(WITH_COMMIT).putLong(commit);
    }
    return bytes.putInt(document.length).put(document).put(rest.duplicate()).flip();
  }

  static ShardMessage decode(ByteBuffer bytes) {
    ByteBuffer source = bytes.slice().order(ByteOrder.LITTLE_ENDIAN);
    long commit = source.getInt(0) == WITH_COMMIT ? source.position(Integer.BYTES).getLong() : 0;
    byte[] document = new byte[source.getInt()];
    source.get(document);
    return new ShardMessage(commit, document, source.slice());
  }

  int documentBytes() {
    return document.length;
  }

  /** What is behind the document. */
  ByteBuffer rest() {
    return rest;
  }

  /** The document. */
  <T> T as(Class<T> type) {
    return read(document, type);
  }

  <T> T as(RecurringJson<T> known) {
    return known.parse(document);
  }

  private static <T> T read(byte[] json, Class<T> type) {
    return Json.read(json, type, "a response of another node");
  }
}
