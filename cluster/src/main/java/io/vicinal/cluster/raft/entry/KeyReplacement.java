package io.vicinal.cluster.raft.entry;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.core.access.ApiKey;
import io.vicinal.core.access.ApiKeyJson;
import io.vicinal.core.io.StoredJson;

/**
 * Changes an API key, unless it was changed or revoked meanwhile.
 *
 * @param from the key as it was read
 * @param to what takes its place
 * @param managed whether a {@linkplain ApiKey#isPermanentAdmin permanent admin} must remain
 */
public record KeyReplacement(ApiKey from, ApiKey to, boolean managed) {
  /** As an entry of the log of the metadata. */
  public LogEntry entry() {
    ObjectNode json = JsonPart.create();
    ApiKeyJson.write(from, json.putObject("from"));
    ApiKeyJson.write(to, json.putObject("to"));
    json.put("managed", managed);
    return JsonPart.entry(Feature.KEY_LIMITS, EntryType.REPLACE_KEY, json);
  }

  /** The inverse of {@link #entry}. */
  public static KeyReplacement of(LogEntry entry, String location) {
    StoredJson json = JsonPart.decode(entry, location);
    return new KeyReplacement(
        ApiKeyJson.read(json.object("from")),
        ApiKeyJson.read(json.object("to")),
        json.flag("managed"));
  }
}
