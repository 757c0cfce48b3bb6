package io.vicinal.spark.directory;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.SharingRules;
import io.vicinal.client.RemoteCollection;
import io.vicinal.core.directory.VersionFolder;
import io.vicinal.protocol.collection.VersionLease;
import io.vicinal.spark.connection.CollectionHandle;
import io.vicinal.spark.connection.TableOption;
import io.vicinal.spark.hadoop.HadoopDirectory;
import io.vicinal.spark.read.VersionReader;
import io.vicinal.spark.read.VicinalScan;
import java.util.Objects;
import java.util.Optional;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leases one version of a shared collection for a query, and reads it as an index directory. It
 * stays on the driver. Thread safe.
 */
public final class LeasedVersion implements VersionReader {
  private static final Logger logger = LoggerFactory.getLogger(LeasedVersion.class);

  private final CollectionHandle collection;
  private final String location;
  private final int keepHours;
  private final CaseInsensitiveStringMap options;

  private boolean isAsked;
  private Optional<DirectoryHandle> version = Optional.empty();

  private LeasedVersion(
      CollectionHandle collection, String location, CaseInsensitiveStringMap options) {
    this.collection = collection;
    this.location = location;
    this.keepHours =
        TableOption.SHARED_KEEP.findPositive(options, VersionLease.MOST_HOURS).orElseThrow();
    this.options = options;
  }

  /** Present if the options name the store, and the read is of a shared collection's present. */
  public static Optional<VersionReader> of(
      CollectionHandle collection, CaseInsensitiveStringMap options) {
    return TableOption.SHARED_LOCATION
        .find(options)
        .filter(location -> !location.isBlank())
        .filter(any -> SharingRules.isShared(collection.schema()))
        .filter(any -> SnapshotAddress.parse(collection.name()).isEmpty())
        .map(location -> new LeasedVersion(collection, location, options));
  }

  @Override
  public synchronized Optional<Scan> scan(VicinalScan records) {
    if (!isAsked) {
      version = lease();
      isAsked = true;
    }
    return version.map(
        some -> new DirectoryScan(some, records.columns(), records.filter(), options));
  }

  private Optional<DirectoryHandle> lease() {
    RemoteCollection remote = collection.pinned().openToRead();
    if (remote.attachment().isPresent() || !remote.members().isEmpty()) {
      return throughNodes("it has no versions of its own");
    }
    if (!SharingRules.isShared(remote.schema())) {
      return throughNodes("it is no longer shared");
    }
    String manifest;
    try {
      manifest = remote.leaseVersion(keepHours).manifest();
    } catch (VicinalException e) {
      return throughNodes("they cannot publish a version now: " + e.getMessage());
    }
    if (manifest == null) {
      return throughNodes("its store is encrypted");
    }
    DirectoryHandle found = open(VersionFolder.ofKey(manifest).orElseThrow());
    CollectionSchema planned = collection.schema();
    return found.schema().key().equals(planned.key())
            && found.schema().columns().equals(planned.columns())
            && collection.pinned().openToRead().schemaId() == remote.schemaId()
        ? Optional.of(found)
        : throughNodes("its columns have changed since the query was planned");
  }

  private Optional<DirectoryHandle> throughNodes(String reason) {
    logger.warn("Collection '{}' is read through its nodes, because {}", collection.name(), reason);
    return Optional.empty();
  }

  private DirectoryHandle open(VersionFolder folder) {
    String directory =
        location.replaceFirst("/+$", "") + "/" + VersionFolder.directory(folder.collection());
    try {
      return DirectoryHandle.of(
          HadoopDirectory.at(directory, options.asCaseSensitiveMap()), folder.id());
    } catch (VicinalException e) {
      throw new VicinalException(
          e.code(),
          ("Cannot read collection '%s' from its store: %s. The option '%s' must name the nodes'"
                  + " shared.location as Hadoop spells it, as in s3a://bucket/prefix")
              .formatted(collection.name(), e.getMessage(), TableOption.SHARED_LOCATION.key()),
          e);
    }
  }

  /** Spark's plans compare their scans, whose options and collections say all that matters. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof LeasedVersion leased
        && collection.equals(leased.collection)
        && location.equals(leased.location);
  }

  @Override
  public int hashCode() {
    return Objects.hash(collection, location);
  }
}
