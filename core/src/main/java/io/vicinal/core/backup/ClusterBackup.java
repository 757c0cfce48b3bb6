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
import java.util.Set;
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
 * @param missing the collections that it lacks because they were damaged
 */
public record ClusterBackup(
    String name,
    Instant createdAt,
    Map<String, Instant> collections,
    List<ApiKey> keys,
    Map<String, String> aliases,
    List<ExternalEntry> externals,
    List<String> missing) {
  /** The first version with API keys that are not {@linkplain ApiKey#isPlain plain}. */
  private static final int WITH_KEY_LIMITS = 2;

  private static final int WITH_ATTACHMENTS = 3;

  /** Earlier releases must not take such a backup for complete. */
  private static final int WITH_MISSING = 4;

  private static final FormatVersions VERSIONS = new FormatVersions(1, WITH_MISSING);

  /** Copies, and sorts by name. */
  public ClusterBackup {
    collections = Collections.unmodifiableMap(new TreeMap<>(collections));
    keys = List.copyOf(keys);
    missing = missing.stream().sorted().toList();
    externals = List.copyOf(externals);
    aliases = Collections.unmodifiableMap(new TreeMap<>(aliases));
  }

  /** One that lacks nothing. */
  public ClusterBackup(
      String name,
      Instant createdAt,
      Map<String, Instant> collections,
      List<ApiKey> keys,
      Map<String, String> aliases,
      List<ExternalEntry> externals) {
    this(name, createdAt, collections, keys, aliases, externals, List.of());
  }

  /** The same with some collections {@link #missing}, and without their aliases. */
  public ClusterBackup without(Set<String> damaged) {
    Map<String, Instant> rest = new TreeMap<>(collections);
    rest.keySet().removeAll(damaged);
    Map<String, String> usable = new TreeMap<>(aliases);
    usable.values().removeAll(damaged);
    return new ClusterBackup(name, createdAt, rest, keys, usable, externals, List.copyOf(damaged));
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
    if (!missing.isEmpty()) {
      missing.forEach(json.putObject("missing")::putObject);
    }
    return json;
  }

  private int version() {
    if (!missing.isEmpty()) {
      return WITH_MISSING;
    }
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
        ExternalEntry.readAll(json),
        json.node().has("missing") ? List.copyOf(json.objects("missing").keySet()) : List.of());
  }
}
