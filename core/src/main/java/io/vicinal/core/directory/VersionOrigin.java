package io.vicinal.core.directory;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.backup.StoreOwner;
import io.vicinal.core.io.StoredJson;
import java.time.Instant;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Describes the shared collection that has published a version, as docs/format/shared.md has it.
 *
 * @param schemas those in which the segments name their columns
 * @param cluster the identities of the data directories of the publishing cluster
 */
public record VersionOrigin(SchemaHistory schemas, Set<UUID> cluster, State state, Times times) {
  /** Copies the set. */
  public VersionOrigin {
    cluster = Set.copyOf(cluster);
  }

  /**
   * Which records a version has.
   *
   * @param collection the UUID that the collection was created with
   * @param layout the UUID of its shards, which a split replaces
   * @param entries the sum of the positions in the shards' logs
   * @param purges the sum of the entries of the shards' last purges, which each purge raises
   */
  public record State(UUID collection, UUID layout, long entries, long purges) {
    /** Whether it follows a purge that an earlier state may predate. */
    public boolean isPurgedSince(State earlier) {
      return purges > 0 && (purges != earlier.purges || !layout.equals(earlier.layout));
    }
  }

  /**
   * The times of a version, by the clock of the node that has published it.
   *
   * @param createdAt a moment before which the version lacks no acknowledged write
   * @param publishedAt when its uploads had ended
   * @param keepUntil the end of a reader's lease, before which only a purge or a drop deletes it
   */
  public record Times(Instant createdAt, Instant publishedAt, Instant keepUntil) {}

  void write(ObjectNode json) {
    StoreOwner.writeNodes(new TreeSet<>(cluster), json);
    json.put("collection", state.collection().toString());
    json.put("layout", state.layout().toString());
    json.put("entries", state.entries());
    json.put("purges", state.purges());
    json.put("createdAt", times.createdAt().toEpochMilli());
    json.put("publishedAt", times.publishedAt().toEpochMilli());
    json.put("keepUntil", times.keepUntil().toEpochMilli());
  }

  static VersionOrigin read(StoredJson json, SchemaHistory schemas) {
    return new VersionOrigin(
        schemas,
        StoreOwner.readNodes(json),
        new State(
            json.uuid("collection"),
            json.uuid("layout"),
            json.number("entries"),
            json.number("purges")),
        new Times(
            Instant.ofEpochMilli(json.number("createdAt")),
            Instant.ofEpochMilli(json.number("publishedAt")),
            Instant.ofEpochMilli(json.number("keepUntil"))));
  }
}
