package io.vicinal.core.backup;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.core.access.ApiKey;
import io.vicinal.core.access.ApiKeyJson;
import io.vicinal.core.catalog.AttachmentEntry;
import io.vicinal.core.catalog.ExternalEntry;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.manifest.ChecksummedJson;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Everything that a cluster had at one instant. The records are in a {@link Backup} of each
 * collection, which has the same name. Immutable.
 *
 * @param name as that of a snapshot
 * @param createdAt when it was begun, in whole milliseconds
 * @param collections their names, each with the moment of its snapshot, which tells it from another
 *     of that name
 * @param keys what was known of the API keys
 * @param aliases each with the name of its collection
 * @param externals the definitions of federations and attached directories
 */
public record ClusterBackup(
    String name,
    Instant createdAt,
    Map<String, Instant> collections,
    List<ApiKey> keys,
    Map<String, String> aliases,
    List<ExternalEntry> externals) {
  /** The first version with API keys that are not {@linkplain ApiKey#isPlain plain}. */
  private static final int WITH_KEY_LIMITS = 2;

  private static final int WITH_ATTACHMENTS = 3;
  private static final FormatVersions VERSIONS = new FormatVersions(1, WITH_ATTACHMENTS);

  /** Copies, and sorts by name. */
  public ClusterBackup {
    collections = Collections.unmodifiableMap(new TreeMap<>(collections));
    keys = List.copyOf(keys);
    externals = List.copyOf(externals);
    aliases = Collections.unmodifiableMap(new TreeMap<>(aliases));
  }

  /** The backups of its collections. */
  public List<SnapshotAddress> parts() {
    return collections.keySet().stream().map(each -> new SnapshotAddress(each, name)).toList();
  }

  ObjectNode toJson() {
    ObjectNode json = ChecksummedJson.create();
    json.put("formatVersion", version());
    json.put("createdAt", createdAt.toEpochMilli());
    ObjectNode moments = json.putObject("collections");
    collections.forEach(
        (each, moment) -> moments.putObject(each).put("createdAt", moment.toEpochMilli()));
    ArrayNode list = json.putArray("apiKeys");
    keys.forEach(key -> ApiKeyJson.write(key, list.addObject()));
    aliases.forEach(json.putObject("aliases")::put);
    // Earlier releases need the key, even if it is empty.
    json.putArray("federations");
    ExternalEntry.writeAll(externals, json);
    return json;
  }

  private int version() {
    if (externals.stream().anyMatch(AttachmentEntry.class::isInstance)) {
      return WITH_ATTACHMENTS;
    }
    return keys.stream().allMatch(ApiKey::isPlain) ? VERSIONS.oldest() : WITH_KEY_LIMITS;
  }

  static ClusterBackup ofJson(String name, StoredJson json) {
    json.requireVersion(VERSIONS);
    Map<String, Instant> collections = new TreeMap<>();
    json.objects("collections")
        .forEach(
            (each, part) -> collections.put(each, Instant.ofEpochMilli(part.number("createdAt"))));
    return new ClusterBackup(
        name,
        Instant.ofEpochMilli(json.number("createdAt")),
        collections,
        json.list("apiKeys").stream().map(ApiKeyJson::read).toList(),
        json.object("aliases").texts(),
        ExternalEntry.readAll(json));
  }
}
