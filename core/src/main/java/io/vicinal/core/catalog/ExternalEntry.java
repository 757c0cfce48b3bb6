package io.vicinal.core.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.core.io.StoredJson;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** Defines a collection whose records are kept elsewhere. It has no shards and no files. */
public sealed interface ExternalEntry permits FederationEntry, AttachmentEntry {
  /** Tells it from others that had or will have its name. */
  UUID uuid();

  /** The name of the collection. */
  String name();

  /** Writes its fields into an object. */
  void write(ObjectNode json);

  /**
   * The inverse of {@link #write}.
   *
   * @throws DamagedFileException if the object is of neither kind
   */
  static ExternalEntry read(StoredJson json) {
    return json.node().has(AttachmentEntry.LOCATION)
        ? AttachmentEntry.read(json)
        : FederationEntry.read(json);
  }

  /** Writes each into the array for its kind, which is added to a document if it is missing. */
  static void writeAll(List<ExternalEntry> entries, ObjectNode document) {
    for (ExternalEntry entry : entries) {
      String key = entry instanceof AttachmentEntry ? "attachments" : "federations";
      entry.write(document.withArrayProperty(key).addObject());
    }
  }

  /** The inverse of {@link #writeAll}, with the federations first. */
  static List<ExternalEntry> readAll(StoredJson document) {
    return Stream.of("federations", "attachments")
        .filter(document.node()::has)
        .flatMap(key -> document.list(key).stream())
        .map(ExternalEntry::read)
        .toList();
  }
}
