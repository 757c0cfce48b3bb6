package io.vicinal.server;

import io.vicinal.api.DenseVector;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.client.RetryPolicy;
import io.vicinal.protocol.SearchOptions;
import io.vicinal.protocol.json.Json;
import io.vicinal.server.flight.FlightOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;

/**
 * The searches of a {@link WarmUp}. They vary as those of clients do, since compiled code is thrown
 * away at the first branch that it has not seen. For one thread.
 */
final class WarmUpSearches implements AutoCloseable {
  /** A node with less is new or for trying things out, and should start at once. */
  static final int LEAST_RECORDS = 50_000;

  private static final int MOST_COLLECTIONS = 3;
  private static final int SAMPLES = 64;
  private static final int BATCH_EVERY = 401;
  private static final int RECONNECT_EVERY = 53;

  /** A call over Flight costs several over REST, since its client is compiled too. */
  private static final int EARLY_FLIGHT_EVERY = 4;

  /** The code that both protocols share is hot after so many rounds. */
  private static final int EARLY_ROUNDS = 6000;

  private final String key;
  private final WarmUpConnection rest;
  private final RemoteDatabase flight;
  private final List<Search> searches = new ArrayList<>();
  private final SplittableRandom random = new SplittableRandom(1);

  /** A search as each protocol sends it, with the queries for a batch. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Search(
      VectorCollection collection, SearchRequest request, byte[] post, List<DenseVector> batch) {}

  WarmUpSearches(int restPort, String flightUri, String key) {
    this.key = key;
    this.rest =
        new WarmUpConnection(new InetSocketAddress(FlightOptions.loopback(0).host(), restPort));
    this.flight =
        RemoteDatabase.connect(
            ConnectionOptions.of(flightUri).withApiKey(key).withRetry(RetryPolicy.NONE));
  }

  /** The largest collections, by their records on this node; none if all together have few. */
  static List<String> choose(Map<String, Long> records) {
    return records.values().stream().mapToLong(Long::longValue).sum() < LEAST_RECORDS
        ? List.of()
        : records.entrySet().stream()
            .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
            .limit(MOST_COLLECTIONS)
            .map(Map.Entry::getKey)
            .toList();
  }

  /** Has the vector fields of a collection searched, near some of their own vectors. */
  void add(String name) {
    VectorCollection collection = flight.collection(name);
    for (VectorField field : collection.schema().vectorFields()) {
      List<DenseVector> queries = new ArrayList<>();
      try (RecordCursor records =
          collection.scan(
              new ScanRequest(
                  Optional.empty(), Projection.of(field.name()), OptionalLong.of(SAMPLES)))) {
        records.forEachRemaining(
            record -> record.vectors().values().forEach(vector -> queries.add(near(vector))));
      }
      for (DenseVector query : queries) {
        SearchRequest request = request(field, query);
        searches.add(new Search(collection, request, post(collection, request, query), queries));
      }
      if (!queries.isEmpty()) {
        // Only one query has the field's effort: the recall monitor would check a sample of more.
        DenseVector query = queries.get(0);
        SearchRequest plain = SearchRequest.nearest(field.name(), query, 10);
        Search search =
            new Search(collection, plain, post(collection, plain, query), List.of(query));
        searches.addAll(Collections.nCopies(SAMPLES / 8, search));
      }
    }
  }

  /** Whether the collections have no vectors. */
  boolean isEmpty() {
    return searches.isEmpty();
  }

  /** Searches once over REST, and mostly over Flight too. */
  void round(long number) throws IOException {
    Search search = searches.get(random.nextInt(searches.size()));
    rest.send(search.post());
    if (number % RECONNECT_EVERY == 0) {
      rest.close();
    }
    if (number % BATCH_EVERY == 0) {
      search.collection().searchEach(search.request(), search.batch());
    }
    if (number >= EARLY_ROUNDS || number % EARLY_FLIGHT_EVERY == 0) {
      search.collection().search(search.request());
    }
  }

  private DenseVector near(DenseVector sample) {
    float[] vector = sample.toArray();
    for (int i = 0; i < vector.length; i++) {
      vector[i] *= (float) random.nextDouble(0.5, 1);
    }
    return DenseVector.of(vector);
  }

  private SearchRequest request(VectorField field, DenseVector query) {
    SearchRequest request =
        SearchRequest.nearest(field.name(), query, 1 + random.nextInt(16))
            .withEf(10 + random.nextInt(20));
    return random.nextInt(8) == 0 ? request.returning(Projection.ATTRIBUTES) : request;
  }

  private byte[] post(VectorCollection collection, SearchRequest request, DenseVector query) {
    Map<String, Object> body = new HashMap<>();
    body.put("vector", query.toArray());
    body.put("k", request.k());
    if (collection.schema().vectorFields().size() > 1 || random.nextBoolean()) {
      body.put("field", request.vectorField());
      body.put("fields", request.projection());
    }
    Optional.ofNullable(SearchOptions.of(request).ef()).ifPresent(ef -> body.put("ef", ef));
    return rest.encode("/v1/collections/" + collection.name() + "/search", key, Json.write(body));
  }

  @Override
  public void close() throws IOException {
    try (flight) {
      rest.close();
    }
  }
}
