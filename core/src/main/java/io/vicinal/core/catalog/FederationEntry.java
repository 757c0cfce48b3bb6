package io.vicinal.core.catalog;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.FederationMember;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.StoredJson;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/**
 * A federation of a catalog. It has no files, and neither addresses nor secrets. Immutable.
 *
 * @param uuid tells it from others that had or will have its name
 * @param spec its name and the schema that its members had when it was created
 * @param members one for each shard of the specification
 */
public record FederationEntry(UUID uuid, CollectionSpec spec, List<FederationMember> members)
    implements ExternalEntry {
  /** Copies the list. */
  public FederationEntry {
    members = List.copyOf(members);
  }

  @Override
  public String name() {
    return spec.name();
  }

  @Override
  public void write(ObjectNode json) {
    json.put("uuid", uuid.toString());
    SpecJson.write(spec, json);
    ArrayNode list = json.putArray("members");
    for (FederationMember member : members) {
      list.addObject()
          .put("cluster", member.cluster())
          .put("collection", member.collection())
          .put("timeoutMillis", member.timeout().toMillis());
    }
  }

  /**
   * The inverse of {@link #write}.
   *
   * @throws DamagedFileException if the object is no federation
   */
  static FederationEntry read(StoredJson json) {
    try {
      return new FederationEntry(
          json.uuid("uuid"),
          SpecJson.read(json.node()),
          json.list("members").stream().map(FederationEntry::member).toList());
    } catch (IllegalArgumentException | VicinalException e) {
      throw json.damaged("a federation", "" + e.getMessage());
    }
  }

  private static FederationMember member(StoredJson json) {
    return new FederationMember(
        json.text("cluster"),
        json.text("collection"),
        Duration.ofMillis(json.number("timeoutMillis")));
  }
}
