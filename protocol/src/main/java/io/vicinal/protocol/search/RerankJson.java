package io.vicinal.protocol.search;

import io.vicinal.api.Rerank;
import io.vicinal.protocol.json.Required;
import java.io.Serializable;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Rerank} as JSON: {@code {"model": "ms-marco", "field": "body"}}.
 *
 * @param query what the texts are scored against; the text of the search if absent
 * @param candidates {@value Rerank#DEFAULT_CANDIDATES} if absent
 * @param minScore the lowest score that is returned; any if absent
 */
public record RerankJson(
    String model,
    String field,
    @Nullable String query,
    @Nullable Integer candidates,
    @Nullable Float minScore)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  /** Refuses a JSON object without a model or a field. */
  public RerankJson {
    model = Required.present(model, "model");
    field = Required.present(field, "field");
  }

  /** The JSON form of a value. */
  public static RerankJson of(Rerank rerank) {
    return new RerankJson(
        rerank.model(),
        rerank.field(),
        rerank.query().orElse(null),
        rerank.candidates(),
        rerank.minScore().orElse(null));
  }

  /** This JSON object for a column of another name. */
  public RerankJson in(String column) {
    return new RerankJson(model, column, query, candidates, minScore);
  }

  /** The value, which refuses what is outside its range. */
  public Rerank toRerank() {
    return new Rerank(
        model,
        field,
        Optional.ofNullable(query),
        Objects.requireNonNullElse(candidates, Rerank.DEFAULT_CANDIDATES),
        Optional.ofNullable(minScore));
  }
}
