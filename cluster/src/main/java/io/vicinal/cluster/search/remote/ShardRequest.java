package io.vicinal.cluster.search.remote;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.ChangeSelection;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.scan.OrderedScan;
import io.vicinal.api.internal.scan.RecordOrder;
import io.vicinal.api.internal.schema.SchemaRef;
import io.vicinal.core.engine.scan.IdPartition;
import io.vicinal.core.engine.search.OpenGroups;
import io.vicinal.core.transaction.CommitRange;
import io.vicinal.protocol.DigestJson;
import io.vicinal.protocol.FlightScanRequest;
import io.vicinal.protocol.SearchOptions;
import io.vicinal.protocol.SortKey;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.records.RecordCodec;
import io.vicinal.protocol.snapshot.SnapshotResponse;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A read that one node asks of a shard on another node.
 *
 * @param operation what it is
 * @param atLeast the entry of the shard's log whose effect the answer has to have, 0 if any
 * @param snapshot that is read in place of the records as they are
 * @param arguments depend on the operation
 * @param commit the commit number at which it is read; the latest if absent
 * @param schema in which arguments and answer name their columns; the first if absent
 */
record ShardRequest(
    Operation operation,
    long atLeast,
    @Nullable SnapshotResponse snapshot,
    @Nullable JsonNode arguments,
    @Nullable Long commit,
    @Nullable SchemaRef schema) {
  /** What can be asked. */
  enum Operation {
    /** For {@link Nearest} neighbours. */
    NEAREST,
    /** For {@link Records} by their ids. */
    RECORDS,
    /** For records that pass a filter, {@code FlightScanRequest}: the first of them. */
    SCAN,
    /**
     * For the first records of a {@link PartScan}; only with a mutable partition key, as the next.
     */
    SCAN_PART,
    /** For the first records of an {@link Ordered} scan. Older releases refuse it. */
    SCAN_ORDERED,
    /** For the first of some {@link Digests}, which go on as a scan. Older releases refuse it. */
    SCAN_DIGESTS,
    /** For the number of records of a {@code FlightScanRequest}. Older releases refuse it. */
    COUNT,
    /** For the first records that a {@code PendingCommit} displaces, which go on as a scan. */
    DISPLACED,
    /** For the first of some {@link Changes}, which go on as a scan. Older releases refuse it. */
    CHANGES,
    /** For more records of a {@link Scan}. */
    NEXT,
    /** To keep a {@link Scan} open; the answer counts 1 if it is. Older releases refuse it. */
    RENEW,
    /** To end a {@link Scan} before its last record. */
    END,
    /** For its {@link CommitRange}. */
    COMMITS,
    /** For the counts. */
    STATISTICS,
    /** For its {@code ShardContents}. Older releases refuse it. */
    CONTENTS,
    /** For the number of the last transaction of a {@link Committer}. */
    LAST_COMMITTED,
    /** For its {@code LastWrite}. Older releases refuse it. */
    LAST_WRITE,
    /** For its {@code WriterListing}. Older releases refuse it. */
    WRITERS,
    /** For the staged parts of a {@code PartOwner}. Older releases refuse it. */
    PARTS,
    /** For the {@link ShardSnapshots}. */
    SNAPSHOTS,
    /** To read every file of the snapshot. */
    VERIFY,
    /** To seal what is in memory. */
    FLUSH,
    /** To merge segments; the answer says how many merges were made. */
    COMPACT;

    /** Whether it reads records, and so has to be admitted. */
    boolean readsRecords() {
      return this == NEAREST
          || this == RECORDS
          || this == SCAN
          || this == SCAN_PART
          || this == SCAN_ORDERED
          || this == SCAN_DIGESTS
          || this == COUNT
          || this == DISPLACED
          || this == CHANGES
          || this == NEXT;
    }

    /** Whether two nodes may be asked at once, which costs little and leaves nothing open. */
    boolean isSmall() {
      return this == NEAREST
          || this == RECORDS
          || this == STATISTICS
          || this == CONTENTS
          || this == COMMITS
          || this == LAST_COMMITTED
          || this == LAST_WRITE
          || this == WRITERS
          || this == PARTS
          || this == SNAPSHOTS;
    }
  }

  /**
   * For the neighbours of a query. A dense one follows the document, as components of float32.
   *
   * @param search as it was asked for, but for the fields returned
   * @param wanted how many neighbours
   * @param groups those that they may be in; all if absent
   * @param cache whether the cache may be used. With this key the answer has its origin; without it
   *     question and answer are those that former releases know
   */
  record Nearest(
      SearchOptions search, int wanted, @Nullable Groups groups, @Nullable Boolean cache) {}

  /**
   * Groups of rows.
   *
   * @param values that the rows of a group share, as JSON; null is that of the rows without one
   * @param named whether these are meant, or all others
   */
  record Groups(List<JsonNode> values, boolean named) {
    static Groups of(OpenGroups groups, String attribute, RecordCodec codec) {
      return new Groups(
          groups.named().stream().map(value -> codec.encodeValue(attribute, value)).toList(),
          groups.isNamed());
    }

    OpenGroups toGroups(String attribute, RecordCodec codec) {
      return new OpenGroups(
          values.stream()
              .map(value -> codec.decodeValue(attribute, value))
              .collect(Collectors.toSet()),
          named);
    }
  }

  /** For records by their ids. */
  record Records(List<RecordId> ids, Projection fields) {}

  /** For how the records differ from those of a snapshot; from none if it is absent. */
  record Changes(
      @Nullable SnapshotResponse since, SnapshotResponse end, ChangeSelection selection) {}

  /** For those records of a scan that have some ids. */
  record PartScan(FlightScanRequest scan, IdPartition ids) {}

  /** For the digests of such records. */
  record Digests(FlightScanRequest scan, IdPartition ids, DigestJson wanted) {}

  /** An {@link OrderedScan}, with its position in Base64. */
  record Ordered(FlightScanRequest scan, List<SortKey> orderBy, String from) {
    static Ordered of(OrderedScan scan) {
      return new Ordered(
          FlightScanRequest.of("", scan.request()),
          scan.order().fields().stream().map(SortKey::of).toList(),
          Base64.getEncoder().encodeToString(scan.from()));
    }

    OrderedScan toScan(CollectionSchema schema) {
      return new OrderedScan(
          scan.toRequest(),
          RecordOrder.of(schema, orderBy.stream().map(SortKey::toField).toList()),
          Base64.getDecoder().decode(from));
    }
  }

  /** A writer of transactions. */
  record Committer(String writer) {}

  /** A scan that the other node has open, by the name that it gave it. */
  record Scan(String name) {}

  static ShardRequest of(
      Operation operation, long atLeast, Optional<Snapshot> snapshot, @Nullable Object arguments) {
    return new ShardRequest(
        operation,
        atLeast,
        snapshot.map(SnapshotResponse::of).orElse(null),
        arguments == null ? null : Json.writeTree(arguments),
        null,
        null);
  }

  /** Of a scan that the other node has open. */
  static ShardRequest ofScan(Operation operation, String scan) {
    return of(operation, 0, Optional.empty(), new Scan(scan));
  }

  ShardRequest at(long number) {
    return new ShardRequest(operation, atLeast, snapshot, arguments, number, schema);
  }

  /** Older releases know only the first schema, and no key for it. */
  ShardRequest in(SchemaRef ref) {
    return ref.equals(SchemaRef.FIRST)
        ? this
        : new ShardRequest(operation, atLeast, snapshot, arguments, commit, ref);
  }

  <T> T arguments(Class<T> type) {
    JsonNode present = arguments;
    if (present == null) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, "another node asks for " + operation + " without arguments");
    }
    // As text once more: a tree has decimals where float32 is meant.
    return Json.read(Json.write(present), type, operation.name());
  }
}
