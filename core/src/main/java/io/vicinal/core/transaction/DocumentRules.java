package io.vicinal.core.transaction;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DocumentKey;
import io.vicinal.api.internal.rules.ChunkingProperties;

/**
 * Names the rules by which a shard applies a write to the chunks of documents.
 *
 * <p>Each log entry names its rules, because the entry must have the same effect on every replica
 * and in every replay. The rules depend on the release that logged the entry and on a property of
 * the collection, and neither is ordered with the log. The names are a part of the format.
 */
public enum DocumentRules {
  /**
   * The rules of release 0.3.0: an inherited column keeps the value that its writer has read, and a
   * plain write is compared with its own chunk alone.
   */
  BASIC,
  /**
   * An inherited column gets the value that the document has in the shard. A chunk that a
   * replacement with a version removes leaves a tombstone, which keeps older plain writes out.
   */
  REPLACEMENTS,
  /**
   * An inherited column gets the value that the document has in the shard. A plain write adds no
   * chunk that is older than its document, or than the removal of that document.
   */
  WHOLE_DOCUMENTS;

  /**
   * The rules for any write to a collection. Only a valid chunking tells that the records which
   * share a key prefix are one document; they may as well be the records of one tenant.
   */
  public static DocumentRules of(CollectionSchema schema) {
    if (!DocumentKey.fits(schema)) {
      return BASIC;
    }
    return schema.versionField().isPresent() && ChunkingProperties.isInUse(schema)
        ? WHOLE_DOCUMENTS
        : REPLACEMENTS;
  }

  /** The oldest rules that have the same effect on a batch without replacements. */
  public DocumentRules forPlainWrites() {
    return this == REPLACEMENTS ? BASIC : this;
  }
}
