package io.vicinal.cluster.backup;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.Metric;
import io.vicinal.api.ScalarType;
import io.vicinal.api.StagedName;
import io.vicinal.api.VectorField;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.protocol.collection.EmbeddingCheckpointDocument;
import java.time.Duration;
import java.util.List;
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

  /** A schema needs a vector field. It stays null, because vectors in it would be indexed. */
  private static final CollectionSchema SCHEMA =
      CollectionSchema.ofTable(
          List.of(
              new Attribute(CollectionSchema.ID, ScalarType.STRING),
              new Attribute(EmbeddingCheckpointDocument.COLUMN, ScalarType.BINARY),
              VectorField.of("unused", 1, Metric.DOT).asNullable()),
          List.of(CollectionSchema.ID));

  /** Returns its name. A new checkpoint has no more shards than a collection that exists. */
  public String open(int shards, Duration keep) {
    List<String> present = names();
    if (!present.isEmpty()) {
      return present.get(0);
    }
    int allowed =
        specs()
            .filter(spec -> spec.name().equals(collection))
            .map(CollectionSpec::shards)
            .reduce(shards, Math::min);
    return staged.stage(new CollectionSpec(collection, SCHEMA, allowed), keep, NONCE).spec().name();
  }

  /** Drops it, if it exists. */
  public void drop() {
    names().forEach(staged::drop);
  }

  /** Jobs that start at the same moment may create one each. */
  private List<String> names() {
    staged.lifecycle().catchUp();
    return specs()
        .flatMap(spec -> StagedName.parse(spec.name()).stream())
        .filter(name -> name.nonce() == NONCE && name.collection().equals(collection))
        .map(StagedName::toString)
        .sorted()
        .toList();
  }

  private Stream<CollectionSpec> specs() {
    return staged.lifecycle().metadata().entries().stream().map(CatalogEntry::spec);
  }
}
