package io.vicinal.core.text;

import org.jspecify.annotations.Nullable;

/** Gives a writer terms in the order of their bytes, each with its tokens. For one thread. */
interface TermSource {
  /** Takes the tokens of a term, by ascending row and position. */
  @FunctionalInterface
  interface TokenSink {
    void accept(int row, int position);
  }

  /** Goes to the next term, and returns its bytes; null after the last. */
  byte @Nullable [] next();

  /** Gives a sink the tokens of the present term. */
  void addTo(TokenSink sink);
}
