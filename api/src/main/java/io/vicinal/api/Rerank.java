package io.vicinal.api;

import java.util.Optional;

/**
 * The last stage of a search, in which a model scores the text of each candidate against the query,
 * and the best candidates are returned. Only a node has such models.
 *
 * <p>The distance of a {@link Neighbor} is then the negated score of the model, and the score of a
 * {@link FusedNeighbor} is the score itself. A group has the score of its best record. Candidates
 * with equal scores keep their order.
 *
 * <p>Paper: Nogueira and Cho, <a href="https://arxiv.org/abs/1901.04085">Passage Re-ranking with
 * BERT</a>.
 *
 * @param model the name of a folder in the node's directory {@code reranking.models}
 * @param field the string attribute that the model reads; a null counts as an empty text
 * @param query what the texts are scored against; if empty, the text that the search looks for
 * @param candidates how many neighbors or groups the search finds for the model, 1..{@value
 *     #MAX_TEXTS}
 * @param minScore the lowest score that is returned; any if empty
 */
public record Rerank(
    String model, String field, Optional<String> query, int candidates, Optional<Float> minScore) {

  /** The candidates of {@link #of}. */
  public static final int DEFAULT_CANDIDATES = 50;

  /** The most texts that are scored for one query. */
  public static final int MAX_TEXTS = 1000;

  /** Refuses what is outside its range. */
  public Rerank {
    if (candidates < 1 || candidates > MAX_TEXTS) {
      throw refused("candidates of rerank is %d; expected 1..%d".formatted(candidates, MAX_TEXTS));
    }
    if (minScore.isPresent() && !Float.isFinite(minScore.get())) {
      throw refused("minScore of rerank is " + minScore.get() + "; expected a finite number");
    }
    try {
      query = query.map(text -> new TextQuery(text).text());
    } catch (VicinalException e) {
      throw new VicinalException(e.code(), "query of rerank: " + e.getMessage(), e);
    }
  }

  /** Scores {@value #DEFAULT_CANDIDATES} candidates against the text of the search. */
  public static Rerank of(String model, String field) {
    return new Rerank(model, field, Optional.empty(), DEFAULT_CANDIDATES, Optional.empty());
  }

  /** This stage with a query of its own, which a search by a vector needs. */
  public Rerank withQuery(String text) {
    return new Rerank(model, field, Optional.of(text), candidates, minScore);
  }

  /** This stage with another number of candidates. */
  public Rerank withCandidates(int count) {
    return new Rerank(model, field, query, count, minScore);
  }

  /** This stage without the candidates that score less. */
  public Rerank withMinScore(float score) {
    return new Rerank(model, field, query, candidates, Optional.of(score));
  }

  /** Refuses a page that ends beyond the candidates, and groups with too many texts. */
  void checkPage(int end, Optional<Grouping> grouping) {
    if (end > candidates) {
      throw refused(
          ("candidates of rerank is %d, which is less than offset and k together;"
                  + " expected %d or more")
              .formatted(candidates, end));
    }
    int groupSize = grouping.map(Grouping::size).orElse(1);
    if ((long) candidates * groupSize > MAX_TEXTS) {
      throw refused(
          "rerank of %d groups of groupSize %d; expected at most %d texts together"
              .formatted(candidates, groupSize, MAX_TEXTS));
    }
  }

  private static VicinalException refused(String message) {
    return new VicinalException(ErrorCode.INVALID_ARGUMENT, message);
  }
}
