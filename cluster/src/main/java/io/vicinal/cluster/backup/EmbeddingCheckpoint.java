package io.vicinal.cluster.backup;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Metric;
import io.vicinal.api.ScalarType;
import io.vicinal.api.StagedName;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.protocol.collection.EmbeddingCheckpointRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds, creates and drops the hidden collection in which a job keeps the embeddings for another
 * collection until it commits them. Thread safe.
 *
 * <p>It is a staged collection with a fixed nonce. So it is replicated and encrypted, has the
 * access rights of its collection, is listed by a purge, and expires.
 */
public record EmbeddingCheckpoint(StagedCollections staged, String collection) {
  /** The nonces of other staged collections have their highest bit set. */
  private static final long NONCE = 0xe;

  /** Another node may have created the checkpoint, by its own clock. */
  private static final Duration CLOCK_SKEW = Duration.ofMinutes(1);

  /** A schema needs a vector field. It stays null, because vectors in it would be indexed. */
  private static final CollectionSchema SCHEMA =
      CollectionSchema.ofTable(
          List.of(
              new Attribute(CollectionSchema.ID, ScalarType.STRING),
              new Attribute(EmbeddingCheckpointRequest.COLUMN, ScalarType.BINARY),
              VectorField.of("unused", 1, Metric.DOT).asNullable()),
          List.of(CollectionSchema.ID));

  /** Returns its name. A checkpoint that would stay for longer than {@code keep} is replaced. */
  public String open(int shards, Duration keep) {
    staged.lifecycle().catchUp();
    Instant now = staged.clock().instant().plus(CLOCK_SKEW);
    Predicate<StagedName> isInTime =
        name -> Duration.between(now, name.expiresAt()).compareTo(keep) <= 0;
    if (names().noneMatch(isInTime)) {
      create(shards, keep);
    }
    names().filter(isInTime.negate()).map(StagedName::toString).forEach(staged::drop);
    return names().filter(isInTime).findFirst().orElseThrow(this::droppedMeanwhile).toString();
  }

  private VicinalException droppedMeanwhile() {
    return new VicinalException(
        ErrorCode.UNAVAILABLE,
        "the embedding checkpoint of '" + collection + "' has just been dropped; try again");
  }

  /** A new checkpoint has no more shards than a collection that exists. */
  private void create(int shards, Duration keep) {
    int allowed =
        specs()
            .filter(spec -> spec.name().equals(collection))
            .map(CollectionSpec::shards)
            .reduce(shards, Math::min);
    try {
      staged.stage(new CollectionSpec(collection, SCHEMA, allowed), keep, NONCE);
    } catch (VicinalException e) {
      // The tasks of a job replace an expired checkpoint in the same second, so under one name.
      if (e.code() != ErrorCode.COLLECTION_EXISTS || names().findAny().isEmpty()) {
        throw e;
      }
    }
  }

  /** Drops it, if it exists. */
  public void drop() {
    staged.lifecycle().catchUp();
    dropKnown();
  }

  /** As {@link #drop}, on a node that has just changed the catalog. It only logs a failure. */
  public void dropKnown() {
    names().map(StagedName::toString).forEach(staged::drop);
  }

  /** Jobs that start at the same moment may create one each. */
  private Stream<StagedName> names() {
    return specs()
        .flatMap(spec -> StagedName.parse(spec.name()).stream())
        .filter(name -> name.nonce() == NONCE && name.collection().equals(collection))
        .sorted(Comparator.comparing(StagedName::expiresAt));
  }

  private Stream<CollectionSpec> specs() {
    return staged.lifecycle().metadata().entries().stream().map(CatalogEntry::spec);
  }
}
