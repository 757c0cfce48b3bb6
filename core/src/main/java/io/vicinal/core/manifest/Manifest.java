package io.vicinal.core.manifest;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.segment.SegmentDescriptor;
import io.vicinal.core.shared.SharedLedger;
import io.vicinal.core.transaction.TransactionJson;
import io.vicinal.core.transaction.TransactionState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The files of a collection as of a position in its log. Immutable.
 *
 * @param version 1 for the first manifest of a new collection; each later one has a larger
 * @param position the last log entry whose effect is in the files
 * @param transactions what is known of transactions up to that entry
 * @param schemaId the newest schema that an entry up to that one was written in
 * @param nextSegmentId larger than the number of every segment there ever was
 * @param segments those that were merged first
 * @param removals what it knows of records that are gone
 */
public record Manifest(
    long version,
    LogPosition position,
    TransactionState transactions,
    int schemaId,
    long nextSegmentId,
    List<ManifestSegment> segments,
    Removals removals) {
  /** A release that would forget the writers must refuse it; without any, it may go on. */
  private static final int WITH_WRITERS = 2;

  /** The same of claims, staged parts and commit numbers. */
  private static final int WITH_STAGING = 3;

  /**
   * The same of the ids of schemas, tombstones, purges, and the times and properties of commits.
   */
  private static final int WITH_SCHEMAS = 4;

  /** The same of deleted writers, and of a raised limit of writers. */
  public static final int WITH_DELETED_WRITERS = 5;

  /** The same of the ledger of shared segments. */
  private static final int WITH_LEDGER = 6;

  private static final FormatVersions VERSIONS = new FormatVersions(1, WITH_LEDGER);

  /**
   * A segment of a manifest.
   *
   * @param id its number
   * @param rows its rows
   * @param descriptor length and checksum of its {@code segment.json}
   * @param deletes its deleted rows, if there are any
   */
  public record ManifestSegment(
      long id, int rows, FileChecksum descriptor, Optional<ManifestDeletes> deletes) {}

  /**
   * The deleted rows of a segment.
   *
   * @param file the name of the file that holds them
   * @param rows how many there are
   * @param checksum length and checksum of the file
   */
  public record ManifestDeletes(String file, int rows, FileChecksum checksum) {}

  /**
   * What a manifest knows of records that are gone.
   *
   * @param tombstones the {@link TombstonesFile}, if any delete is remembered
   * @param purge the last one
   */
  public record Removals(Optional<ManifestDeletes> tombstones, PurgeState purge) {
    public static final Removals NONE = new Removals(Optional.empty(), PurgeState.NONE);

    /** What a new log begins with, after a split or a restore. */
    Removals inherited() {
      return new Removals(tombstones, purge.inherited());
    }
  }

  /** Copies the segments. */
  public Manifest {
    segments = List.copyOf(segments);
  }

  /** A manifest without tombstones, of a shard that was never purged. */
  public Manifest(
      long version,
      LogPosition position,
      TransactionState transactions,
      int schemaId,
      long nextSegmentId,
      List<ManifestSegment> segments) {
    this(version, position, transactions, schemaId, nextSegmentId, segments, Removals.NONE);
  }

  /** See {@link Removals#tombstones}. */
  public Optional<ManifestDeletes> tombstones() {
    return removals.tombstones();
  }

  /** The same state with other copies of its segments. */
  public Manifest with(List<ManifestSegment> copies) {
    return new Manifest(version, position, transactions, schemaId, nextSegmentId, copies, removals);
  }

  /** Writes its file, durably, after everything that it names. */
  public void write(StorageDirectory directory) {
    ChecksummedJson.write(directory, ManifestStore.name(version), toJson());
  }

  /** The content of its file. */
  public ObjectNode toJson() {
    ObjectNode json = ChecksummedJson.create();
    int format = format();
    json.put("formatVersion", format);
    json.put("version", version);
    json.put("sequenceNumber", position.sequenceNumber());
    json.put("term", position.term());
    if (format >= WITH_STAGING) {
      TransactionJson.write(transactions, json);
    } else if (format == WITH_WRITERS) {
      TransactionJson.writeNumbers(transactions, json);
    }
    if (schemaId > 0) {
      json.put("schemaId", schemaId);
    }
    json.put("nextSegmentId", nextSegmentId);
    ArrayNode list = json.putArray("segments");
    for (ManifestSegment segment : segments) {
      ObjectNode entry = list.addObject();
      entry.put("id", segment.id()).put("rows", segment.rows());
      putChecksum(entry.putObject("descriptor"), segment.descriptor());
      segment.deletes().ifPresent(deletes -> putDeletes(entry.putObject("deletes"), deletes));
    }
    tombstones().ifPresent(file -> putDeletes(json.putObject("tombstones"), file));
    if (!removals.purge().equals(PurgeState.NONE)) {
      removals.purge().write(json.putObject("purge"));
    }
    return json;
  }

  private static void putDeletes(ObjectNode node, ManifestDeletes deletes) {
    putChecksum(node.put("file", deletes.file()).put("rows", deletes.rows()), deletes.checksum());
  }

  /** The inverse of {@link #toJson}. */
  public static Manifest ofJson(StoredJson json) {
    json.requireVersion(VERSIONS);
    List<ManifestSegment> segments = new ArrayList<>();
    for (StoredJson entry : json.list("segments")) {
      segments.add(
          new ManifestSegment(
              entry.number("id"),
              entry.integer("rows"),
              entry.object("descriptor").checksum(),
              entry.findObject("deletes").map(Manifest::deletes)));
    }
    return new Manifest(
        json.number("version"),
        // Manifests from before there were terms have none.
        new LogPosition(json.numberOr("term", 0), json.number("sequenceNumber")),
        transactions(json),
        Math.toIntExact(json.numberOr("schemaId", 0)),
        json.number("nextSegmentId"),
        segments,
        new Removals(
            json.findObject("tombstones").map(Manifest::deletes),
            json.findObject("purge").map(PurgeState::read).orElse(PurgeState.NONE)));
  }

  private int format() {
    if (!transactions.ledger().equals(SharedLedger.NONE)) {
      return WITH_LEDGER;
    }
    if (TransactionJson.hasDeletedWritersOrRaisedLimit(transactions)) {
      return WITH_DELETED_WRITERS;
    }
    if (schemaId > 0
        || !removals.equals(Removals.NONE)
        || TransactionJson.hasTimes(transactions)
        || transactions.parts().values().stream().anyMatch(part -> part.header().schemaId() > 0)) {
      return WITH_SCHEMAS;
    }
    if (!TransactionJson.hasNumbersOnly(transactions)) {
      return WITH_STAGING;
    }
    return transactions.equals(TransactionState.NONE) ? VERSIONS.oldest() : WITH_WRITERS;
  }

  private static TransactionState transactions(StoredJson json) {
    int format = json.integer("formatVersion");
    if (format >= WITH_STAGING) {
      return TransactionJson.read(json);
    }
    return format == WITH_WRITERS ? TransactionJson.readNumbers(json) : TransactionState.NONE;
  }

  private static ManifestDeletes deletes(StoredJson json) {
    return new ManifestDeletes(json.text("file"), json.integer("rows"), json.checksum());
  }

  private static void putChecksum(ObjectNode node, FileChecksum checksum) {
    node.put("length", checksum.length()).put("crc32c", checksum.hex());
  }

  /** The segments and the files of deletes that some manifests name. */
  public static Set<String> namedBy(List<Manifest> manifests) {
    Set<String> named = new HashSet<>();
    for (Manifest manifest : manifests) {
      manifest.tombstones().ifPresent(file -> named.add(file.file()));
      for (ManifestSegment segment : manifest.segments()) {
        named.add(SegmentDescriptor.directory(segment.id()));
        segment.deletes().ifPresent(deletes -> named.add(deletes.file()));
      }
    }
    return named;
  }

  /** Whether it names a file with keys or values that another manifest does not name. */
  public boolean hasValuesBeside(Manifest other) {
    Set<String> shared = namedBy(List.of(other));
    return tombstones().filter(file -> !shared.contains(file.file())).isPresent()
        || segments.stream()
            .anyMatch(each -> !shared.contains(SegmentDescriptor.directory(each.id())));
  }
}
