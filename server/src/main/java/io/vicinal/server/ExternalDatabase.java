package io.vicinal.server;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DroppedCollection;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.FederationMember;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.backup.EmbeddingCheckpoint;
import io.vicinal.cluster.metadata.ExternalCollections;
import io.vicinal.core.catalog.AttachmentEntry;
import io.vicinal.core.catalog.ExternalEntry;
import io.vicinal.core.catalog.FederationEntry;
import io.vicinal.server.federation.Federations;
import io.vicinal.server.flight.collection.AliasTable;
import io.vicinal.server.flight.collection.BatchCollection;
import io.vicinal.server.flight.collection.BatchDatabase;
import io.vicinal.server.lake.Attachments;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Adds federations and attached directories to the collections of a database, and refuses sources
 * that the node cannot embed. Thread safe.
 */
final class ExternalDatabase implements BatchDatabase {
  private final BatchDatabase inner;
  private final ExternalCollections externals;
  private final Federations federations;
  private final Attachments attachments;
  private final TextModels models;
  private final Runnable dropCheck;
  private final VectorDatabase records = new Records();

  /** The attachments stay the caller's to close. */
  ExternalDatabase(
      BatchDatabase inner,
      ExternalCollections externals,
      Federations federations,
      Attachments attachments,
      TextModels models) {
    this(inner, externals, federations, attachments, models, () -> {});
  }

  private ExternalDatabase(
      BatchDatabase inner,
      ExternalCollections externals,
      Federations federations,
      Attachments attachments,
      TextModels models,
      Runnable dropCheck) {
    this.models = models;
    this.dropCheck = dropCheck;
    this.inner = inner;
    this.externals = externals;
    this.federations = federations;
    this.attachments = attachments;
  }

  @Override
  public VectorDatabase database() {
    return records;
  }

  @Override
  public BatchDatabase checkingExternalDrops(Runnable check) {
    return new ExternalDatabase(inner, externals, federations, attachments, models, check);
  }

  @Override
  public EmbeddingCheckpoint embeddingCheckpoint(String collection) {
    return inner.embeddingCheckpoint(collection);
  }

  @Override
  public String resolveLatest(String name) {
    return inner.resolveLatest(name);
  }

  @Override
  public AliasTable aliases() {
    return inner.aliases();
  }

  @Override
  public String resolve(String name) {
    return externals.find(name).isPresent() ? name : inner.resolve(name);
  }

  @Override
  public BatchCollection collection(String name) {
    Optional<ExternalEntry> known = externals.lookUp(name);
    if (known.isPresent()) {
      return open(known.get());
    }
    try {
      return inner.collection(name);
    } catch (VicinalException e) {
      // In looking for a collection the node has caught up with what others have created.
      return open(externals.find(name).orElseThrow(() -> e));
    }
  }

  private BatchCollection open(ExternalEntry entry) {
    return entry instanceof AttachmentEntry attached
        ? attachments.collection(attached)
        : BatchCollection.ofRecords(federations.open((FederationEntry) entry));
  }

  private void requireNoFederation(String name, String action) {
    if (externals.find(name).filter(FederationEntry.class::isInstance).isPresent()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot %s federation '%s'; drop it and create it again, which loses no record"
              .formatted(action, name));
    }
  }

  private CollectionSpec withModels(CollectionSpec spec) {
    return spec.withSchema(withModels(spec.schema(), Optional.empty()));
  }

  private CollectionSchema withModels(CollectionSchema schema, Optional<CollectionSchema> before) {
    return SchemaChange.applyAll(schema, models.resolveSources(schema, before));
  }

  private final class Records implements VectorDatabase {
    @Override
    public VectorCollection createCollection(CollectionSpec spec) {
      return inner.database().createCollection(withModels(spec));
    }

    @Override
    public VectorCollection createFederation(String name, List<FederationMember> members) {
      return federations.create(name, members);
    }

    @Override
    public VectorCollection attachCollection(String name, String location) {
      return attachments.attach(name, location).collection();
    }

    @Override
    public VectorCollection collection(String name) {
      return ExternalDatabase.this.collection(name).collection();
    }

    @Override
    public List<String> collectionNames() {
      return Stream.concat(
              inner.database().collectionNames().stream(),
              externals.all().stream().map(ExternalEntry::name))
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
      return inner
          .database()
          .alterCollection(
              name, present -> withModels(change.apply(present), Optional.of(present)));
    }

    @Override
    public VectorCollection updateSchema(
        String name, Function<CollectionSchema, List<SchemaChange>> plan) {
      requireNoFederation(name, "change the columns of");
      return inner
          .database()
          .updateSchema(
              name,
              present -> {
                List<SchemaChange> changes = new ArrayList<>(plan.apply(present));
                changes.addAll(
                    models.resolveSources(
                        SchemaChange.applyAll(present, changes), Optional.of(present)));
                return changes;
              });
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
      return inner.database().stageCollection(withModels(spec), keep);
    }

    @Override
    public VectorCollection publishCollection(String staged, String name, Existing existing) {
      return inner.database().publishCollection(staged, name, existing);
    }

    @Override
    public void dropCollection(String name) {
      drop(name, inner.database()::dropCollection);
    }

    @Override
    public void dropCollectionPermanently(String name) {
      drop(name, inner.database()::dropCollectionPermanently);
    }

    /** An external collection has no records here, so it is never retained. */
    private void drop(String name, Consumer<String> ofShards) {
      if (externals.drop(name, dropCheck)) {
        attachments.followCatalog();
      } else {
        ofShards.accept(name);
      }
    }

    @Override
    public List<DroppedCollection> droppedCollections() {
      return inner.database().droppedCollections();
    }

    @Override
    public VectorCollection undropCollection(String name, OptionalLong id, String newName) {
      return inner.database().undropCollection(name, id, newName);
    }

    @Override
    public void deleteDroppedCollection(String name, long id) {
      inner.database().deleteDroppedCollection(name, id);
    }

    @Override
    public VectorCollection restoreCollection(String snapshot, String name, Existing existing) {
      return restoreCollection(snapshot, name, RestoreOptions.of(existing));
    }

    @Override
    public VectorCollection restoreCollection(
        String snapshot, String name, RestoreOptions options) {
      return inner.database().restoreCollection(snapshot, name, options);
    }

    @Override
    public void close() {
      inner.database().close();
    }
  }
}
