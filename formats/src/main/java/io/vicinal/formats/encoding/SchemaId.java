package io.vicinal.formats.encoding;

import io.vicinal.formats.value.Refusal;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * Identifies a schema in Confluent's wire format, before the payload or in a message header.
 *
 * <pre>
 *   0x00 | id, int32, big-endian | for Protobuf: message indexes
 *   0x01 | GUID, 16 bytes        | for Protobuf: message indexes
 * </pre>
 */
public sealed interface SchemaId {
  byte MAGIC_ID = 0;
  byte MAGIC_GUID = 1;
  int ID_BYTES = Byte.BYTES + Integer.BYTES;
  int GUID_BYTES = Byte.BYTES + 2 * Long.BYTES;

  /** The two parts of a message, each of which has its own schema. */
  enum Part {
    KEY("-key", "__key_schema_id"),
    VALUE("-value", "__value_schema_id");

    final String subjectSuffix;

    /** The message header that may hold this part's schema id. */
    public final String header;

    Part(String subjectSuffix, String header) {
      this.subjectSuffix = subjectSuffix;
      this.header = header;
    }
  }

  /**
   * An id names a schema within a context only, which the registry finds by the subject.
   *
   * @param topic empty if it is not known
   */
  record Numbered(int id, String topic, Part part) implements SchemaId {
    @Override
    public String path() {
      String path = "schemas/ids/" + id;
      return topic.isEmpty() ? path : path + "?subject=" + encode(topic + part.subjectSuffix);
    }

    @Override
    public String toString() {
      return "schema " + id;
    }
  }

  /** The same in every context. */
  record Guid(UUID guid) implements SchemaId {
    @Override
    public String path() {
      return "schemas/guids/" + guid;
    }

    @Override
    public String toString() {
      return "schema " + guid;
    }
  }

  /** Where a registry has the schema, relative to its URL. */
  String path();

  /** Removes the subject from a {@link #path}, and keeps further parameters. */
  static String withoutSubject(String path) {
    return path.replaceFirst("\\?subject=[^&]*", "").replaceFirst("&", "?");
  }

  /** Whether bytes begin with an id. */
  static boolean isFramed(byte[] bytes) {
    return bytes.length >= ID_BYTES && bytes[0] == MAGIC_ID;
  }

  /** Reads the id or GUID at the start of a buffer, and leaves the position behind it. */
  static SchemaId read(ByteBuffer bytes, String topic, Part part) {
    if (bytes.remaining() >= ID_BYTES && bytes.get(0) == MAGIC_ID) {
      return new Numbered(bytes.position(Byte.BYTES).getInt(), topic, part);
    }
    if (bytes.remaining() >= GUID_BYTES && bytes.get(0) == MAGIC_GUID) {
      return new Guid(new UUID(bytes.position(Byte.BYTES).getLong(), bytes.getLong()));
    }
    throw Refusal.of(
        bytes,
        "Confluent's wire format, which starts with 0x00 and the id of a schema, or has 0x01 and"
            + " its GUID in the header "
            + part.header);
  }

  /** A name as a segment of a path or a value of a query. */
  static String encode(String name) {
    return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
