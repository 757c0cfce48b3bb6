package io.vicinal.protocol.transaction;

import io.vicinal.protocol.json.Required;

/** An owner of staged parts in a collection. */
public record OwnerReference(String collection, String owner) {
  /** Refuses a JSON object that lacks one of the two. */
  public OwnerReference {
    collection = Required.present(collection, "collection");
    owner = Required.present(owner, "owner");
  }
}
