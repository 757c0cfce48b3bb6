package io.vicinal.protocol.search;

import io.vicinal.api.Mmr;
import io.vicinal.protocol.json.Required;

/**
 * Maximal marginal relevance as JSON: {@code {"lambda": 0.5, "candidates": 100}}.
 *
 * @param lambda the weight of nearness to the query, 0..1
 * @param candidates how many neighbours there are to choose from
 */
public record MmrJson(Double lambda, Integer candidates) {
  /** Refuses a JSON object that lacks one of the two. */
  public MmrJson {
    lambda = Required.present(lambda, "lambda");
    candidates = Required.present(candidates, "candidates");
  }

  /** The JSON form of a value. */
  public static MmrJson of(Mmr mmr) {
    return new MmrJson(mmr.lambda(), mmr.candidates());
  }

  /**
   * The value.
   *
   * @throws io.vicinal.api.VicinalException if one of the two is outside its range
   */
  public Mmr toMmr() {
    return new Mmr(lambda, candidates);
  }
}
