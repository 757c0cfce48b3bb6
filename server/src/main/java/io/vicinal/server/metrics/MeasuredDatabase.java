package io.vicinal.server.metrics;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DroppedCollection;
import io.vicinal.api.Existing;
import io.vicinal.api.FederationMember;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.server.flight.collection.BatchCollection;
import io.vicinal.server.flight.collection.BatchDatabase;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** A database whose operations are counted, whoever asks for them. */
public final class MeasuredDatabase implements BatchDatabase {
  private final BatchDatabase inner;
  private final NodeMetrics metrics;
  private final VectorDatabase records = new Records();

  /** Counts the operations of {@code inner}, which stays the caller's to close. */
  public MeasuredDatabase(BatchDatabase inner, NodeMetrics metrics) {
    this.inner = inner;
    this.metrics = metrics;
  }

  @Override
  public VectorDatabase database() {
    return records;
  }

  @Override
  public String resolve(String name) {
    return inner.resolve(name);
  }

  @Override
  public BatchDatabase checkingExternalDrops(Runnable check) {
    return new MeasuredDatabase(inner.checkingExternalDrops(check), metrics);
  }

  @Override
  public BatchCollection collection(String name) {
    return new MeasuredBatches(inner.collection(name), metrics);
  }

  private final class Records implements VectorDatabase {
    @Override
    public VectorCollection createCollection(CollectionSpec spec) {
      return metrics.measure(
          Operation.CREATE_COLLECTION,
          () -> new MeasuredCollection(inner.database().createCollection(spec), metrics));
    }

    @Override
    public VectorCollection createFederation(String name, List<FederationMember> members) {
      return metrics.measure(
          Operation.CREATE_COLLECTION,
          () -> new MeasuredCollection(inner.database().createFederation(name, members), metrics));
    }

    @Override
    public VectorCollection attachCollection(String name, String location) {
      return metrics.measure(
          Operation.CREATE_COLLECTION,
          () -> new MeasuredCollection(inner.database().attachCollection(name, location), metrics));
    }

    @Override
    public VectorCollection collection(String name) {
      return new MeasuredCollection(inner.database().collection(name), metrics);
    }

    @Override
    public List<String> collectionNames() {
      return inner.database().collectionNames();
    }

    @Override
    public VectorCollection addAttributes(String name, List<Attribute> attributes) {
      return metrics.measure(
          Operation.ADD_ATTRIBUTES,
          () -> new MeasuredCollection(inner.database().addAttributes(name, attributes), metrics));
    }

    @Override
    public VectorCollection alterCollection(String name, UnaryOperator<CollectionSchema> change) {
      return metrics.measure(
          Operation.ALTER_COLLECTION,
          () -> new MeasuredCollection(inner.database().alterCollection(name, change), metrics));
    }

    @Override
    public VectorCollection updateSchema(
        String name, Function<CollectionSchema, List<SchemaChange>> plan) {
      return metrics.measure(
          Operation.ALTER_COLLECTION,
          () -> new MeasuredCollection(inner.database().updateSchema(name, plan), metrics));
    }

    @Override
    public VectorCollection renameCollection(String name, String newName) {
      return metrics.measure(
          Operation.ALTER_COLLECTION,
          () -> new MeasuredCollection(inner.database().renameCollection(name, newName), metrics));
    }

    @Override
    public VectorCollection revertAlteration(
        String name, CollectionSchema altered, CollectionSchema before) {
      return metrics.measure(
          Operation.ALTER_COLLECTION,
          () ->
              new MeasuredCollection(
                  inner.database().revertAlteration(name, altered, before), metrics));
    }

    @Override
    public VectorCollection stageCollection(CollectionSpec spec, Duration keep) {
      return metrics.measure(
          Operation.CREATE_COLLECTION,
          () -> new MeasuredCollection(inner.database().stageCollection(spec, keep), metrics));
    }

    @Override
    public VectorCollection publishCollection(String staged, String name, Existing existing) {
      return metrics.measure(
          Operation.PUBLISH_COLLECTION,
          () ->
              new MeasuredCollection(
                  inner.database().publishCollection(staged, name, existing), metrics));
    }

    @Override
    public void dropCollection(String name) {
      measureDrop(() -> inner.database().dropCollection(name));
    }

    @Override
    public void dropCollectionPermanently(String name) {
      measureDrop(() -> inner.database().dropCollectionPermanently(name));
    }

    private void measureDrop(Runnable drop) {
      metrics.measure(
          Operation.DROP_COLLECTION,
          () -> {
            drop.run();
            return true;
          });
    }

    @Override
    public List<DroppedCollection> droppedCollections() {
      return inner.database().droppedCollections();
    }

    @Override
    public VectorCollection undropCollection(String name, OptionalLong id, String newName) {
      return metrics.measure(
          Operation.RESTORE_COLLECTION,
          () ->
              new MeasuredCollection(
                  inner.database().undropCollection(name, id, newName), metrics));
    }

    @Override
    public void deleteDroppedCollection(String name, long id) {
      measureDrop(() -> inner.database().deleteDroppedCollection(name, id));
    }

    @Override
    public VectorCollection restoreCollection(String snapshot, String name, Existing existing) {
      return restoreCollection(snapshot, name, RestoreOptions.of(existing));
    }

    @Override
    public VectorCollection restoreCollection(
        String snapshot, String name, RestoreOptions options) {
      return metrics.measure(
          Operation.RESTORE_COLLECTION,
          () ->
              new MeasuredCollection(
                  inner.database().restoreCollection(snapshot, name, options), metrics));
    }

    @Override
    public void close() {
      inner.database().close();
    }
  }
}
