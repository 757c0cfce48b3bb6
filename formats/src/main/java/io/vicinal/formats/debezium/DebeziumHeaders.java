package io.vicinal.formats.debezium;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Holds the headers that Debezium adds to a message. The headers survive the transformations that
 * flatten the message.
 *
 * @param connector as in {@code postgresql}; null if the headers do not name one
 * @param keyChange whether it is the insert that an update of the primary key ends with
 */
public record DebeziumHeaders(@Nullable String connector, boolean keyChange) {
  /** The name of the PostgreSQL connector. */
  public static final String POSTGRESQL = "postgresql";

  /** The name of the MongoDB connector. */
  public static final String MONGODB = "mongodb";

  private static final String CONNECTOR = "__debezium.context.connectorName";
  private static final String OLD_KEY = "__debezium.oldkey";
  private static final DebeziumHeaders NONE = new DebeziumHeaders(null, false);

  /** Extracts Debezium's headers from all headers of a message. */
  public static DebeziumHeaders of(Map<String, byte[]> headers) {
    if (headers.isEmpty()) {
      return NONE;
    }
    byte[] connector = headers.get(CONNECTOR);
    return new DebeziumHeaders(
        connector == null ? null : name(connector), headers.containsKey(OLD_KEY));
  }

  /** A converter of headers may have written the name as JSON. */
  private static String name(byte[] header) {
    String text = new String(header, StandardCharsets.UTF_8);
    if (text.contains(POSTGRESQL)) {
      return POSTGRESQL;
    }
    return text.contains(MONGODB) ? MONGODB : text;
  }

  /** Whether the source may be PostgreSQL, the only one to send null for an unchanged value. */
  public boolean mayBePostgres() {
    return connector == null || connector.equals(POSTGRESQL);
  }
}
