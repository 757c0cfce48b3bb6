package io.vicinal.core.directory;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.shared.JobFolder;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Writes and reads the field {@code segments} of docs/format/directory.md. */
final class ShippedSegmentJson {
  private static final String BY_RANGE = "searchedByRange";

  /** A path in the directory itself, which cannot lead out of it. */
  private static final Predicate<String> OWN_PATH =
      Pattern.compile("[\\w-]+/[\\w-]+").asMatchPredicate();

  private ShippedSegmentJson() {}

  static void write(List<ShippedSegment> segments, ObjectNode json) {
    ArrayNode list = json.putArray("segments");
    for (ShippedSegment segment : segments) {
      ObjectNode entry =
          list.addObject()
              .put("folder", segment.folder())
              .put("rows", segment.rows())
              .put("bytes", segment.bytes());
      put(entry.putObject("descriptor"), segment.descriptor());
      if (segment.searchedByRange()) {
        entry.put(BY_RANGE, true);
      }
      DeletionVector deletes = segment.deletes();
      if (deletes != null) {
        put(
            entry.putObject("deletes").put("file", deletes.file()).put("rows", deletes.rows()),
            deletes.checksum());
      }
    }
  }

  private static void put(ObjectNode json, FileChecksum checksum) {
    json.put("length", checksum.length()).put("crc32c", checksum.hex());
  }

  /** Reads segments that lie in the directory itself. */
  static List<ShippedSegment> read(StoredJson json) {
    return read(json, OWN_PATH);
  }

  private static List<ShippedSegment> read(StoredJson json, Predicate<String> isFolder) {
    return json.list("segments").stream().map(each -> segment(each, isFolder)).toList();
  }

  /** Reads segments that lie in the folders of a store of shared segments. */
  static List<ShippedSegment> readShared(StoredJson json) {
    return read(json, path -> JobFolder.ofPath(path).isPresent());
  }

  private static ShippedSegment segment(StoredJson json, Predicate<String> isFolder) {
    ShippedSegment files =
        ShippedSegment.of(
            path(json, "folder", isFolder),
            json.number("rows"),
            json.number("bytes"),
            json.object("descriptor").checksum());
    ShippedSegment whole =
        json.node().has(BY_RANGE) && json.flag(BY_RANGE) ? files.asSearchedByRange() : files;
    return json.findObject("deletes")
        .map(ShippedSegmentJson::deletionVector)
        .map(whole::with)
        .orElse(whole);
  }

  private static DeletionVector deletionVector(StoredJson json) {
    FileChecksum checksum = json.checksum();
    return new DeletionVector(
        path(json, "file", OWN_PATH), json.number("rows"), checksum.length(), checksum.crc32c());
  }

  private static String path(StoredJson json, String field, Predicate<String> isLegal) {
    String path = json.text(field);
    if (!isLegal.test(path)) {
      throw json.damaged("a " + field + " in the folder of a job", path);
    }
    return path;
  }
}
