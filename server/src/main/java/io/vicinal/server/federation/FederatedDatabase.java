package io.vicinal.server.federation;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.FederationMember;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.QueryEmbedder;
import io.vicinal.cluster.metadata.Federations;
import io.vicinal.core.catalog.FederationEntry;
import io.vicinal.core.engine.FutureValue;
import io.vicinal.server.flight.collection.BatchCollection;
import io.vicinal.server.flight.collection.BatchDatabase;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The collections of a database, and its federations among them. Thread safe. */
public final class FederatedDatabase implements BatchDatabase {
  private static final int MAX_MEMBERS = 64;

  private final BatchDatabase inner;
  private final Federations federations;
  private final RemoteClusters clusters;
  private final QueryEmbedder embedder;
  private final VectorDatabase records = new Records();

  /** Adds the federations to a database; the clusters stay the caller's to close. */
  public FederatedDatabase(
      BatchDatabase inner,
      Federations federations,
      RemoteClusters clusters,
      QueryEmbedder embedder) {
    this.inner = inner;
    this.federations = federations;
    this.clusters = clusters;
    this.embedder = embedder;
  }

  @Override
  public VectorDatabase database() {
    return records;
  }

  @Override
  public String resolve(String name) {
    return federations.find(name).isPresent() ? name : inner.resolve(name);
  }

  @Override
  public BatchCollection collection(String name) {
    try {
      return federation(name).orElseGet(() -> inner.collection(name));
    } catch (VicinalException e) {
      // In looking for a collection the node has caught up with what others have created.
      return federation(name).orElseThrow(() -> e);
    }
  }

  private Optional<BatchCollection> federation(String name) {
    return federations.find(name).map(this::open).map(BatchCollection::ofRecords);
  }

  private VectorCollection open(FederationEntry entry) {
    return new FederatedCollection(entry, federations, clusters, embedder, ReadOptions.DEFAULT);
  }

  private void requireNoFederation(String name, String action) {
    if (federations.find(name).isPresent()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot %s federation '%s'; drop it and create it again, which loses no record"
              .formatted(action, name));
    }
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

  private final class Records implements VectorDatabase {
    @Override
    public VectorCollection createCollection(CollectionSpec spec) {
      return inner.database().createCollection(spec);
    }

    @Override
    public VectorCollection createFederation(String name, List<FederationMember> members) {
      List<String> names = members.stream().map(FederationMember::name).toList();
      if (names.isEmpty()
          || names.size() > MAX_MEMBERS
          || Set.copyOf(names).size() < names.size()) {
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
      federations.create(entry);
      return open(entry);
    }

    @Override
    public VectorCollection collection(String name) {
      return FederatedDatabase.this.collection(name).collection();
    }

    @Override
    public List<String> collectionNames() {
      return Stream.concat(
              inner.database().collectionNames().stream(),
              federations.all().stream().map(each -> each.spec().name()))
          .distinct()
          .sorted()
          .toList();
    }

    @Override
    public VectorCollection addAttributes(String name, List<Attribute> attributes) {
      return inner.database().addAttributes(name, attributes);
    }

    @Override
    public VectorCollection alterCollection(String name, UnaryOperator<CollectionSchema> change) {
      return inner.database().alterCollection(name, change);
    }

    @Override
    public VectorCollection updateSchema(
        String name, Function<CollectionSchema, List<SchemaChange>> plan) {
      requireNoFederation(name, "change the columns of");
      return inner.database().updateSchema(name, plan);
    }

    @Override
    public VectorCollection renameCollection(String name, String newName) {
      requireNoFederation(name, "rename");
      return inner.database().renameCollection(name, newName);
    }

    @Override
    public VectorCollection revertAlteration(
        String name, CollectionSchema altered, CollectionSchema before) {
      return inner.database().revertAlteration(name, altered, before);
    }

    @Override
    public VectorCollection stageCollection(CollectionSpec spec, Duration keep) {
      return inner.database().stageCollection(spec, keep);
    }

    @Override
    public VectorCollection publishCollection(String staged, String name, Existing existing) {
      return inner.database().publishCollection(staged, name, existing);
    }

    @Override
    public void dropCollection(String name) {
      if (!federations.drop(name)) {
        inner.database().dropCollection(name);
      }
    }

    @Override
    public VectorCollection restoreCollection(String snapshot, String name, Existing existing) {
      return inner.database().restoreCollection(snapshot, name, existing);
    }

    @Override
    public void close() {
      inner.database().close();
    }
  }
}
