package io.vicinal.server.rest;

import static io.vicinal.server.rest.CollectionRoutes.COLLECTION;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.FusedResult;
import io.vicinal.api.Grouping;
import io.vicinal.api.SearchQuery;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.cluster.admission.Remedy;
import io.vicinal.protocol.EmbedRequest;
import io.vicinal.protocol.RestSearchRequest;
import io.vicinal.protocol.SearchOptions;
import io.vicinal.protocol.json.LazyList;
import io.vicinal.protocol.records.RecordCodec;
import io.vicinal.protocol.search.HybridAnswer;
import io.vicinal.protocol.search.HybridSearchRequest;
import io.vicinal.protocol.search.SearchAnswer;
import io.vicinal.protocol.search.SearchAnswer.QueryAnswer;
import io.vicinal.server.access.Caller;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Searches for one query or many, and hybrid searches. */
final class SearchRoutes {
  private final Function<Caller, VectorDatabase> database;

  SearchRoutes(Function<Caller, VectorDatabase> database) {
    this.database = database;
  }

  List<Route> routes() {
    return List.of(
        Route.post(COLLECTION + "/search", this::search),
        Route.post(COLLECTION + "/search/fused", this::searchFused),
        Route.post(COLLECTION + "/embed", this::embed));
  }

  private void search(Exchange exchange) {
    exchange.advise(Remedy.SEARCH);
    UnaryOperator<VectorCollection> reading = Consistency.ofSearch(exchange);
    RestSearchRequest document = exchange.body(RestSearchRequest.class);
    VectorCollection collection =
        reading.apply(exchange.collectionIn(database.apply(exchange.caller())));
    CollectionSchema schema = collection.schema();
    SearchOptions options = document.options();
    List<? extends SearchQuery> queries = document.queries(schema);
    Optional<Grouping> grouping = options.selection().grouping();
    for (int i = 0; i < queries.size(); i++) {
      if (queries.get(i) instanceof DenseVector vector) {
        checkVector(vector, i, options, schema);
      }
    }
    if (queries.isEmpty()) {
      exchange.stream(new SearchAnswer(Collections.emptyIterator()));
      return;
    }
    RecordCodec codec = new RecordCodec(schema);
    SearchRequest request = options.toRequest(schema, queries.get(0));
    Iterator<SearchResult> results = new BatchedResults(collection, request, queries, exchange);
    exchange.stream(
        new SearchAnswer(
            new LazyList<>(results, result -> QueryAnswer.of(result, grouping, codec))));
  }

  /** Names the query; a vector that a sparse field was sent is refused by the search. */
  private static void checkVector(
      DenseVector vector, int query, SearchOptions options, CollectionSchema schema) {
    if (options.field() == null || schema.findSparseField(options.field()).isEmpty()) {
      options.vectorField(schema).check(vector, "query " + query);
    }
  }

  private void searchFused(Exchange exchange) {
    exchange.advise(Remedy.SEARCH);
    UnaryOperator<VectorCollection> reading = Consistency.ofSearch(exchange);
    HybridSearchRequest document = exchange.body(HybridSearchRequest.class);
    VectorCollection collection =
        reading.apply(exchange.collectionIn(database.apply(exchange.caller())));
    CollectionSchema schema = collection.schema();
    FusedRequest request = document.toRequest(schema);
    FusedResult result = collection.searchFused(request);
    exchange.stream(HybridAnswer.of(result, request.grouping(), new RecordCodec(schema)));
  }

  private void embed(Exchange exchange) {
    exchange.allowParameters();
    VectorCollection collection = exchange.collectionIn(database.apply(exchange.caller()));
    exchange.stream(exchange.body(EmbedRequest.class).applyTo(collection));
  }
}
