package io.vicinal.server.flight.search;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.SearchQuery;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.admission.Remedy;
import io.vicinal.protocol.FlightCommand.NearestRequest;
import io.vicinal.protocol.NearestProgress;
import io.vicinal.protocol.SearchOptions;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.json.RecurringJson;
import io.vicinal.protocol.search.PackedNeighbors;
import io.vicinal.protocol.search.PackedVectors;
import io.vicinal.protocol.search.SearchMessage;
import io.vicinal.protocol.transport.ProtocolVersion;
import io.vicinal.server.flight.call.CallMemory;
import io.vicinal.server.flight.collection.BatchDatabase;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.arrow.memory.BufferAllocator;

/** Serves one search as a unary call, which saves a stream's threads, schemas and messages. */
public final class SearchAction {
  private static final RecurringJson<NearestRequest> COMMANDS =
      new RecurringJson<>(json -> Json.readRequest(json, NearestRequest.class, "search"));

  private SearchAction() {}

  /** The result for a body; both are {@link SearchMessage}s. */
  public static byte[] run(
      BatchDatabase database, byte[] body, ProtocolVersion version, BufferAllocator allocator) {
    CallMemory.current().account().advise(Remedy.SEARCH);
    SearchMessage message = SearchMessage.of(body);
    NearestRequest command = COMMANDS.parse(message.document());
    if (command.filterColumn() != null
        || command.keywords() != null
        || command.search().groupBy() != null
        || command.search().highlight() != null) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "the key 'groupBy', 'highlight', 'keywords' or 'filterColumn' in a single search;"
              + " expected them in DoExchange");
    }
    VectorCollection collection = collection(database, command);
    CollectionSchema schema = collection.schema();
    SearchRequest request =
        command.search().toRequest(schema, query(command.search(), message.data(), schema));
    SearchResult result = collection.search(request);
    return SearchMessage.encode(
        NearestProgress.of(1, List.of(result), command, version),
        PackedNeighbors.encode(result.neighbors(), schema, request.projection(), allocator));
  }

  static VectorCollection collection(BatchDatabase database, NearestRequest command) {
    VectorCollection collection = database.records(command.collection());
    return command.read() == null ? collection : collection.reading(command.read().toOptions());
  }

  static SearchQuery query(SearchOptions options, ByteBuffer data, CollectionSchema schema) {
    Optional<SearchQuery> written = options.query(schema);
    int dimension = written.isPresent() ? 0 : options.vectorField(schema).dimension();
    if (data.remaining() != dimension * Float.BYTES) {
      throw new VicinalException(
          ErrorCode.INVALID_VECTOR,
          "a query of "
              + data.remaining()
              + " bytes; expected "
              + (written.isPresent()
                  ? "none beside the key 'match', 'text', 'recommend' or 'sparse'"
                  : dimension + " components of float32"));
    }
    return written.orElseGet(() -> PackedVectors.next(data, dimension));
  }
}
