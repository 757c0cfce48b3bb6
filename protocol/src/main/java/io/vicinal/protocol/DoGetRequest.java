package io.vicinal.protocol;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.collection.SchemaKey;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.json.Required;
import io.vicinal.protocol.records.RecordCodec;
import io.vicinal.protocol.search.HybridBatches;
import io.vicinal.protocol.search.HybridCall;
import io.vicinal.protocol.snapshot.ChangeScanRequest;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What DoGet returns: {@code {"scan": …}}, {@code {"page": …}}, {@code {"records": …}}, {@code
 * {"fused": …}} or {@code {"changes": …}}. Exactly one of these is there. Clients may write tickets
 * themselves; they need not come from GetFlightInfo.
 *
 * @param scan records that pass a filter
 * @param records records by id
 * @param fused the neighbours of a fused search, as {@link HybridBatches}
 * @param changes the difference of two snapshots, as {@link io.vicinal.arrow.ChangeColumns}
 * @param page records in order, from a cursor on
 * @param schema the text of a {@link SchemaKey} to read in; the present schema if absent
 */
public record DoGetRequest(
    @Nullable FlightScanRequest scan,
    @Nullable RecordsRequest records,
    @Nullable HybridCall fused,
    @Nullable ChangeScanRequest changes,
    @Nullable FlightPageRequest page,
    @Nullable String schema) {
  /** Refuses none and several. */
  public DoGetRequest {
    if (Stream.of(scan, records, fused, changes, page).filter(Objects::nonNull).count() != 1) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "expected exactly one of the keys 'scan', 'records', 'fused', 'changes' and 'page'");
    }
  }

  /** A ticket for a scan. */
  public static DoGetRequest of(FlightScanRequest scan) {
    return new DoGetRequest(scan, null, null, null, null, null);
  }

  /** A ticket for records by id. */
  public static DoGetRequest of(RecordsRequest records) {
    return new DoGetRequest(null, records, null, null, null, null);
  }

  /** A ticket for a fused search. */
  public static DoGetRequest of(HybridCall fused) {
    return new DoGetRequest(null, null, fused, null, null, null);
  }

  /** A ticket for changes. */
  public static DoGetRequest of(ChangeScanRequest changes) {
    return new DoGetRequest(null, null, null, changes, null, null);
  }

  /** A ticket for a page. */
  public static DoGetRequest of(FlightPageRequest page) {
    return new DoGetRequest(null, null, null, null, page, null);
  }

  /** This ticket for a schema of the collection or the snapshot. */
  public DoGetRequest in(SchemaKey key) {
    return new DoGetRequest(scan, records, fused, changes, page, key.toString());
  }

  /** The collection that is read. */
  public String collection() {
    if (page != null) {
      return page.collection();
    }
    if (scan != null) {
      return scan.collection();
    }
    if (records != null) {
      return records.collection();
    }
    return fused != null ? fused.collection() : Objects.requireNonNull(changes).collection();
  }

  /** The document in a ticket. */
  public static DoGetRequest parse(byte[] json) {
    return Json.readRequest(json, DoGetRequest.class, "ticket");
  }

  /**
   * Records by id, in the order of the ids.
   *
   * @param collection the collection read
   * @param ids absent ones are left out
   * @param fields what is returned beside the id; everything if absent
   */
  public record RecordsRequest(String collection, List<JsonNode> ids, @Nullable Projection fields) {
    /** Refuses a request without collection or ids, and ids that are null. */
    public RecordsRequest {
      collection = Required.present(collection, "collection");
      ids = Required.nodes(ids, "ids");
    }

    /** The JSON form for these ids. */
    public static RecordsRequest of(String collection, List<RecordId> ids, Projection fields) {
      return new RecordsRequest(
          collection, ids.stream().map(RecordCodec::encodeId).toList(), fields);
    }

    /** What is returned beside the id. */
    public Projection projection() {
      return fields == null ? Projection.ALL : fields;
    }
  }
}
