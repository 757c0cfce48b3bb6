package io.vicinal.spark.directory;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.core.directory.DirectoryManifest;
import io.vicinal.core.directory.Edition;
import io.vicinal.spark.connection.SerialSpec;
import java.util.List;

/** A directory, as the driver has found it. */
record DirectoryHandle(HadoopDirectory files, DirectoryManifest manifest) {
  /**
   * Reads the manifest of the greatest edition.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_COLLECTION} if there is none, or what is
   *     wrong with it: an older one is never read in its place
   */
  static DirectoryHandle find(HadoopDirectory files) {
    Edition edition = files.latest().orElseThrow(() -> Edition.noneIn(files.toString()));
    return of(files, edition);
  }

  /** Reads the manifest of a version that is still kept. */
  static DirectoryHandle find(HadoopDirectory files, String version) {
    List<Edition> editions = files.editions();
    return editions.stream()
        .filter(edition -> Long.toString(edition.number()).equals(version.strip()))
        .max(Edition::compareTo)
        .map(edition -> of(files, edition))
        .orElseThrow(
            () ->
                new VicinalException(
                    ErrorCode.UNKNOWN_SNAPSHOT,
                    "directory %s has no version '%s'; expected one of %s"
                        .formatted(
                            files,
                            Printable.of(version),
                            editions.stream().map(Edition::number).toList())));
  }

  static DirectoryHandle of(HadoopDirectory files, Edition edition) {
    String name = edition.manifest();
    return new DirectoryHandle(
        files, DirectoryManifest.decode(files.read(name), files.location(name)));
  }

  CollectionSchema schema() {
    return manifest.spec().schema();
  }

  /** What tasks need to get at its segments. */
  SegmentSource source() {
    return new SegmentSource(files, SerialSpec.of(manifest.spec()));
  }

  /** How plans name it. */
  @Override
  public String toString() {
    return "Vicinal directory " + files;
  }
}
