package io.vicinal.server.access;

import io.vicinal.core.access.Role;
import io.vicinal.protocol.collection.AliasJson;
import io.vicinal.server.flight.collection.AliasTable;
import java.util.Optional;

/**
 * Shows a caller the aliases of the collections that it may read. A change of an alias redirects
 * other callers, so it takes an admin of everything. Thread safe.
 */
public record GuardedAliases(AliasTable inner, Caller caller) implements AliasTable {
  @Override
  public AliasJson.Listing list() {
    return new AliasJson.Listing(
        inner.list().aliases().stream()
            .filter(each -> caller.may(Role.READ, each.collection()))
            .toList());
  }

  @Override
  public Optional<String> set(AliasJson alias) {
    caller.requireEverything();
    return inner.set(alias);
  }

  @Override
  public void drop(String alias) {
    caller.requireEverything();
    inner.drop(alias);
  }
}
