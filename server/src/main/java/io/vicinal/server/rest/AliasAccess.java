package io.vicinal.server.rest;

import io.vicinal.core.access.ApiKey;
import io.vicinal.core.access.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of API keys that seem meant for an alias, and cannot use it. Keys are checked against real
 * names, so that switching an alias never widens what a key may read.
 */
final class AliasAccess {
  private static final Logger LOG = LoggerFactory.getLogger(AliasAccess.class);

  /** The warning must fit into a header. */
  private static final int MOST_NAMED = 5;

  private AliasAccess() {}

  /**
   * Warns of the keys that do not match an alias's collection, but its name or its former one.
   *
   * @param aliases each with its collection
   * @param before the aliases before this request
   */
  static void warn(
      Exchange exchange,
      List<ApiKey> keys,
      Map<String, String> aliases,
      Map<String, String> before) {
    List<String> found = new ArrayList<>();
    for (ApiKey key : keys) {
      aliases.forEach(
          (alias, collection) -> {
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
    if (!found.isEmpty()) {
      String warning =
          found.stream().limit(MOST_NAMED).collect(Collectors.joining("; "))
              + (found.size() > MOST_NAMED ? "; and " + (found.size() - MOST_NAMED) + " more" : "")
              + ": keys are checked against a collection's own name; create a key whose"
              + " --collection matches that name";
      LOG.warn("{}", warning);
      exchange.warn(warning);
    }
  }
}
