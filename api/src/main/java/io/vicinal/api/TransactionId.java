package io.vicinal.api;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * Which transaction of which writer some changes are; see {@link VectorCollection#commit}.
 *
 * @param writer 1..{@value #MAX_WRITER_LENGTH} printable ASCII characters without spaces; the same
 *     after the writer's restarts, since a collection keeps it until an admin deletes it
 * @param number 1 or more, and larger than that of the writer's transaction before; with gaps or
 *     without, so that it may be an offset in a source
 * @param properties become durable with the changes, and stay until the writer's next transaction;
 *     see {@link VectorCollection#lastCommit}. Those of a replay are not looked at
 */
public record TransactionId(String writer, long number, Map<String, String> properties) {
  /** The most characters in the keys and values of a transaction's properties. */
  public static final int MAX_PROPERTY_CHARACTERS = 16_384;

  /**
   * The same of all writers of a collection. It doubles when a node raises the limit of writers.
   * Part of the format.
   */
  public static final int MAX_COLLECTION_PROPERTY_CHARACTERS = 1 << 20;

  /** The characters of the longest id of a writer. */
  public static final int MAX_WRITER_LENGTH = 128;

  /**
   * The most writers of a collection until a node raises the limit, which an embedded database
   * never does. It decides what entries of a log do: part of the format.
   */
  public static final int MAX_WRITERS = 4096;

  /** Refuses values outside the ranges above, with {@link ErrorCode#INVALID_ARGUMENT}. */
  public TransactionId {
    checkWriter(writer);
    if (number < 1) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "transaction " + number + " of writer '" + writer + "'; expected a number of 1 or more");
    }
    properties = Collections.unmodifiableMap(new TreeMap<>(properties));
    checkProperties(writer, properties);
  }

  /** A transaction without properties. */
  public TransactionId(String writer, long number) {
    this(writer, number, Map.of());
  }

  /** The size of some properties, as the limits count it. */
  public static long characters(Map<String, String> properties) {
    return properties.entrySet().stream()
        .mapToLong(each -> each.getKey().length() + (long) each.getValue().length())
        .sum();
  }

  private static void checkProperties(String writer, Map<String, String> properties) {
    properties.forEach((key, value) -> {
      if (key.isEmpty()
          || !ScalarType.STRING.accepts(key)
          || value == null
          || !ScalarType.STRING.accepts(value)) {
        throw new VicinalException(
            ErrorCode.INVALID_ARGUMENT,
            ("Cannot commit property '%s' of writer '%s'; expected a key that is"
                    + " not empty, and text as its value")
                .formatted(Printable.of(key), writer));
      }
    });
    if (characters(properties) > MAX_PROPERTY_CHARACTERS) {
      throw new VicinalException(
          ErrorCode.TOO_LARGE,
          "Cannot commit properties of %d characters as writer '%s'; expected at most %d"
              .formatted(characters(properties), writer, MAX_PROPERTY_CHARACTERS));
    }
  }

  /**
   * Refuses what is no id of a writer.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}
   */
  public static void checkWriter(String writer) {
    Names.checkWriter(writer);
  }
}
