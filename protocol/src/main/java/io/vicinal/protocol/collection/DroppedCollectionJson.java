package io.vicinal.protocol.collection;

import io.vicinal.api.DroppedCollection;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.protocol.json.Required;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** A {@link DroppedCollection}, with its times as ISO 8601 writes them. */
public record DroppedCollectionJson(
    String name, long id, boolean replaced, String droppedAt, String expiresAt) {

  /** All that the caller administers, in the order of their drops. */
  public record Listing(List<DroppedCollectionJson> dropped) {
    /** The JSON form of a list. */
    public static Listing of(List<DroppedCollection> all) {
      return new Listing(all.stream().map(DroppedCollectionJson::of).toList());
    }
  }

  /**
   * Asks for a dropped collection back.
   *
   * @param id which of those that had the name; the last one if absent
   * @param name the name that it gets; the one that it had if absent
   */
  public record Undrop(@Nullable Long id, @Nullable String name) {
    /** The JSON form of a choice. */
    public static Undrop of(OptionalLong id, String newName) {
      return new Undrop(id.isPresent() ? id.getAsLong() : null, newName);
    }

    /** Brings back a collection that had that name. */
    public VectorCollection applyTo(VectorDatabase database, String former) {
      return database.undropCollection(
          former,
          id == null ? OptionalLong.empty() : OptionalLong.of(id),
          name == null ? former : name);
    }
  }

  /** Names one of them. */
  public record Reference(String collection, Long id) {
    /** Refuses a JSON object that lacks either. */
    public Reference {
      collection = Required.present(collection, "collection");
      id = Required.present(id, "id");
    }
  }

  /** The JSON form of a dropped collection. */
  public static DroppedCollectionJson of(DroppedCollection dropped) {
    return new DroppedCollectionJson(
        dropped.name(),
        dropped.id(),
        dropped.replaced(),
        dropped.droppedAt().toString(),
        dropped.expiresAt().toString());
  }

  /** The inverse of {@link #of}. */
  public DroppedCollection toDropped() {
    return new DroppedCollection(
        name, id, replaced, Instant.parse(droppedAt), Instant.parse(expiresAt));
  }
}
