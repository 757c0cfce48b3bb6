package io.vicinal.core.manifest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.io.StoredJson;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A snapshot on disk: a manifest under a name, in a file of its own. As long as the file is there,
 * so are the files that the manifest names. Immutable.
 *
 * @param description the snapshot as users know it
 * @param manifest the files as of that moment
 */
public record SavedSnapshot(Snapshot description, Manifest manifest) {
  private static final FormatVersions VERSIONS = new FormatVersions(1, 3);

  /** The version of snapshots in a later schema than the first. */
  private static final int WITH_SCHEMA_ID = 2;

  /** The version of snapshots that keep the properties of their collection. */
  private static final int WITH_PROPERTIES = 3;

  private static final Pattern FILE = Pattern.compile("snapshot-(.+)\\.json");

  /** The name of the file of a snapshot. */
  public static String file(String snapshot) {
    return "snapshot-" + snapshot + ".json";
  }

  /** The name of the snapshot that a file holds, if it holds one. */
  static Optional<String> nameIn(String file) {
    Matcher matcher = FILE.matcher(file);
    return matcher.matches() ? Optional.of(matcher.group(1)) : Optional.empty();
  }

  /** Whether a file of that name holds a snapshot. */
  public static boolean isName(String file) {
    return nameIn(file).isPresent();
  }

  /** Writes the file, durably, after everything that the manifest names. */
  void write(StorageDirectory directory) {
    ObjectNode json = ChecksummedJson.create();
    json.put("formatVersion", formatVersion());
    json.put("name", description.name());
    json.put("createdAt", description.createdAt().toEpochMilli());
    description.expiresAt().ifPresent(moment -> json.put("expiresAt", moment.toEpochMilli()));
    json.put("records", description.records());
    if (description.sequenceNumber() != manifest.position().sequenceNumber()) {
      json.put("sequenceNumber", description.sequenceNumber());
    }
    if (description.schemaId() > 0) {
      json.put("schemaId", description.schemaId());
    }
    SnapshotProperties.write(description, json);
    json.set("manifest", manifest.toJson());
    ChecksummedJson.write(directory, file(description.name()), json);
  }

  private int formatVersion() {
    if (description.properties().isPresent()) {
      return WITH_PROPERTIES;
    }
    return description.schemaId() > 0 ? WITH_SCHEMA_ID : VERSIONS.oldest();
  }

  /**
   * Reads a file.
   *
   * @throws DamagedFileException when it is not what was written
   */
  public static SavedSnapshot read(StorageDirectory directory, String file) {
    String location = directory.location() + "/" + file;
    StoredJson json = StoredJson.of(ChecksummedJson.read(directory, file), location);
    json.requireVersion(VERSIONS);
    String name = json.text("name");
    if (!file(name).equals(file)) {
      throw new DamagedFileException(location, 0, "the snapshot of " + file, "'" + name + "'");
    }
    Manifest manifest = Manifest.ofJson(json.object("manifest"));
    long expiresAt = json.numberOr("expiresAt", Long.MAX_VALUE);
    try {
      Snapshot description =
          new Snapshot(
              name,
              Instant.ofEpochMilli(json.number("createdAt")),
              expiresAt == Long.MAX_VALUE
                  ? Optional.empty()
                  : Optional.of(Instant.ofEpochMilli(expiresAt)),
              json.number("records"),
              json.numberOr("sequenceNumber", manifest.position().sequenceNumber()),
              Math.toIntExact(json.numberOr("schemaId", 0)),
              SnapshotProperties.read(json));
      return new SavedSnapshot(description, manifest);
    } catch (VicinalException e) {
      throw new DamagedFileException(location, 0, "the name of a snapshot", name, e);
    }
  }
}
