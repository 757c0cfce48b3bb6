package io.vicinal.spark.connection;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Metric;
import io.vicinal.api.Printable;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.address.PresentAddress;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.ScanEndpoint;
import io.vicinal.protocol.DoGetRequest;
import io.vicinal.protocol.collection.SchemaKey;
import io.vicinal.protocol.json.Json;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Names a collection and the schema that a query was planned in, in a form that travels to
 * executors. Once another collection has the name, columns go by their names.
 *
 * @param name of the collection or of the snapshot
 * @param uuid to which the schema id belongs; null for a federation, and from a node before 0.3.0
 * @param metrics of its vector fields, by their names
 */
public record PinnedCollection(
    ConnectionSettings connection,
    String name,
    @Nullable UUID uuid,
    int schemaId,
    Map<String, Metric> metrics)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  /** Copies the map. */
  public PinnedCollection {
    metrics = Map.copyOf(metrics);
  }

  /** A collection as a node has described it under a name. */
  static PinnedCollection of(ConnectionSettings connection, String name, RemoteCollection found) {
    return new PinnedCollection(
        connection,
        name,
        found.knownUuid().orElse(null),
        found.schemaId(),
        found.schema().vectorFields().stream()
            .collect(Collectors.toMap(VectorField::name, VectorField::metric)));
  }

  /** The same through another node. */
  public PinnedCollection at(ConnectionSettings node) {
    return new PinnedCollection(node, name, uuid, schemaId, metrics);
  }

  /** The collection in its present schema, over this JVM's connection. */
  public RemoteCollection open() {
    return Connections.to(connection).collection(name);
  }

  /** The collection in the pinned schema, whose writes go on through any change of columns. */
  public RemoteCollection openToWrite() {
    RemoteCollection present = open();
    return hasOtherSchema(present) ? present.atSchema(schemaId) : present;
  }

  /**
   * The collection for reads by name.
   *
   * @throws VicinalException {@link ErrorCode#CONDITION_FAILED} if a pinned column has changed
   */
  public RemoteCollection openToRead() {
    RemoteCollection present = open();
    requireColumns(present);
    return present;
  }

  /**
   * Checks that the searches of a field so far have had the pinned columns and its pinned metric.
   *
   * @throws VicinalException {@link ErrorCode#CONDITION_FAILED} if one of these has changed
   */
  public void requireSearched(String field) {
    if (isSnapshot()) {
      return;
    }
    // A text field has no metric.
    Metric planned = metrics.get(field);
    Metric present =
        openToRead().schema().findVectorField(field).map(VectorField::metric).orElse(planned);
    if (present != planned) {
      throw new VicinalException(
          ErrorCode.CONDITION_FAILED,
          ("Cannot search collection '%s': column '%s' had the metric %s when the query was"
                  + " planned, and now has %s. %s")
              .formatted(name, Printable.of(field), planned, present, KeptColumns.REMEDY));
    }
  }

  private void requireColumns(RemoteCollection present) {
    Optional<String> changed = changedColumn(present);
    if (changed.isPresent()) {
      throw KeptColumns.changed(name, changed.get());
    }
  }

  /** Looks at each schema since, as a name may have been dropped and added again. */
  Optional<String> changedColumn(RemoteCollection present) {
    if (isReadByName() || !hasOtherSchema(present)) {
      return Optional.empty();
    }
    RemoteCollection pinned = present.atSchema(schemaId);
    return IntStream.rangeClosed(schemaId + 1, present.schemaId())
        .mapToObj(id -> id == present.schemaId() ? present : present.atSchema(id))
        .flatMap(later -> KeptColumns.firstChanged(pinned.schema(), later.schema()).stream())
        .findFirst()
        .or(() -> pinned.nameReusedIn(present));
  }

  /** An endpoint that is read in the pinned schema, whatever changes before its task runs. */
  public ScanEndpoint pin(ScanEndpoint endpoint) {
    if (uuid == null || isReadByName()) {
      return endpoint;
    }
    DoGetRequest ticket = DoGetRequest.parse(endpoint.ticket().getBytes(StandardCharsets.UTF_8));
    return new ScanEndpoint(
        endpoint.uri(), Json.writeString(ticket.in(new SchemaKey(uuid, schemaId))));
  }

  /** Without ids there is no other way, and a snapshot keeps its names. */
  private boolean isReadByName() {
    return uuid == null || isSnapshot();
  }

  private boolean isSnapshot() {
    return SnapshotAddress.parse(name).isPresent() && !PresentAddress.isOne(name);
  }

  private boolean hasOtherSchema(RemoteCollection present) {
    return present.schemaId() != schemaId
        && present.knownUuid().filter(known -> known.equals(uuid)).isPresent();
  }
}
