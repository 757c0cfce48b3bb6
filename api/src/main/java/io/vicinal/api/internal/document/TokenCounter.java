package io.vicinal.api.internal.document;

/** Measures texts as an embedding model reads them. Thread safe. */
public interface TokenCounter {
  /** The most tokens of a text that the model reads, beside its prompt and markers. */
  int limit();

  /** The tokens of a text; any number above {@link #limit} if it has more. */
  int count(String text);

  /** The name of that model, which goes into each {@code ChunkDigest}; empty if it has none. */
  default String model() {
    return "";
  }
}
