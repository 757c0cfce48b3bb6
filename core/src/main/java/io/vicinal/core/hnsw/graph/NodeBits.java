package io.vicinal.core.hnsw.graph;

import java.util.Arrays;

/**
 * A growing set of nodes, one bit each, which stays in the processor's cache. Thread safe; a reader
 * takes no lock, and sees what was added before it last synchronized with the writer.
 */
final class NodeBits {
  private volatile long[] words = {};

  synchronized void add(int node) {
    int word = node >>> 6;
    long[] grown = word < words.length ? words : Arrays.copyOf(words, word + word / 4 + 1);
    grown[word] |= 1L << node;
    words = grown;
  }

  boolean contains(int node) {
    long[] now = words;
    int word = node >>> 6;
    return word < now.length && (now[word] & (1L << node)) != 0;
  }

  boolean isEmpty() {
    return words.length == 0;
  }
}
