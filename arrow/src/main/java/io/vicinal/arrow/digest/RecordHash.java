package io.vicinal.arrow.digest;

import java.io.Serializable;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Holds the digests of one record, and its version. Immutable. It is no Java record, because Spark
 * shuffles it with Kryo, which cannot write records.
 */
public final class RecordHash implements Serializable {
  private static final long serialVersionUID = 1L;

  private final long attributes;
  private final long vectors;
  private final @Nullable Long version;

  RecordHash(long attributes, long vectors, OptionalLong version) {
    this.attributes = attributes;
    this.vectors = vectors;
    this.version = version.isPresent() ? version.getAsLong() : null;
  }

  /** The digest of the id and the chosen attributes. */
  public long attributes() {
    return attributes;
  }

  /** The digest of the chosen dense and sparse vectors. */
  public long vectors() {
    return vectors;
  }

  /** The value of the version field; of a timestamp, in microseconds. */
  public OptionalLong version() {
    return version == null ? OptionalLong.empty() : OptionalLong.of(version);
  }
}
