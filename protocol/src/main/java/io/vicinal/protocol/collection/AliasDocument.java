package io.vicinal.protocol.collection;

import io.vicinal.protocol.json.Required;
import java.util.List;

/**
 * Another name of a collection: {@code {"alias": "books", "collection": "books-v2"}}.
 *
 * @param alias the other name
 * @param collection what it stands for
 */
public record AliasDocument(String alias, String collection) {
  /** Refuses a document that lacks something. */
  public AliasDocument {
    alias = Required.present(alias, "alias");
    collection = Required.present(collection, "collection");
  }

  /** Names an alias. */
  public record Name(String alias) {
    /** Refuses a document that lacks the name. */
    public Name {
      alias = Required.present(alias, "alias");
    }
  }

  /** Some aliases, sorted. */
  public record Listing(List<AliasDocument> aliases) {}
}
