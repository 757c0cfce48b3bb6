package io.vicinal.core.text;

import io.vicinal.api.internal.rules.TextAnalysis;
import io.vicinal.core.analysis.WholeWords;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Analyzes rows, and collects their tokens by term on the heap. For one thread. */
final class Inverter {
  private static final int FIRST_SLOTS = 256;

  private final TextAnalysis analysis;
  private WholeWords words;

  /** With open addressing, and at most half full. */
  private @Nullable TokenList[] table = new TokenList[FIRST_SLOTS];

  private int terms;
  private long bytes;

  Inverter(TextAnalysis analysis) {
    this.analysis = analysis;
    this.words = WholeWords.remembering(analysis);
  }

  /** Adds a row after all others, and says how many tokens it has. */
  int add(int row, String text) {
    return words.split(
        text,
        (term, from, to, position) -> {
          TokenList list = list(term, from, to);
          bytes += list.add(row, position);
        });
  }

  /** About the heap that it takes. */
  long bytes() {
    return bytes + words.bytes();
  }

  private TokenList list(byte[] term, int from, int to) {
    int hash = 0;
    for (int i = from; i < to; i++) {
      hash = (hash + term[i]) * 0x9e3779b1;
      hash ^= hash >>> 15;
    }
    int slot = hash & (table.length - 1);
    for (TokenList each = table[slot]; each != null; each = table[slot]) {
      if (each.hash == hash && Arrays.equals(each.term, 0, each.term.length, term, from, to)) {
        return each;
      }
      slot = (slot + 1) & (table.length - 1);
    }
    TokenList list = new TokenList(Arrays.copyOfRange(term, from, to), hash);
    table[slot] = list;
    bytes += TokenList.OVERHEAD_BYTES + to - from;
    if (++terms > table.length / 2) {
      grow();
    }
    return list;
  }

  private void grow() {
    List<TokenList> lists = lists();
    table = new TokenList[2 * table.length];
    for (TokenList list : lists) {
      int slot = list.hash & (table.length - 1);
      while (table[slot] != null) {
        slot = (slot + 1) & (table.length - 1);
      }
      table[slot] = list;
    }
  }

  private List<TokenList> lists() {
    return Arrays.stream(table)
        .filter(Objects::nonNull)
        .collect(Collectors.toCollection(ArrayList::new));
  }

  /** Hands over its lists in the order of their terms, and begins anew. */
  List<TokenList> drain() {
    List<TokenList> lists = lists();
    lists.sort((one, other) -> Arrays.compareUnsigned(one.term, other.term));
    table = new TokenList[FIRST_SLOTS];
    terms = 0;
    bytes = 0;
    words = WholeWords.remembering(analysis);
    return lists;
  }

  /** As {@link #drain}, for a writer. */
  TermSource drainAsSource() {
    Queue<TokenList> lists = new ArrayDeque<>(drain());
    return TokenList.source(lists::poll);
  }
}
