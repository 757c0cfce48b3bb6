package io.vicinal.protocol.collection;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.api.internal.rules.TextProperties;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.json.Required;
import org.jspecify.annotations.Nullable;

/**
 * A compare-and-set of a collection's definition: {@code {"from": {…}, "to": {…}}}.
 *
 * @param from the definition that the collection must have; if absent, the new one must keep all
 *     that it has, as for {@link VectorDatabase#alterCollection(String, CollectionSchema)}
 * @param to the new definition
 */
public record AlterationRequest(@Nullable CollectionJson from, CollectionJson to) {
  /** Refuses a request without a new definition, or with two names. */
  public AlterationRequest {
    to = Required.present(to, "to");
    if (from != null && !from.name().equals(to.name())) {
      throw Invalid.argument(
          "name '%s' in a new schema; expected '%s', as in 'from'"
              .formatted(to.name(), from.name()));
    }
  }

  /** The step from one schema of a collection to another. */
  public static AlterationRequest of(String name, CollectionSchema from, CollectionSchema to) {
    return new AlterationRequest(CollectionJson.of(name, from), CollectionJson.of(name, to));
  }

  /** Reads such a request, or a new definition by itself. */
  public static AlterationRequest read(JsonNode body) {
    return body.has("from") || body.has("to")
        ? Json.read(body, AlterationRequest.class, "body")
        : new AlterationRequest(null, Json.read(body, CollectionJson.class, "body"));
  }

  /**
   * Makes the alteration, unless the collection has the new definition already.
   *
   * @param requireStore see {@link CollectionJson#toSpec(Runnable)}
   * @throws VicinalException {@link ErrorCode#CONDITION_FAILED} if it has neither; as {@link
   *     VectorDatabase#alterCollection} does; and for another number of shards
   */
  public VectorCollection applyTo(VectorDatabase database, Runnable requireStore) {
    CollectionSchema next = to.toSpec(requireStore).schema();
    int shards = database.collection(to.name()).spec().shards();
    if (to.shards() != null && to.shards() != shards) {
      throw Invalid.argument(
          "%s shards in a new schema; expected %s or none, as only a split changes them"
              .formatted(to.shards(), shards));
    }
    if (from == null) {
      return database.alterCollection(to.name(), next);
    }
    CollectionSchema expected = from.toSpec().schema();
    return database.alterCollection(
        to.name(),
        present -> {
          if (!present.isIdenticalTo(TextProperties.asStored(expected, present))
              && !present.isIdenticalTo(TextProperties.asStored(next, present))) {
            throw new VicinalException(
                ErrorCode.CONDITION_FAILED,
                "collection '%s' has another definition than 'from'; read it again, and alter that"
                    .formatted(to.name()));
          }
          return next;
        });
  }

  /** Takes the alteration back; see {@link VectorDatabase#revertAlteration}. */
  public VectorCollection revertIn(VectorDatabase database) {
    return database.revertAlteration(
        to.name(), to.toSpec().schema(), Required.present(from, "from").toSpec().schema());
  }
}
