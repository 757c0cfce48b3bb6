package io.vicinal.formats.encoding;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds a plain value and the encoding that it was read from.
 *
 * @param declared the fields of the value's type, if the encoding leaves out those that are null
 */
public record Datum(Encoding encoding, @Nullable Object value, List<String> declared) {
  /** Creates a datum without declared fields. */
  public Datum(Encoding encoding, @Nullable Object value) {
    this(encoding, value, List.of());
  }

  /** By the names that a schema registry has for the types of schemas. */
  public enum Encoding {
    AVRO,
    JSON,
    PROTOBUF
  }
}
