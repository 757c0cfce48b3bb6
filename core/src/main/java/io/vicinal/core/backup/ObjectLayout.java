package io.vicinal.core.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.ObjectStore;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.manifest.ChecksummedJson;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The keys of the objects of backups; {@code docs/format/backup.md} describes their content. */
final class ObjectLayout {
  static final FormatVersions VERSIONS = FormatVersions.only(1);

  /** Just under 4 MiB, so that an encrypted chunk fits one region of a node's heap. */
  static final int CHUNK_BYTES = 4_000_000;

  static final String MARKER = "store.json";
  static final String OWNER = "owner.json";
  static final String BACKUPS = "backups/";
  static final String CHUNKS = "chunks/";
  static final String UPLOADS = "running-uploads/";
  static final String DOCUMENTS = "documents/";

  private static final Pattern BACKUP = Pattern.compile(BACKUPS + "([^/]+)/([^/]+)\\.json");
  private static final String ID = "[0-9a-f]{16}";
  private static final String CHUNK_NAME = "([0-9a-f]{64}(?:\\.zst)?)-(" + ID + ")";
  private static final Pattern CHUNK = Pattern.compile(CHUNKS + "([^/]+)/" + CHUNK_NAME);
  private static final Pattern UPLOAD = Pattern.compile(UPLOADS + "([^/]+)/" + ID);

  private ObjectLayout() {}

  /**
   * A stored piece of a file.
   *
   * @param content the hash of its bytes, and the suffix of their compression
   * @param upload which wrote it, so that the name of a deleted chunk is never used again
   */
  record Chunk(String collection, String content, String upload, Instant modifiedAt) {
    String name() {
      return chunkName(content, upload);
    }
  }

  static String chunkName(String content, String upload) {
    return content + "-" + upload;
  }

  /** A name for an upload, or for a list of retired chunks. */
  static String newId() {
    return HexFormat.of().toHexDigits(UUID.randomUUID().getLeastSignificantBits());
  }

  static boolean isId(String name) {
    return name.matches(ID);
  }

  static String backup(SnapshotAddress address) {
    return backups(address.collection())
        + StorageDirectory.requireName(address.snapshot())
        + ".json";
  }

  static String backups(String collection) {
    return BACKUPS + StorageDirectory.requireName(collection) + "/";
  }

  static String chunks(String collection) {
    return CHUNKS + collection + "/";
  }

  static String uploads(String collection) {
    return UPLOADS + collection + "/";
  }

  static String retired(String collection) {
    return "retired-chunks/" + collection + "/";
  }

  /** Whether a backup can have that address; no other leads to an object. */
  static boolean isLegal(SnapshotAddress address) {
    return StorageDirectory.isName(address.collection())
        && StorageDirectory.isName(address.snapshot());
  }

  /** The backup whose document an object is, if any. */
  static Optional<SnapshotAddress> address(ObjectStore.Entry entry) {
    return Optional.of(BACKUP.matcher(entry.key()))
        .filter(Matcher::matches)
        .map(key -> new SnapshotAddress(key.group(1), key.group(2)))
        .filter(ObjectLayout::isLegal);
  }

  /** The collection whose upload an object marks, if any. */
  static Optional<String> uploading(ObjectStore.Entry entry) {
    return Optional.of(UPLOAD.matcher(entry.key()))
        .filter(Matcher::matches)
        .map(key -> key.group(1));
  }

  /** The chunks in a listing. Objects that others put there are left out. */
  static List<Chunk> chunksIn(List<ObjectStore.Entry> listing) {
    List<Chunk> chunks = new ArrayList<>();
    for (ObjectStore.Entry entry : listing) {
      Matcher key = CHUNK.matcher(entry.key());
      if (key.matches()) {
        chunks.add(new Chunk(key.group(1), key.group(2), key.group(3), entry.modifiedAt()));
      }
    }
    return chunks;
  }

  /** The field {@code chunks} of a document; none if it is absent. */
  static List<String> chunkNames(StoredJson json) {
    List<String> names = new ArrayList<>();
    for (JsonNode name : json.node().path("chunks")) {
      if (!StorageDirectory.isName(name.asText())) {
        throw json.damaged("the name of a chunk", name.toString());
      }
      names.add(name.asText());
    }
    return names;
  }

  /** A document with nothing but its version. */
  static ObjectNode newDocument() {
    return ChecksummedJson.create().put("formatVersion", VERSIONS.newest());
  }
}
