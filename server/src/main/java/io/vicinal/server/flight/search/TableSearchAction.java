package io.vicinal.server.flight.search;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.SearchQuery;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.admission.Remedy;
import io.vicinal.protocol.FlightCommand;
import io.vicinal.protocol.FlightCommand.NearestRequest;
import io.vicinal.protocol.NearestProgress;
import io.vicinal.protocol.SearchOptions;
import io.vicinal.protocol.json.RecurringJson;
import io.vicinal.protocol.search.PackedVectors;
import io.vicinal.protocol.search.SearchMessage;
import io.vicinal.protocol.transport.ProtocolVersion;
import io.vicinal.server.flight.call.CallMemory;
import io.vicinal.server.flight.collection.BatchDatabase;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.arrow.memory.BufferAllocator;

/**
 * Serves one search as a unary call, with the columns that a {@link NearestStream} would send. It
 * is for clients whose results are Arrow tables.
 *
 * @param readsStorage whether the caller wants the stored columns, not those of the table
 * @param version of the caller's protocol
 * @param awaitTurn returns when the key's rate limit lets the query pass
 */
public record TableSearchAction(
    BatchDatabase database,
    boolean readsStorage,
    ProtocolVersion version,
    Runnable awaitTurn,
    BufferAllocator allocator) {
  private static final RecurringJson<FlightCommand> COMMANDS =
      new RecurringJson<>(FlightCommand::parse);

  /** The result for a body; both are {@link SearchMessage}s. */
  public byte[] run(byte[] body) {
    CallMemory.current().account().advise(Remedy.SEARCH);
    SearchMessage message = SearchMessage.of(body);
    NearestRequest command = COMMANDS.parse(message.document()).nearest();
    if (command == null || command.filterColumn() != null || command.keywords() != null) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "a single search with a scan, 'keywords' or 'filterColumn'; expected the key 'nearest'"
              + " without them, or DoExchange");
    }
    VectorCollection collection = SearchAction.collection(database, command);
    CollectionSchema schema = collection.schema();
    SearchOptions options = command.search();
    SearchRequest request = options.toRequest(schema, query(options, message.data(), schema));
    NeighborTable table = NeighborTable.of(schema, options, readsStorage, allocator);
    awaitTurn.run();
    SearchResult result = collection.search(request);
    return SearchMessage.encode(
        NearestProgress.of(1, List.of(result), command, version), table.encode(result));
  }

  /** Refuses a vector in the words of a stream. */
  private static SearchQuery query(
      SearchOptions options, ByteBuffer data, CollectionSchema schema) {
    Optional<SearchQuery> written = options.query(schema);
    if (written.isPresent() || data.remaining() % Float.BYTES != 0) {
      return SearchAction.query(options, data, schema);
    }
    VectorField field = options.vectorField(schema);
    int dimension = data.remaining() / Float.BYTES;
    if (dimension != field.dimension()) {
      throw new VicinalException(
          ErrorCode.INVALID_VECTOR,
          "query 0, column '%s': dimension %s; expected %s"
              .formatted(field.name(), dimension, field.dimension()));
    }
    DenseVector vector = PackedVectors.next(data, dimension);
    field.check(vector, "query 0");
    return vector;
  }
}
