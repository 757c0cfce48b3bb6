package io.vicinal.formats;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A plain value, and the encoding that it was read from.
 *
 * @param declared the fields of the value's type, if the encoding leaves out those that are null
 */
record Datum(Encoding encoding, @Nullable Object value, List<String> declared) {
  Datum(Encoding encoding, @Nullable Object value) {
    this(encoding, value, List.of());
  }

  /** By the names that a schema registry has for the types of schemas. */
  enum Encoding {
    AVRO,
    JSON,
    PROTOBUF
  }
}
