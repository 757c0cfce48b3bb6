package io.vicinal.spark.directory;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.core.directory.DirectoryManifest;
import io.vicinal.core.directory.VersionId;
import io.vicinal.spark.connection.PositionOptions;
import io.vicinal.spark.connection.SerialSpec;
import io.vicinal.spark.hadoop.HadoopDirectory;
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
   * Reads the manifest of the latest version.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_COLLECTION} if there is none, or what is
   *     wrong with it: an older one is never read in its place
   */
  static DirectoryHandle find(HadoopDirectory files) {
    VersionId versionId = files.latest().orElseThrow(() -> VersionId.noneIn(files.toString()));
    return DirectoryDamage.advising(() -> of(files, versionId));
  }

  /** Reads the manifest of a version that is still kept. */
  static DirectoryHandle find(HadoopDirectory files, String version) {
    List<VersionId> versionIds = files.versionIds();
    return versionIds.stream()
        .filter(versionId -> Long.toString(versionId.number()).equals(version.strip()))
        .max(VersionId::compareTo)
        .map(versionId -> DirectoryDamage.advising(() -> of(files, versionId)))
        .orElseThrow(() ->
            new VicinalException(
                ErrorCode.UNKNOWN_SNAPSHOT,
                "directory %s has no version '%s'; expected one of %s"
                    .formatted(
                        files,
                        Printable.of(version),
                        versionIds.stream().map(VersionId::number).toList())));
  }

  static DirectoryHandle of(HadoopDirectory files, VersionId versionId) {
    String name = versionId.manifest();
    return new DirectoryHandle(
        files,
        versionId.number(),
        DirectoryManifest.decode(files.read(name), files.location(name)));
  }

  CollectionSchema schema() {
    return manifest.spec().schema();
  }

  /** What tasks need to get at its segments. */
  SegmentSource source() {
    return new SegmentSource(files, SerialSpec.of(manifest.spec(), manifest.schemas()));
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
