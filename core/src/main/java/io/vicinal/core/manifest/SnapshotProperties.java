package io.vicinal.core.manifest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.Snapshot;
import io.vicinal.core.io.StoredJson;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Reads and writes the properties that a snapshot keeps, in its file and in its log entry. */
public final class SnapshotProperties {
  private static final String KEY = "properties";

  private SnapshotProperties() {}

  /** Adds the properties of a snapshot to a JSON object, if the snapshot has kept them. */
  public static void write(Snapshot snapshot, ObjectNode json) {
    snapshot.properties().ifPresent(properties -> properties.forEach(json.putObject(KEY)::put));
  }

  /** The inverse of {@link #write}. */
  public static Optional<Map<String, String>> read(StoredJson json) {
    if (!json.node().has(KEY)) {
      return Optional.empty();
    }
    StoredJson object = json.object(KEY);
    Map<String, String> properties = new HashMap<>();
    object.node().fieldNames().forEachRemaining(name -> properties.put(name, object.text(name)));
    return Optional.of(properties);
  }
}
