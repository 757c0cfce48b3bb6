package io.vicinal.server.rest;

import io.vicinal.cluster.metadata.Aliases;
import io.vicinal.cluster.metadata.ApiKeys;
import io.vicinal.protocol.collection.AliasJson;
import io.vicinal.server.access.GuardedAliases;
import io.vicinal.server.access.NodeAliases;
import io.vicinal.server.flight.collection.AliasTable;
import java.util.List;
import java.util.function.Supplier;

/** Lists, sets and drops the other names of collections. */
final class AliasRoutes {
  private static final String ALIASES = "/v1/aliases";
  private static final String ALIAS = "alias";

  private final Supplier<Aliases> aliases;
  private final Supplier<ApiKeys> keys;

  AliasRoutes(Supplier<Aliases> aliases, Supplier<ApiKeys> keys) {
    this.aliases = aliases;
    this.keys = keys;
  }

  List<Route> routes() {
    return List.of(
        Route.get(ALIASES, this::list),
        Route.post(ALIASES, this::set),
        Route.delete(ALIASES + "/{" + ALIAS + "}", this::drop));
  }

  private AliasTable of(Exchange exchange) {
    exchange.allowParameters();
    return new GuardedAliases(new NodeAliases(aliases.get(), keys), exchange.caller());
  }

  private void list(Exchange exchange) {
    exchange.answer(200, of(exchange).list());
  }

  private void set(Exchange exchange) {
    AliasTable table = of(exchange);
    exchange.caller().requireEverything();
    AliasJson wanted = exchange.body(AliasJson.class);
    table.set(wanted).ifPresent(exchange::warn);
    exchange.answer(200, wanted);
  }

  private void drop(Exchange exchange) {
    of(exchange).drop(exchange.pathParameter(ALIAS));
    list(exchange);
  }
}
