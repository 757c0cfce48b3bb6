package io.vicinal.spark.connection;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.client.RemoteCollection;

/**
 * A collection at a node, as the driver has found it.
 *
 * @param connection where it is
 * @param name of the collection or of the snapshot
 * @param spec what it was when it was looked up; it may have more attributes by now
 */
public record CollectionHandle(ConnectionSettings connection, String name, CollectionSpec spec) {
  /**
   * Looks a collection up.
   *
   * @throws io.vicinal.api.VicinalException if there is none, or the node cannot be asked
   */
  public static CollectionHandle find(ConnectionSettings connection, String name) {
    return new CollectionHandle(
        connection, name, Connections.to(connection).collection(name).spec());
  }

  /** Its key and fields. */
  public CollectionSchema schema() {
    return spec.schema();
  }

  /** The collection, over this JVM's connection. */
  public RemoteCollection open() {
    return Connections.to(connection).collection(name);
  }

  /** How plans name it. */
  @Override
  public String toString() {
    return "Vicinal collection " + name + " at " + connection.uri();
  }
}
