package io.vicinal.embedding.endpoint;

import java.util.List;

/** Stands for an endpoint's response to one request: its vectors, or its refusal. */
sealed interface Reply permits Reply.Vectors, Refusal {
  /** One for each input, in their order. */
  record Vectors(List<float[]> all) implements Reply {}
}
