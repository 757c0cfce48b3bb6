package io.vicinal.protocol.collection;

import io.vicinal.api.VectorDatabase;
import io.vicinal.protocol.json.Required;
import java.util.List;

/**
 * A federation to create: {@code {"name": "books", "members": [{"cluster": "east", "collection":
 * "books"}]}}.
 *
 * @param name of the new collection
 * @param members whose records it has
 */
public record FederationRequest(String name, List<FederationMemberJson> members) {
  /** Refuses a request that lacks one of the two. */
  public FederationRequest {
    name = Required.present(name, "name");
    members = Required.elements(members, "members");
  }

  /** Creates it; see {@link VectorDatabase#createFederation}. */
  public CollectionDefinition createIn(VectorDatabase database) {
    return CollectionDefinition.of(
        database.createFederation(name, FederationMemberJson.toMembers(members)));
  }
}
