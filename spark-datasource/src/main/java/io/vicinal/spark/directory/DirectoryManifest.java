package io.vicinal.spark.directory;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.CollectionSpec;
import io.vicinal.core.catalog.SpecJson;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.manifest.ChecksummedJson;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.regex.Pattern;

/** What a directory holds: the document of docs/format/directory.md. */
record DirectoryManifest(CollectionSpec spec, List<ShippedSegment> segments) {
  private static final FormatVersions VERSIONS = FormatVersions.only(1);

  /** Nothing that leads out of the directory. */
  private static final Pattern FOLDER = Pattern.compile("[\\w-]+/[\\w-]+");

  DirectoryManifest {
    segments = List.copyOf(segments);
  }

  long rows() {
    return segments.stream().mapToLong(ShippedSegment::rows).sum();
  }

  ByteBuffer encode() {
    ObjectNode json = ChecksummedJson.create();
    json.put("formatVersion", VERSIONS.newest());
    SpecJson.write(spec, json.putObject("collection").put("formatVersion", SpecJson.version(spec)));
    ArrayNode list = json.putArray("segments");
    for (ShippedSegment segment : segments) {
      list.addObject()
          .put("folder", segment.folder())
          .put("rows", segment.rows())
          .put("bytes", segment.bytes())
          .putObject("descriptor")
          .put("length", segment.descriptor().length())
          .put("crc32c", segment.descriptor().hex());
    }
    return ChecksummedJson.encode(json);
  }

  /**
   * The inverse of {@link #encode}.
   *
   * @param location of the file, for messages
   * @throws io.vicinal.api.VicinalException if it is damaged, or of a later release
   */
  static DirectoryManifest decode(ByteBuffer bytes, String location) {
    StoredJson json = StoredJson.of(ChecksummedJson.decode(bytes, location), location);
    json.requireVersion(VERSIONS);
    StoredJson collection = json.object("collection");
    collection.requireVersion(SpecJson.VERSIONS);
    return new DirectoryManifest(
        SpecJson.read(collection.node()),
        json.list("segments").stream().map(DirectoryManifest::segment).toList());
  }

  private static ShippedSegment segment(StoredJson json) {
    String folder = json.text("folder");
    if (!FOLDER.matcher(folder).matches()) {
      throw json.damaged("a folder in that of a job", folder);
    }
    return ShippedSegment.of(
        folder, json.number("rows"), json.number("bytes"), json.object("descriptor").checksum());
  }
}
