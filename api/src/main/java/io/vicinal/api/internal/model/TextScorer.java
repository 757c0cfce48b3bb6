package io.vicinal.api.internal.model;

import java.util.List;

/** Scores texts by their relevance to a query, as a reranking model does. Thread safe. */
@FunctionalInterface
public interface TextScorer {

  /** A finite score for each text, in the order of the texts. A larger score is better. */
  float[] score(String query, List<String> texts);
}
