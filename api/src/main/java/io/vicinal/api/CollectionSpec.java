package io.vicinal.api;

import io.vicinal.api.internal.rules.AnalyzerSupport;
import io.vicinal.api.internal.rules.PurgeRules;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.api.internal.rules.TombstoneRules;
import java.util.List;

/**
 * What a collection is created from.
 *
 * @param name unique in the database; letters, digits, '_' and '-', at most 128
 * @param schema what its records look like
 * @param shards number of parts that records are spread over by a hash of the id or of the
 *     {@linkplain CollectionSchema#partitionKey partition key}, 1..{@value #MAX_SHARDS}; only a
 *     split changes it
 */
public record CollectionSpec(String name, CollectionSchema schema, int shards) {
  /** The largest number of shards. */
  public static final int MAX_SHARDS = 1024;

  /** Refuses illegal names and shard counts. */
  public CollectionSpec {
    Names.checkCollectionOrHidden(name);
    if (shards < 1 || shards > MAX_SHARDS) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "collection '" + name + "' with " + shards + " shards; expected 1.." + MAX_SHARDS);
    }
  }

  /** A collection of one shard. */
  public static CollectionSpec of(String name, CollectionSchema schema) {
    return new CollectionSpec(name, schema, 1);
  }

  /**
   * Refuses a {@link StagedName}, and what only collections of earlier releases may have: vector
   * fields whose {@code maxM0} is below 4. For databases, before they create a collection.
   */
  public void checkNew() {
    Names.checkCollection(name);
    schema.vectorFields().forEach(field -> field.hnsw().checkNew());
    schema.vectorFields().forEach(field -> SourceProperties.check(schema, field));
    TombstoneRules.checkProperty(schema);
    PurgeRules.checkProperty(schema);
    Expiry.in(schema);
    AnalyzerSupport.requireAll(schema);
  }

  /** The same with more attributes; see {@link CollectionSchema#withAttributes}. */
  public CollectionSpec withAttributes(List<Attribute> added) {
    return new CollectionSpec(name, schema.withAttributes(added), shards);
  }

  /** The same with another schema. */
  public CollectionSpec withSchema(CollectionSchema other) {
    return new CollectionSpec(name, other, shards);
  }

  /** The same under another name. */
  public CollectionSpec named(String other) {
    Names.checkCollection(other);
    return new CollectionSpec(other, schema, shards);
  }
}
