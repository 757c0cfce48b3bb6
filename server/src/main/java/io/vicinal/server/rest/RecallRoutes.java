package io.vicinal.server.rest;

import static io.vicinal.server.rest.CollectionRoutes.COLLECTION;

import io.vicinal.api.VectorDatabase;
import io.vicinal.core.engine.recall.CheckedRecall;
import io.vicinal.protocol.collection.RecallResponse;
import io.vicinal.server.access.Caller;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/** The observed recall. It is no part of the statistics, where released clients refuse new keys. */
final class RecallRoutes {
  private final Function<Caller, VectorDatabase> database;
  private final Supplier<Map<String, Map<String, CheckedRecall>>> observed;

  RecallRoutes(
      Function<Caller, VectorDatabase> database,
      Supplier<Map<String, Map<String, CheckedRecall>>> observed) {
    this.database = database;
    this.observed = observed;
  }

  List<Route> routes() {
    return List.of(Route.get(COLLECTION + "/recall", this::show));
  }

  private void show(Exchange exchange) {
    exchange.allowParameters();
    // Checks the caller's rights, and resolves an alias.
    String name = database.apply(exchange.caller()).collection(exchange.collectionName()).name();
    Map<String, Double> recalls = new TreeMap<>();
    Map<String, String> times = new TreeMap<>();
    observed
        .get()
        .getOrDefault(name, Map.of())
        .forEach((field, found) -> {
          recalls.put(field, found.recall());
          times.put(field, found.checkedAt().toString());
        });
    exchange.answer(200, new RecallResponse(recalls, times.isEmpty() ? null : times));
  }
}
