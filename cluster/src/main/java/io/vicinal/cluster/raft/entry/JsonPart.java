package io.vicinal.cluster.raft.entry;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.StoredJson;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** A JSON object as the one part of an entry. */
final class JsonPart {
  private static final ObjectMapper JSON = new ObjectMapper();

  private JsonPart() {}

  static ObjectNode create() {
    return JSON.createObjectNode();
  }

  static ByteBuffer encode(ObjectNode json) {
    return ByteBuffer.wrap(json.toString().getBytes(StandardCharsets.UTF_8));
  }

  static StoredJson decode(LogEntry entry, String location) {
    if (entry.parts().size() != 1) {
      throw new DamagedFileException(
          location, 0, "an entry of one part", entry.parts().size() + " parts");
    }
    ByteBuffer part = entry.parts().get(0).slice();
    byte[] bytes = new byte[part.remaining()];
    part.get(bytes);
    try {
      JsonNode json = JSON.readTree(bytes);
      return StoredJson.of(json, location);
    } catch (IOException e) {
      throw new DamagedFileException(location, 0, "JSON", "" + e.getMessage());
    }
  }

  /** An entry whose only part is a JSON object, and which needs a feature. */
  static LogEntry entry(Feature feature, EntryType type, ObjectNode json) {
    return new LogEntry(feature, type, List.of(encode(json)));
  }
}
