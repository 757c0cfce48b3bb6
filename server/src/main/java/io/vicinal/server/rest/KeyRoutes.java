package io.vicinal.server.rest;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.metadata.Aliases;
import io.vicinal.cluster.metadata.ApiKeys;
import io.vicinal.core.access.ApiKey;
import io.vicinal.core.access.KeyLimits;
import io.vicinal.core.access.Role;
import io.vicinal.protocol.access.CreatedKey;
import io.vicinal.protocol.access.KeyList;
import io.vicinal.protocol.access.KeyReference;
import io.vicinal.protocol.access.KeyResponse;
import io.vicinal.protocol.access.KeyRotation;
import io.vicinal.protocol.access.KeyUpdate;
import io.vicinal.protocol.access.NewKey;
import io.vicinal.protocol.json.Durations;
import io.vicinal.server.access.NodeAliases;
import io.vicinal.server.logging.Redaction;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The API keys, for those who may do everything. */
final class KeyRoutes {
  private static final String KEYS = "/v1/keys";
  private static final String KEY = "key";

  private final Supplier<ApiKeys> keys;
  private final Supplier<Aliases> aliases;

  KeyRoutes(Supplier<ApiKeys> keys, Supplier<Aliases> aliases) {
    this.keys = keys;
    this.aliases = aliases;
  }

  List<Route> routes() {
    return List.of(
        Route.get(KEYS, this::list),
        Route.post(KEYS, this::create),
        Route.post(KEYS + "/{" + KEY + "}/rotate", this::rotate),
        Route.post(KEYS + "/{" + KEY + "}/limits", this::update),
        Route.delete(KEYS + "/{" + KEY + "}", this::revoke));
  }

  private void list(Exchange exchange) {
    exchange.allowParameters();
    exchange.answer(
        200, new KeyList(keys(exchange).list().stream().map(KeyRoutes::document).toList()));
  }

  private void create(Exchange exchange) {
    exchange.allowParameters();
    exchange.caller().requireEverything();
    NewKey wanted = exchange.body(NewKey.class);
    Role role = Role.of(wanted.role());
    refuseSecret(exchange, "name", wanted.name(), "loader");
    wanted.patterns().forEach(pattern -> refuseSecret(exchange, "collection", pattern, "books"));
    KeyLimits limits = changed(KeyLimits.NONE, wanted.expiresIn(), wanted.rateLimit());
    String key = keys.get().create(wanted.name(), role, wanted.patterns(), limits);
    List<ApiKey> created =
        keys.get().list().stream().filter(each -> each.name().equals(wanted.name())).toList();
    NodeAliases.warn(created, aliases.get().list(), Map.of()).ifPresent(exchange::warn);
    exchange.answer(201, new CreatedKey(wanted.name(), key));
  }

  /** What describes a key is stored, listed and logged in clear. */
  private static void refuseSecret(Exchange exchange, String what, String text, String example) {
    if (!Redaction.of(text, exchange.header("Authorization")).equals(text)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "a key whose %s is a secret; expected a name such as '%s'".formatted(what, example));
    }
  }

  private void rotate(Exchange exchange) {
    exchange.allowParameters();
    ApiKeys all = keys(exchange);
    String name = exchange.pathParameter(KEY);
    KeyRotation wanted = exchange.body(KeyRotation.class);
    String key =
        all.rotate(name, wanted.duration(), limits -> changed(limits, wanted.expiresIn(), null));
    exchange.answer(200, new CreatedKey(name, key));
  }

  private void update(Exchange exchange) {
    exchange.allowParameters();
    ApiKeys all = keys(exchange);
    KeyUpdate wanted = exchange.body(KeyUpdate.class);
    if (wanted.expiresIn() == null && wanted.rateLimit() == null) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "nothing to change; expected expiresIn (--expires-in) or rateLimit (--rate-limit)");
    }
    ApiKey key =
        all.update(
            exchange.pathParameter(KEY),
            limits -> changed(limits, wanted.expiresIn(), wanted.rateLimit()));
    exchange.answer(200, document(key));
  }

  private static KeyLimits changed(
      KeyLimits limits, @Nullable String expiresIn, @Nullable Integer rate) {
    KeyLimits rated = rate == null ? limits : limits.withRate(rate);
    if (expiresIn == null) {
      return rated;
    }
    return expiresIn.equals(KeyUpdate.NEVER)
        ? rated.neverExpiring()
        : rated.expiringIn(Durations.parse("expiresIn", expiresIn), Instant.now());
  }

  private void revoke(Exchange exchange) {
    exchange.allowParameters();
    String name = exchange.pathParameter(KEY);
    keys(exchange).revoke(name);
    exchange.answer(200, new KeyReference(name));
  }

  private ApiKeys keys(Exchange exchange) {
    exchange.caller().requireEverything();
    return keys.get();
  }

  private static KeyResponse document(ApiKey key) {
    return new KeyResponse(
        key.name(),
        key.role().text(),
        key.collections(),
        key.createdAt().toString(),
        key.limits().expiresAt().map(Instant::toString).orElse(null),
        key.limits().rate().stream().boxed().findAny().orElse(null),
        key.formerSecrets().stream()
            .map(ApiKey.FormerSecret::expiresAt)
            .filter(Instant.now()::isBefore)
            .max(Comparator.naturalOrder())
            .map(Instant::toString)
            .orElse(null));
  }
}
