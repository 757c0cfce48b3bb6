package io.vicinal.protocol.transaction;

import io.vicinal.api.StagedPart;
import io.vicinal.protocol.json.Required;
import java.util.List;
import java.util.UUID;

/** Staged parts of a collection, by their receipts. */
public record PartsReference(String collection, List<UUID> parts) {
  /** Refuses a JSON object that lacks one of the two. */
  public PartsReference {
    collection = Required.present(collection, "collection");
    parts = Required.elements(parts, "parts");
  }

  /** The parts that are meant. */
  public List<StagedPart> toParts() {
    return parts.stream().map(StagedPart::new).toList();
  }
}
