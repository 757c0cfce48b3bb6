package io.vicinal.cluster.raft.entry;

import io.vicinal.api.VicinalException;
import io.vicinal.core.transaction.DocumentRules;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * What an encoded entry is, for those who pass it on without applying it. Immutable.
 *
 * @param version what a node must know to apply it
 * @param type what it does
 */
public record EntryHeader(int version, EntryType type) {
  /** The newest version that this release applies. */
  public static final int NEWEST = EntryDescriptor.VERSIONS.newest();

  /** No entry has this version: nodes that know it can do without trimmed metadata entries. */
  public static final int WITH_CATALOG_TRANSFER = 13;

  /** Of splits that add attributes; nodes that know it read segments that lack some. */
  public static final int WITH_ADDED_ATTRIBUTES = 14;

  /** Of entries with a specification of {@link io.vicinal.core.catalog.SpecJson#WITH_TABLES}. */
  public static final int WITH_TABLES = 15;

  /** Of writes among which is a delete or patch by filter. */
  public static final int WITH_GUARDS = 15;

  /** Nodes that know it apply guards with {@link io.vicinal.core.filter.FilterExtensions}. */
  public static final int WITH_EXTENDED_FILTERS = 16;

  /** Nodes that know it open segments of version 2. No entry has it for that. */
  public static final int WITH_BLOCK_CHECKSUMS = 16;

  /** Of writes and staged chunks among which is a batch with an extension header. */
  public static final int WITH_EXTENDED_BATCHES = 16;

  /** The version from which writes and commits have a time, and transactions properties. */
  public static final int WITH_TIMES = WITH_EXTENDED_BATCHES;

  /** Of entries that alter or rename a collection, or name a later schema than its first. */
  public static final int WITH_SCHEMA_IDS = 16;

  /** Of entries with a vector field that names its kind of index, or its precision. */
  public static final int WITH_INDEX_TYPES = 16;

  /** Of entries with a node under maintenance. Nodes that know it tell their disk use. */
  public static final int WITH_MAINTENANCE = 16;

  /** Of entries that attach an index directory. */
  public static final int WITH_ATTACHMENTS = 16;

  /** Of entries that purge a shard. */
  public static final int WITH_PURGES = 16;

  /** Of entries that retain the collection which they drop or replace. */
  public static final int WITH_RETENTION = 16;

  /** Of entries that keep a snapshot with the properties of its collection. */
  public static final int WITH_SNAPSHOT_PROPERTIES = 17;

  /** Of writes and commits under other rules than {@link DocumentRules#BASIC}. */
  public static final int WITH_DOCUMENT_RULES = 17;

  /**
   * Reads the header of an entry. A first slice has the version of the entry that was cut.
   *
   * @throws VicinalException as {@link LogEntry#decode} does
   */
  public static EntryHeader of(ByteBuffer bytes) {
    LogEntry entry = LogEntry.decode(bytes, "an entry to submit");
    boolean isFirstSlice =
        entry.type() == EntryType.SLICE
            && entry.parts().get(0).order(ByteOrder.LITTLE_ENDIAN).getInt(EntrySlices.SLICE_OFFSET)
                == 0;
    return new EntryHeader(
        isFirstSlice ? entry.parts().get(1).get(EntryDescriptor.VERSION_OFFSET) : entry.version(),
        entry.type());
  }
}
