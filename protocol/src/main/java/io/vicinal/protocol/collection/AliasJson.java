package io.vicinal.protocol.collection;

import io.vicinal.protocol.json.Required;
import java.util.List;

/**
 * Another name of a collection: {@code {"alias": "books", "collection": "books-v2"}}.
 *
 * @param alias the other name
 * @param collection what it stands for
 */
public record AliasJson(String alias, String collection) {
  /** Refuses a JSON object that lacks something. */
  public AliasJson {
    alias = Required.present(alias, "alias");
    collection = Required.present(collection, "collection");
  }

  /** Names an alias. */
  public record Name(String alias) {
    /** Refuses a JSON object that lacks the name. */
    public Name {
      alias = Required.present(alias, "alias");
    }
  }

  /** Some aliases, sorted. */
  public record Listing(List<AliasJson> aliases) {}
}
