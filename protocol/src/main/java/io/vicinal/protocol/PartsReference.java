package io.vicinal.protocol;

import java.util.List;
import java.util.UUID;

/** Staged parts of a collection, by their receipts. */
public record PartsReference(String collection, List<UUID> parts) {
  /** Refuses a document that lacks one of the two. */
  public PartsReference {
    collection = Required.present(collection, "collection");
    parts = Required.elements(parts, "parts");
  }
}
