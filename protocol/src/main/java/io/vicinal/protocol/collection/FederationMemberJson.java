package io.vicinal.protocol.collection;

import io.vicinal.api.FederationMember;
import io.vicinal.api.VectorCollection;
import io.vicinal.protocol.json.Durations;
import io.vicinal.protocol.json.Required;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A {@link FederationMember} as JSON.
 *
 * @param cluster its name in the configuration of the nodes
 * @param collection its name there
 * @param timeout in ISO 8601; {@link FederationMember#DEFAULT_TIMEOUT} if absent
 */
public record FederationMemberJson(String cluster, String collection, @Nullable String timeout) {
  /** Refuses a JSON object that lacks a name. */
  public FederationMemberJson {
    cluster = Required.present(cluster, "cluster");
    collection = Required.present(collection, "collection");
  }

  /** The JSON form of a member. */
  public static FederationMemberJson of(FederationMember member) {
    return new FederationMemberJson(
        member.cluster(), member.collection(), member.timeout().toString());
  }

  /** The key {@code members} of a collection, which only a federation has. */
  static @Nullable List<FederationMemberJson> allOf(VectorCollection collection) {
    return collection.members().isEmpty()
        ? null
        : collection.members().stream().map(FederationMemberJson::of).toList();
  }

  /** The members under that key; none if it is absent. */
  public static List<FederationMember> toMembers(@Nullable List<FederationMemberJson> documents) {
    return documents == null
        ? List.of()
        : documents.stream().map(FederationMemberJson::toMember).toList();
  }

  private FederationMember toMember() {
    return new FederationMember(
        cluster,
        collection,
        timeout == null
            ? FederationMember.DEFAULT_TIMEOUT
            : Durations.parse("timeout of member " + cluster + "/" + collection, timeout));
  }
}
