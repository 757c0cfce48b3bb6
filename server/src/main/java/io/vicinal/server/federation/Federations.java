package io.vicinal.server.federation;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.FederationMember;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.search.QueryEmbedder;
import io.vicinal.cluster.metadata.ExternalCollections;
import io.vicinal.core.catalog.FederationEntry;
import io.vicinal.core.engine.FutureValue;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Creates and opens the federations of a node's catalog. Thread safe. */
public final class Federations {
  private static final int MAX_MEMBERS = 64;

  private final ExternalCollections catalog;
  private final RemoteClusters clusters;
  private final QueryEmbedder embedder;

  /** The clusters stay the caller's to close. */
  public Federations(ExternalCollections catalog, RemoteClusters clusters, QueryEmbedder embedder) {
    this.catalog = catalog;
    this.clusters = clusters;
    this.embedder = embedder;
  }

  /** See {@link VectorDatabase#createFederation}. */
  public VectorCollection create(String name, List<FederationMember> members) {
    List<String> names = members.stream().map(FederationMember::name).toList();
    if (names.isEmpty() || names.size() > MAX_MEMBERS || Set.copyOf(names).size() < names.size()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "federation '"
              + name
              + "' of "
              + names
              + "; expected 1.."
              + MAX_MEMBERS
              + " different members");
    }
    // Named anew, which refuses the name of a staged collection.
    CollectionSpec spec =
        new CollectionSpec(name, commonSchema(name, members), members.size()).named(name);
    FederationEntry entry = new FederationEntry(UUID.randomUUID(), spec, members);
    catalog.create(entry);
    return open(entry);
  }

  /** The collection of an entry. */
  public VectorCollection open(FederationEntry entry) {
    return new FederatedCollection(entry, catalog, clusters, embedder, ReadOptions.DEFAULT);
  }

  /** That of the first member, if all have its fields. */
  private CollectionSchema commonSchema(String name, List<FederationMember> members) {
    Optional<CollectionSchema> first = Optional.empty();
    for (FederationMember member : members) {
      MemberCalls calls =
          new MemberCalls(name, first, clusters, ReadOptions.DEFAULT, ErrorCode.INVALID_ARGUMENT);
      // The limit is meant for searches, not for making the first connection.
      FederationMember patient =
          new FederationMember(
              member.cluster(),
              member.collection(),
              Collections.max(List.of(member.timeout(), FederationMember.DEFAULT_TIMEOUT)));
      CollectionSchema found = FutureValue.of(calls.ask(patient, VectorCollection::schema));
      first = Optional.of(first.orElse(found));
    }
    return first.orElseThrow();
  }
}
