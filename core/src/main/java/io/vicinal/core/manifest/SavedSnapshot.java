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
  /** Version 2 is that of snapshots in a later schema than the first. */
  private static final FormatVersions VERSIONS = new FormatVersions(1, 2);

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
    json.put("formatVersion", description.schemaId() > 0 ? VERSIONS.newest() : VERSIONS.oldest());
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
    json.set("manifest", manifest.toJson());
    ChecksummedJson.write(directory, file(description.name()), json);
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
              Math.toIntExact(json.numberOr("schemaId", 0)));
      return new SavedSnapshot(description, manifest);
    } catch (VicinalException e) {
      throw new DamagedFileException(location, 0, "the name of a snapshot", name, e);
    }
  }
}
