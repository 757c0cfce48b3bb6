package io.vicinal.cluster.raft.entry;

import io.vicinal.core.io.FormatVersions;

/**
 * The layout of an entry of a replicated log.
 *
 * <pre>
 *  0       1       2               4               8
 * +-------+-------+---------------+---------------+
 * |version| type  |   reserved    | parts         |
 * +-------+-------+---------------+---------------+
 * | length of part 0              | length of part 1 ...
 * +-------------------------------+----------------
 * | part 0 ... | part 1 ... |
 * +------------+------------+
 * </pre>
 *
 * <p>Integers are little-endian. Parts follow each other without padding. The log that carries an
 * entry has a checksum of it. {@code docs/format/replicated-log.md} says more.
 */
final class EntryDescriptor {
  static final int VERSION_OFFSET = 0;
  static final int VERSION_BYTES = Byte.BYTES;

  static final int TYPE_OFFSET = VERSION_OFFSET + VERSION_BYTES;
  static final int TYPE_BYTES = Byte.BYTES;

  static final int RESERVED_OFFSET = TYPE_OFFSET + TYPE_BYTES;
  static final int RESERVED_BYTES = Short.BYTES;

  static final int PARTS_OFFSET = RESERVED_OFFSET + RESERVED_BYTES;
  static final int PARTS_BYTES = Integer.BYTES;

  static final int HEADER_BYTES = PARTS_OFFSET + PARTS_BYTES;

  static final int PART_LENGTH_BYTES = Integer.BYTES;

  /**
   * Version 2 is that of collections whose specification version 1 does not have, version 3 that of
   * collections that have a version field or take the place of another, and of writes with patches
   * or conditions, version 4 that of API keys, version 5 that of what only several nodes need:
   * snapshots, and the origins of collections, version 6 that of collections whose shards some of
   * the nodes have, version 7 that of nodes that come and go, and of shards that move, version 8
   * that of transactions, version 9 that of those in two phases, version 10 that of federations,
   * version 11 that of zones and splits, version 12 that of aliases and consistent snapshots.
   * Version 13 has no entry: see {@link EntryHeader#WITH_CATALOG_TRANSFER}. Version 14 is that of
   * splits that add attributes, version 15 that of schemas as tables have them. Version 16: see
   * {@link EntryHeader#WITH_EXTENDED_FILTERS}, {@link EntryHeader#WITH_SCHEMA_IDS} and {@link
   * EntryHeader#WITH_EXTENDED_BATCHES}. Version 17: see {@link
   * EntryHeader#WITH_SNAPSHOT_PROPERTIES} and {@link EntryHeader#WITH_DOCUMENT_RULES}.
   */
  static final FormatVersions VERSIONS = new FormatVersions(1, 17);

  /** Of replaced collections, and of writes with patches or conditions. */
  static final int WITH_CONDITIONS = 3;

  static final int WITH_KEYS = 4;

  static final int OF_CLUSTERS = 5;

  static final int WITH_REPLICAS = 6;

  static final int WITH_MOVES = 7;

  /** Of writes among which is a transaction. */
  static final int WITH_TRANSACTIONS = 8;

  static final int WITH_STAGING = 9;

  /** Of federations that are created and dropped. */
  static final int WITH_FEDERATIONS = 10;

  /** Of splits, and of nodes that have a zone. */
  static final int WITH_SPLITS = 11;

  /** Of snapshots that are kept at a given position only, and of aliases. */
  static final int WITH_CONSISTENT_SNAPSHOTS = 12;

  /** Of API keys that have limits or are replaced. */
  static final int WITH_KEY_LIMITS = 15;

  private EntryDescriptor() {}

  static int lengthOffset(int part) {
    return HEADER_BYTES + part * PART_LENGTH_BYTES;
  }

  /** Where the first part begins. */
  static int partsStart(int parts) {
    return lengthOffset(parts);
  }
}
