package io.vicinal.examples.edge;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCategory;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mmr;
import io.vicinal.api.SearchQuery;
import io.vicinal.api.SearchResult;
import io.vicinal.api.Selection;
import io.vicinal.api.VicinalException;
import io.vicinal.core.IndexDirectory;
import io.vicinal.protocol.RestSearchRequest;
import io.vicinal.protocol.SearchOptions;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.records.RecordCodec;
import io.vicinal.protocol.search.SearchAnswer;
import io.vicinal.protocol.search.SearchAnswer.QueryAnswer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Answers the body of a node's REST search as a node does, within limits that fit a small heap. */
record SearchHandler(IndexDirectory index) implements HttpHandler {
  private static final int MAX_BODY_BYTES = 64 << 10;
  private static final int MAX_NEIGHBORS = 1000;

  @Override
  public void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      try {
        send(exchange, 200, search(read(exchange)));
      } catch (VicinalException e) {
        int status = e.category() == ErrorCategory.USER ? 400 : 500;
        send(exchange, status, Map.of("code", e.code(), "detail", String.valueOf(e.getMessage())));
      }
    }
  }

  private static RestSearchRequest read(HttpExchange exchange) throws IOException {
    byte[] body = exchange.getRequestBody().readNBytes(MAX_BODY_BYTES + 1);
    requireAtMost(MAX_BODY_BYTES, body.length, "bytes");
    return Json.readRequest(body, RestSearchRequest.class, "the request");
  }

  private SearchAnswer search(RestSearchRequest document) {
    CollectionSchema schema = index.schema();
    SearchOptions options = document.options();
    List<? extends SearchQuery> queries = document.queries(schema);
    requireAtMost(MAX_NEIGHBORS, queries.size() * neighbors(options.selection()), "neighbors");
    RecordCodec codec = new RecordCodec(schema);
    List<QueryAnswer> answers = new ArrayList<>();
    for (SearchQuery query : queries) {
      SearchResult result = index.search(options.toRequest(schema, query));
      answers.add(QueryAnswer.of(result, options.grouping(), codec));
    }
    return new SearchAnswer(answers.iterator());
  }

  private static long neighbors(Selection selection) {
    return selection.mmr().map(Mmr::candidates).orElse(selection.depth());
  }

  private static void requireAtMost(int limit, long amount, String unit) {
    if (amount > limit) {
      throw new VicinalException(
          ErrorCode.TOO_LARGE, "a request of more than " + limit + " " + unit + "; ask for less");
    }
  }

  private static void send(HttpExchange exchange, int status, Object answer) throws IOException {
    exchange.getResponseHeaders().set("Content-Type", "application/json");
    exchange.sendResponseHeaders(status, 0);
    Json.write(answer, exchange.getResponseBody());
  }
}
