package io.vicinal.spark.connection;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.SparseField;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.ScanEndpoint;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A collection at a node, as the driver has found it.
 *
 * @param pinned where it is, and which of its schemas was found
 * @param spec what it was when it was looked up; it may have other columns by now
 */
public record CollectionHandle(PinnedCollection pinned, CollectionSpec spec) {
  private static final Logger logger = LoggerFactory.getLogger(CollectionHandle.class);

  /**
   * Looks a collection up.
   *
   * @throws io.vicinal.api.VicinalException if there is none, or the node cannot be asked
   */
  public static CollectionHandle find(ConnectionSettings connection, String name) {
    return of(connection, name, Connections.to(connection).collection(name));
  }

  /** A collection that a node has described under a name. */
  public static CollectionHandle of(
      ConnectionSettings connection, String name, RemoteCollection found) {
    return new CollectionHandle(PinnedCollection.of(connection, name, found), found.spec());
  }

  public ConnectionSettings connection() {
    return pinned.connection();
  }

  /** The name of the collection or of the snapshot. */
  public String name() {
    return pinned.name();
  }

  /** As {@link #find}, but empty if no collection or alias has the name. */
  public static Optional<CollectionHandle> lookUp(ConnectionSettings connection, String name) {
    try {
      return Optional.of(find(connection, name));
    } catch (VicinalException e) {
      if (e.code() == ErrorCode.UNKNOWN_COLLECTION) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** The sparse fields that are not among some columns. */
  public List<String> sparseFieldsBeyond(StructType columns) {
    return schema().sparseFields().stream()
        .map(SparseField::name)
        .filter(name -> Arrays.stream(columns.fieldNames()).noneMatch(name::equalsIgnoreCase))
        .toList();
  }

  /** Warns of a write without some sparse columns: earlier releases did not show these. */
  public void warnOfOmitted(List<String> sparse) {
    if (!sparse.isEmpty()) {
      logger.warn(
          "the rows lack the sparse fields {} of collection '{}': each record that this write"
              + " replaces loses those vectors. To keep them, write these columns too, or UPDATE",
          Printable.of(sparse.toString()),
          name());
    }
  }

  /** Its key and fields. */
  public CollectionSchema schema() {
    return spec.schema();
  }

  /** The collection, over this JVM's connection. */
  public RemoteCollection open() {
    return pinned.open();
  }

  /** Plans a scan that reads the columns of {@link #schema}, or fails. */
  public List<ScanEndpoint> plan(Function<RemoteCollection, List<ScanEndpoint>> scan) {
    return scan.apply(pinned.openToRead()).stream().map(pinned::pin).toList();
  }

  /** Without the ids, so that Spark's cache outlives a replacement by the same columns. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof CollectionHandle handle
        && connection().equals(handle.connection())
        && name().equals(handle.name())
        && spec.equals(handle.spec);
  }

  @Override
  public int hashCode() {
    return Objects.hash(connection(), name(), spec);
  }

  /** How plans name it. */
  @Override
  public String toString() {
    return "Vicinal collection " + name() + " at " + connection().uri();
  }
}
