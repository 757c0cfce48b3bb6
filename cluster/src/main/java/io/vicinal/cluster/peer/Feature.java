package io.vicinal.cluster.peer;

import java.util.Arrays;
import java.util.Comparator;

/**
 * Lists what nodes may log or ask of each other, with the format version that introduced each
 * feature. A log entry carries the version of the newest feature that it uses, so the version of a
 * released feature never changes. Versions 1 and 2 differ only in the specification of a
 * collection.
 */
public enum Feature {
  /** Writes have patches or conditions, and a new collection replaces another. */
  CONDITIONS(3),
  /** Entries create and revoke API keys. */
  API_KEYS(4),
  /** Entries keep snapshots, name the origin of a collection, and revoke managed keys. */
  CLUSTERS(5),
  /** A collection names the nodes that hold each shard. */
  REPLICAS(6),
  /** Nodes join and leave, and shards move. */
  MOVES(7),
  /** A write is a transaction. Every release supports this version. */
  TRANSACTIONS(8),
  /** Transactions commit in two phases. */
  STAGING(9),
  /** Entries create and drop federations. */
  FEDERATIONS(10),
  /** A search response names the replica that answered. */
  ORIGINS(10),
  /** Shards split. */
  SPLITS(11),
  /** A node has a zone. */
  ZONES(11),
  /** Entries set aliases. */
  ALIASES(12),
  /** A snapshot is kept only at a given log position, as cluster backups require. */
  CONSISTENT_SNAPSHOTS(12),
  /** Nodes read shard manifests after version 2. */
  LATER_MANIFESTS(12),
  /** Nodes copy the catalog from each other, so the metadata log can be trimmed. */
  CATALOG_TRANSFER(13),
  /** A split adds attributes, and nodes read segments that lack them. */
  ADDED_ATTRIBUTES(14),
  /** A collection needs {@link io.vicinal.core.catalog.SpecJson#WITH_TABLES}. */
  TABLES(15),
  /** A write deletes or patches by filter. */
  GUARDS(15),
  /** An API key has limits or is replaced. */
  KEY_LIMITS(15),
  /** A batch of deletes leaves out the space for vectors. */
  ABSENT_VECTORS(15),
  /** Nodes serve {@link PeerRequest.Kind#WRITE_ALL}. */
  WRITE_ALL(15),
  /** Nodes serve {@link PeerRequest.Kind#SEARCH}. */
  BATCH_SEARCH(15),
  /** Nodes order and count records for each other. */
  ORDER_AND_COUNT(15),
  /** Nodes send requests over long-lived streams. */
  STREAMS(16),
  /** The explanation of a search includes the observed recall. */
  OBSERVED_RECALL(16),
  /** A guard uses {@link io.vicinal.core.filter.FilterExtensions}. */
  EXTENDED_FILTERS(16),
  /** Nodes open segments of version 2. */
  BLOCK_CHECKSUMS(16),
  /** A written or staged batch has an extension header. */
  EXTENDED_BATCHES(16),
  /** Writes and commits have a time, and transactions have properties. */
  TIMES(16),
  /** An entry alters or renames a collection, or names a later schema than the first. */
  SCHEMA_IDS(16),
  /** A vector field names its index type or its precision. */
  INDEX_TYPES(16),
  /** A node is under maintenance, and nodes report their disk use. */
  MAINTENANCE(16),
  /** An entry attaches an index directory. */
  ATTACHMENTS(16),
  /** An entry purges a shard. */
  PURGES(16),
  /** A dropped or replaced collection is retained. */
  RETENTION(16),
  /** The catalog's leader grants leases on the names of collections. */
  NAME_LEASES(17),
  /** Nodes report the shards that they lead, and transfer a leadership on request. */
  BALANCING(17),
  /** A staged segment has rows of other shards, because it was built before a split. */
  FOREIGN_ROWS(17),
  /** Nodes serve {@link PeerRequest.Kind#DIGEST}, and hash their shards for a verification. */
  DIGESTS(17),
  /** A plain write names its attempt, and shards refuse the attempts that are over. */
  WRITE_ATTEMPTS(17),
  /** A vector field declares its source, so shards clear the vector of a text that changes. */
  EMBEDDING_SOURCES(17),
  /** A snapshot keeps the properties of its collection. */
  SNAPSHOT_PROPERTIES(17),
  /** Entries delete writers, and raise the limit of writers. */
  WRITER_ENTRIES(17),
  /** Nodes tell each other that their disks are almost full. */
  DISK_SHORTAGE(17),
  /** Writes and commits follow other document rules than the basic ones. */
  DOCUMENT_RULES(17),

  /** Nodes open inverted files whose lists are divided into cells. */
  IVF_CELLS(17),

  /** The explanation of a search says when its recall was observed. */
  RECALL_TIMES(17),

  /** Entries change the ledger of a shard's segments in an object store. */
  SHARED_SEGMENTS(17),

  /** A text index normalizes its characters. */
  TEXT_NORMALIZATION(17),

  /**
   * Nodes find the variants of the words of prefix and fuzzy queries, and count terms by partition.
   */
  TEXT_VARIANTS(17);

  /** The newest format version that this release supports. */
  public static final int NEWEST_VERSION = newest().version();

  private final int version;

  Feature(int version) {
    this.version = version;
  }

  /** A feature of the newest format version. */
  public static Feature newest() {
    return Arrays.stream(values()).max(Comparator.comparingInt(Feature::version)).orElseThrow();
  }

  /** The format version that introduced this feature. */
  public int version() {
    return version;
  }
}
