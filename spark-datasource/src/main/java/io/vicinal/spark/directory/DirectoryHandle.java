package io.vicinal.spark.directory;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.connection.SerialSpec;
import java.util.List;
import java.util.Optional;

/** A directory, as the driver has found it. */
record DirectoryHandle(HadoopDirectory files, DirectoryManifest manifest) {
  /**
   * Reads the manifest of the greatest edition.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_COLLECTION} if there is none, or what is
   *     wrong with it: an older one is never read in its place
   */
  static DirectoryHandle find(HadoopDirectory files) {
    String name =
        editions(files).stream()
            .max(Edition::compareTo)
            .map(Edition::manifest)
            .orElseThrow(
                () ->
                    new VicinalException(
                        ErrorCode.UNKNOWN_COLLECTION,
                        ("no manifest in " + files + "; expected a directory that a job has")
                            + " written to its end with format(\"vicinal\").save(path)"));
    return new DirectoryHandle(
        files, DirectoryManifest.decode(files.read(name), files.location(name)));
  }

  /** Those that have a manifest. */
  static List<Edition> editions(HadoopDirectory files) {
    return files.list(".").stream().map(Edition::ofManifest).flatMap(Optional::stream).toList();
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
