package io.vicinal.core.directory;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.io.StoredJson;
import java.time.Instant;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Describes the shared collection that has published a version, as docs/format/shared.md has it.
 *
 * @param schemas those in which the segments name their columns
 * @param layout the UUID of the collection's shards
 * @param cluster the identities of the data directories of the publishing cluster
 * @param purges the sum of the entries of the shards' last purges, which each purge raises
 * @param createdAt when the shards had the version's records
 * @param keepUntil the end of a reader's lease, before which only a purge or a drop deletes it
 */
public record VersionOrigin(
    SchemaHistory schemas,
    UUID layout,
    Set<UUID> cluster,
    long purges,
    Instant createdAt,
    Instant keepUntil) {
  /** Copies the set. */
  public VersionOrigin {
    cluster = Set.copyOf(cluster);
  }

  /** Whether this version follows a purge that an earlier version may predate. */
  public boolean isPurgedSince(VersionOrigin earlier) {
    return purges > 0 && (purges != earlier.purges || !layout.equals(earlier.layout));
  }

  void write(ObjectNode json) {
    json.put("layout", layout.toString());
    ArrayNode nodes = json.putArray("nodes");
    new TreeSet<>(cluster).forEach(each -> nodes.addObject().put("directory", each.toString()));
    json.put("purges", purges);
    json.put("createdAt", createdAt.toEpochMilli());
    json.put("keepUntil", keepUntil.toEpochMilli());
  }

  static VersionOrigin read(StoredJson json, SchemaHistory schemas) {
    return new VersionOrigin(
        schemas,
        json.uuid("layout"),
        json.list("nodes").stream().map(node -> node.uuid("directory")).collect(Collectors.toSet()),
        json.number("purges"),
        Instant.ofEpochMilli(json.number("createdAt")),
        Instant.ofEpochMilli(json.number("keepUntil")));
  }
}
