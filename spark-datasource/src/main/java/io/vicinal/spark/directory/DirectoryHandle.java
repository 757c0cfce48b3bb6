package io.vicinal.spark.directory;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.core.directory.DirectoryManifest;
import io.vicinal.core.directory.Edition;
import io.vicinal.spark.connection.PositionOptions;
import io.vicinal.spark.connection.SerialSpec;
import io.vicinal.spark.table.definition.ForeignOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;

/** A directory, as the driver has found it. */
record DirectoryHandle(HadoopDirectory files, long version, DirectoryManifest manifest) {
  /**
   * Reads the manifest of the greatest edition.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_COLLECTION} if there is none, or what is
   *     wrong with it: an older one is never read in its place
   */
  static DirectoryHandle find(HadoopDirectory files) {
    Edition edition = files.latest().orElseThrow(() -> Edition.noneIn(files.toString()));
    return DirectoryDamage.advising(() -> of(files, edition));
  }

  /** Reads the manifest of a version that is still kept. */
  static DirectoryHandle find(HadoopDirectory files, String version) {
    List<Edition> editions = files.editions();
    return editions.stream()
        .filter(edition -> Long.toString(edition.number()).equals(version.strip()))
        .max(Edition::compareTo)
        .map(edition -> DirectoryDamage.advising(() -> of(files, edition)))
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
        files, edition.number(), DirectoryManifest.decode(files.read(name), files.location(name)));
  }

  CollectionSchema schema() {
    return manifest.spec().schema();
  }

  /** What tasks need to get at its segments. */
  SegmentSource source() {
    return new SegmentSource(files, SerialSpec.of(manifest.spec()));
  }

  /** The records of this version, given the options of Hadoop that it was found with. */
  Dataset<Row> rows(Map<String, String> options) {
    Map<String, String> ofHadoop = new HashMap<>(options);
    ofHadoop.keySet().removeIf(name -> !ForeignOptions.isOfHadoop(name));
    return SparkSession.active()
        .read()
        .format("vicinal")
        .options(ofHadoop)
        .option(PositionOptions.VERSION_AS_OF, version)
        .load(files.toString());
  }

  /** How plans name it. */
  @Override
  public String toString() {
    return "Vicinal directory " + files;
  }
}
