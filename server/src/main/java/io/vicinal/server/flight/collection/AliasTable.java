package io.vicinal.server.flight.collection;

import io.vicinal.protocol.collection.AliasJson;
import java.util.Optional;

/** Lists and changes the aliases of a database. Thread safe. */
public interface AliasTable {
  /** The aliases, sorted. */
  AliasJson.Listing list();

  /** Creates or switches an alias, and returns a warning if there is one. */
  Optional<String> set(AliasJson alias);

  /** Drops an alias, and keeps its collection. */
  void drop(String alias);
}
