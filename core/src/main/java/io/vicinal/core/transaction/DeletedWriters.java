package io.vicinal.core.transaction;

import io.vicinal.api.internal.text.Sha256;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the ids of deleted writers as sorted 64-bit digests. Immutable.
 *
 * <p>A deleted id is never missed. In a full set, a new id is mistaken for a deleted one with a
 * probability of 2<sup>-44</sup>, and is then refused.
 */
final class DeletedWriters {
  /** The most ids, which take 8 MiB. It decides what entries of a log do: part of the format. */
  static final int MAX_SIZE = 1 << 20;

  static final DeletedWriters NONE = new DeletedWriters(new long[0]);

  private final long[] digests;

  private DeletedWriters(long[] digests) {
    this.digests = digests;
  }

  /**
   * The inverse of {@link #toBase64}.
   *
   * @throws IllegalArgumentException if the text has another form
   */
  static DeletedWriters ofBase64(String text) {
    byte[] bytes = Base64.getDecoder().decode(text);
    if (bytes.length % Long.BYTES != 0) {
      throw new IllegalArgumentException(bytes.length + " bytes");
    }
    long[] digests = new long[bytes.length / Long.BYTES];
    ByteBuffer.wrap(bytes).asLongBuffer().get(digests);
    Arrays.sort(digests);
    return new DeletedWriters(digests);
  }

  String toBase64() {
    byte[] bytes = new byte[digests.length * Long.BYTES];
    ByteBuffer.wrap(bytes).asLongBuffer().put(digests);
    return Base64.getEncoder().encodeToString(bytes);
  }

  int size() {
    return digests.length;
  }

  boolean contains(String writer) {
    return digests.length > 0 && Arrays.binarySearch(digests, digest(writer)) >= 0;
  }

  DeletedWriters with(Collection<String> writers) {
    LongStream added = writers.stream().mapToLong(DeletedWriters::digest);
    return new DeletedWriters(LongStream.concat(Arrays.stream(digests), added).sorted().toArray());
  }

  private static long digest(String writer) {
    return ByteBuffer.wrap(Sha256.of(writer)).getLong();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof DeletedWriters that && Arrays.equals(digests, that.digests);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(digests);
  }
}
