package io.vicinal.protocol.collection;

import io.vicinal.protocol.json.Required;
import java.time.Duration;

/**
 * The action that stages a collection: {@code {"collection": {"name": "books", …}, "keepSeconds":
 * 3600}}.
 *
 * @param collection under the name that it is to get
 * @param keepSeconds after which it is dropped unless it was published
 */
public record CollectionStaging(CollectionJson collection, Long keepSeconds) {
  /** Refuses a JSON object that lacks either. */
  public CollectionStaging {
    collection = Required.present(collection, "collection");
    keepSeconds = Required.present(keepSeconds, "keepSeconds");
  }

  /** How long it is kept. */
  public Duration keep() {
    return Duration.ofSeconds(keepSeconds);
  }
}
