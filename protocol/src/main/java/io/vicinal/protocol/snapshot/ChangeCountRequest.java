package io.vicinal.protocol.snapshot;

import io.vicinal.api.ChangeRange;
import io.vicinal.protocol.json.Required;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The changes to count: {@code {"collection": "glosses", "from": "monday", "to": "tuesday"}}.
 *
 * @param collection the collection
 * @param from the earlier snapshot; every record is an insert if absent
 * @param to the later snapshot
 */
public record ChangeCountRequest(String collection, @Nullable String from, String to) {
  /** Refuses a request without collection or end. */
  public ChangeCountRequest {
    collection = Required.present(collection, "collection");
    to = Required.present(to, "to");
  }

  /** The JSON form of a range. */
  public static ChangeCountRequest of(String collection, ChangeRange range) {
    return new ChangeCountRequest(collection, range.from().orElse(null), range.to());
  }

  /** The snapshots that are compared. */
  public ChangeRange toRange() {
    return new ChangeRange(Optional.ofNullable(from), to);
  }
}
