package io.vicinal.server.access;

import io.vicinal.cluster.metadata.Aliases;
import io.vicinal.cluster.metadata.ApiKeys;
import io.vicinal.core.access.ApiKey;
import io.vicinal.core.access.Role;
import io.vicinal.protocol.collection.AliasJson;
import io.vicinal.server.flight.collection.AliasTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the aliases of a node, and warns of API keys that seem meant for an alias but cannot use
 * it. Keys are checked against real names, so that switching an alias never widens what a key may
 * read. Thread safe.
 */
public record NodeAliases(Aliases aliases, Supplier<ApiKeys> keys) implements AliasTable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeAliases.class);

  /** The warning must fit into a header. */
  private static final int MOST_NAMED = 5;

  @Override
  public AliasJson.Listing list() {
    return new AliasJson.Listing(
        aliases.list().entrySet().stream()
            .map(each -> new AliasJson(each.getKey(), each.getValue()))
            .toList());
  }

  @Override
  public Optional<String> set(AliasJson alias) {
    Map<String, String> before = Map.copyOf(aliases.list());
    aliases.set(alias.alias(), alias.collection());
    return warn(keys.get().list(), Map.of(alias.alias(), alias.collection()), before);
  }

  @Override
  public void drop(String alias) {
    aliases.drop(alias);
  }

  /**
   * Warns of the keys that do not match an alias's collection, but its name or its former one.
   *
   * @param aliases each with its collection
   * @param before the aliases before this request
   */
  public static Optional<String> warn(
      List<ApiKey> keys, Map<String, String> aliases, Map<String, String> before) {
    List<String> found = new ArrayList<>();
    for (ApiKey key : keys) {
      aliases.forEach((alias, collection) -> {
        boolean isMeant =
            key.allows(Role.READ, alias)
                || key.allows(Role.READ, before.getOrDefault(alias, alias));
        if (isMeant && !key.allows(Role.READ, collection)) {
          found.add(
              "key '%s' cannot use alias '%s' of collection '%s'"
                  .formatted(key.name(), alias, collection));
        }
      });
    }
    if (found.isEmpty()) {
      return Optional.empty();
    }
    String warning =
        found.stream().limit(MOST_NAMED).collect(Collectors.joining("; "))
            + (found.size() > MOST_NAMED ? "; and " + (found.size() - MOST_NAMED) + " more" : "")
            + ": keys are checked against a collection's own name; create a key whose"
            + " --collection matches that name";
    LOG.warn("{}", warning);
    return Optional.of(warning);
  }
}
