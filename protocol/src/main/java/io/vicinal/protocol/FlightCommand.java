package io.vicinal.protocol;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.json.Required;
import io.vicinal.protocol.search.ReadOptionsJson;
import org.jspecify.annotations.Nullable;

/**
 * The command of a Flight descriptor: {@code {"scan": …}} for GetFlightInfo and GetSchema, {@code
 * {"nearest": …}} for DoExchange. Exactly one key is there. A descriptor with the path [collection]
 * stands for the scan of all of it, and names the target of DoPut.
 *
 * @param scan a scan to plan
 * @param nearest a stream of searches
 */
public record FlightCommand(@Nullable FlightScanRequest scan, @Nullable NearestRequest nearest) {
  /** Refuses none and both. */
  public FlightCommand {
    if ((scan == null) == (nearest == null)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, "expected exactly one of the keys 'scan' and 'nearest'");
    }
  }

  /** A scan to plan. */
  public static FlightCommand of(FlightScanRequest scan) {
    return new FlightCommand(scan, null);
  }

  /** A stream of searches. */
  public static FlightCommand of(NearestRequest nearest) {
    return new FlightCommand(null, nearest);
  }

  /** The command in a descriptor. */
  public static FlightCommand parse(byte[] json) {
    return Json.readRequest(json, FlightCommand.class, "command");
  }

  /**
   * A stream of searches; of one search, without query vectors, where its options have examples.
   *
   * @param collection the collection searched
   * @param search what is wanted of each query
   * @param read how the shards are read; by the defaults if absent
   * @param filterColumn the column with a filter for each query; they have none if absent
   * @param keywords how the queries' texts are matched; they have none if absent
   */
  public record NearestRequest(
      String collection,
      SearchOptions search,
      @Nullable ReadOptionsJson read,
      @Nullable String filterColumn,
      @Nullable KeywordOptions keywords) {
    /** Refuses a request that lacks one of the two. */
    public NearestRequest {
      collection = Required.present(collection, "collection");
      search = Required.present(search, "search");
    }

    /** Searches whose queries have no filters of their own. */
    public static NearestRequest of(
        String collection, SearchOptions search, @Nullable ReadOptionsJson read) {
      return new NearestRequest(collection, search, read, null, null);
    }
  }
}
