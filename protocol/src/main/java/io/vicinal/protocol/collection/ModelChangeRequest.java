package io.vicinal.protocol.collection;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.json.NamedConstant;
import io.vicinal.protocol.json.Required;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Asks for a change of a collection's embedding model: {@code {"model": "e5-small-v2"}}. Repeating
 * it continues the change.
 *
 * @param model the new model; absent for an undo
 * @param mode how far to go; to the switch if absent
 * @param field the old vector field; that of searches by text if absent
 * @param newField the name of the new field; the old name with a number if absent
 * @param source the text column, for a field that does not name one
 * @param queries the texts whose results are compared; a sample of the records if absent
 * @param k the number of results that are compared for each query; 10 if absent
 * @param minOverlap the least overlap, from 0 to 1, at which searches are switched
 */
public record ModelChangeRequest(
    @Nullable String model,
    @Nullable Mode mode,
    @Nullable String field,
    @Nullable String newField,
    @Nullable String source,
    @Nullable List<String> queries,
    @Nullable Integer k,
    @Nullable Double minOverlap) {
  private static final int MAX_QUERIES = 256;
  private static final int MAX_K = 1000;

  /** How far a change goes. */
  public enum Mode implements NamedConstant {
    /** Validates the request and estimates its cost, and changes nothing. */
    ESTIMATE,
    /** Adds and fills the new field, and reports the overlap. */
    PREPARE,
    /** Prepares, and then switches searches to the new field. */
    SWITCH,
    /** Switches searches back to the old field. */
    UNDO
  }

  /** Refuses values outside their ranges, and keys that do not suit the mode. */
  public ModelChangeRequest {
    if (mode == Mode.UNDO) {
      if (Stream.of(model, newField, source, queries, k, minOverlap).anyMatch(Objects::nonNull)) {
        throw refused("an undo takes no model, and no option but the field");
      }
    } else if (model == null) {
      throw refused("no model is given; name the new one");
    }
    if (queries != null) {
      queries = Required.elements(queries, "queries");
      if (queries.isEmpty() || queries.size() > MAX_QUERIES) {
        throw refused(queries.size() + " queries; expected 1 to " + MAX_QUERIES);
      }
    }
    if (k != null && (k < 1 || k > MAX_K)) {
      throw refused("k is " + k + "; expected 1 to " + MAX_K);
    }
    if (minOverlap != null && !(minOverlap >= 0 && minOverlap <= 1)) {
      throw refused("the least overlap is " + minOverlap + "; expected 0 to 1");
    }
  }

  /** The whole change to a model, with all defaults. */
  public static ModelChangeRequest to(String model) {
    return new ModelChangeRequest(model, null, null, null, null, null, null, null);
  }

  private static VicinalException refused(String fault) {
    return new VicinalException(ErrorCode.INVALID_ARGUMENT, "Cannot change the model: " + fault);
  }
}
