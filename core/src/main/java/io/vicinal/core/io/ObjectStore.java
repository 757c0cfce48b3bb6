package io.vicinal.core.io;

import io.vicinal.api.VicinalException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Objects under keys, as in a bucket of S3. A put is atomic, and every read or listing sees the
 * puts and deletes that finished before it began. Nothing else is required: no renames, locks or
 * conditional writes.
 *
 * <p>Every failure is a {@link VicinalException}, after any retries. A put or delete that failed
 * may still take effect. Thread safe.
 */
public interface ObjectStore {
  /**
   * An object in a listing.
   *
   * @param version differs once the key has other content
   */
  record Entry(String key, Instant modifiedAt, String version) {
    /** What follows the last slash of the key. */
    public String name() {
      return key.substring(key.lastIndexOf('/') + 1);
    }
  }

  /** Where the objects are, for messages, as in {@code s3://bucket/prefix}. */
  String location();

  /** Where one object is, for messages. */
  default String location(String key) {
    return location() + "/" + key;
  }

  /** Creates or replaces an object, durably. The buffer has an array, and its position stays. */
  void put(String key, ByteBuffer content);

  /** The content of an object; empty if there is no such object. */
  Optional<ByteBuffer> get(String key);

  /** All objects whose keys begin with a prefix that ends in a slash, sorted by key. */
  List<Entry> list(String prefix);

  /** Deletes an object; does nothing if there is none. */
  void delete(String key);
}
