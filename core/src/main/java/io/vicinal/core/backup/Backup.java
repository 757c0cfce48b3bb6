package io.vicinal.core.backup;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.Snapshot;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.catalog.SchemaJson;
import io.vicinal.core.catalog.SpecJson;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.manifest.ChecksummedJson;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A copy of a snapshot that needs nothing but itself. Immutable.
 *
 * @param spec what the collection was created from
 * @param snapshot the snapshot, whose properties are in the spec; the copy stays when it expires
 * @param files all of them
 * @param addedBytes of the files that no other backup had
 * @param schemas in which the files name their columns; for Vicinal's own use
 */
public record Backup(
    CollectionSpec spec,
    Snapshot snapshot,
    List<BackupFile> files,
    long addedBytes,
    SchemaHistory schemas) {
  /** The document of a backup, written last: without it there is none. */
  static final String FILE = "backup.json";

  private static final FormatVersions VERSIONS = FormatVersions.only(1);

  /** Copies the list. */
  public Backup {
    files = List.copyOf(files);
  }

  /** A backup of a collection that has the columns it was created with. */
  public Backup(CollectionSpec spec, Snapshot snapshot, List<BackupFile> files, long addedBytes) {
    this(spec, snapshot, files, addedBytes, SchemaHistory.of(spec.schema()));
  }

  /** Its name, which is the snapshot's. */
  public SnapshotAddress address() {
    return new SnapshotAddress(spec.name(), snapshot.name());
  }

  /** The length of its files, before they were compressed. */
  public long bytes() {
    return files.stream().mapToLong(BackupFile::length).sum();
  }

  /** Makes the names of its files durable, in a directory that has them all. */
  void syncDirectories(StorageDirectory top) {
    files.stream()
        .map(BackupFile::directories)
        .distinct()
        .forEach(directories -> BackupFile.home(top, directories).sync());
  }

  void write(StorageDirectory home) {
    ChecksummedJson.write(home, FILE, toJson());
  }

  ObjectNode toJson() {
    ObjectNode json = ChecksummedJson.create();
    json.put("formatVersion", VERSIONS.newest());
    json.put("snapshot", snapshot.name());
    json.put("createdAt", snapshot.createdAt().toEpochMilli());
    json.put("records", snapshot.records());
    json.put("sequenceNumber", snapshot.sequenceNumber());
    json.put("addedBytes", addedBytes);
    if (snapshot.schemaId() > 0) {
      json.put("schemaId", snapshot.schemaId());
    }
    SchemaJson.writeCollection(spec, schemas, json.putObject("collection"));
    ArrayNode list = json.putArray("files");
    files.forEach(file -> file.write(list.addObject()));
    return json;
  }

  static Backup read(StorageDirectory home) {
    String location = home.location() + "/" + FILE;
    return ofJson(StoredJson.of(ChecksummedJson.read(home, FILE), location), location);
  }

  static Backup ofJson(StoredJson json, String location) {
    json.requireVersion(VERSIONS);
    StoredJson collection = json.object("collection");
    if (collection.node().has("formatVersion")) {
      // The first backups have none, and nothing that would need it.
      collection.requireVersion(SpecJson.VERSIONS);
    }
    try {
      CollectionSpec spec = SpecJson.read(collection.node());
      return new Backup(
          spec,
          new Snapshot(
              json.text("snapshot"),
              Instant.ofEpochMilli(json.number("createdAt")),
              Optional.empty(),
              json.number("records"),
              json.number("sequenceNumber"),
              Math.toIntExact(json.numberOr("schemaId", 0))),
          json.list("files").stream().map(BackupFile::read).toList(),
          json.number("addedBytes"),
          SchemaJson.read(collection.node(), spec.schema()));
    } catch (DamagedFileException e) {
      throw e;
    } catch (IllegalArgumentException | VicinalException e) {
      throw new DamagedFileException(location, 0, "what a collection is made of", "" + e, e);
    }
  }

  /** Refuses a document that was moved to the place of another. */
  Backup requireAt(SnapshotAddress expected, String location) {
    if (!address().equals(expected)) {
      throw new DamagedFileException(location, 0, "backup " + expected, "" + address());
    }
    return this;
  }
}
