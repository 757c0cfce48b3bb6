package io.vicinal.core.text;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the terms that differ from a word by few edits. An edit inserts, deletes or replaces a
 * character, or swaps two neighbors (the optimal string alignment distance). For one thread.
 *
 * <p>A term with another first character may differ by one edit only. Two typos of which one is in
 * the first character are rare, and a search for them would read most of the dictionary.
 *
 * <p>The table of distances has a row for each character of a term, so terms with a common
 * beginning share their rows. Once no cell of a row is within the limit, the dictionary skips to
 * the next beginning that can still match. That intersects the dictionary with a Levenshtein
 * automaton (Schulz and Mihov, 2002) without building the automaton.
 */
final class EditDistance {
  private static final int NONE = Integer.MAX_VALUE;

  private final int[] word;
  private final int limit;

  /** The characters of the last term that have a row. */
  private final int[] path;

  /** The distances between the first i characters of the path and the first j of the word. */
  private final int[][] table;

  /** The least distance in each row. */
  private final int[] least;

  /** How many characters of the path can still begin a match. */
  private int depth;

  EditDistance(String word, int limit) {
    this.word = word.codePoints().toArray();
    this.limit = limit;
    this.path = new int[this.word.length + limit + 1];
    this.least = new int[path.length + 1];
    this.table = new int[path.length + 1][this.word.length + 1];
    for (int i = 0; i < table.length; i++) {
      for (int j = 0; j < table[i].length; j++) {
        // Only the cells near the diagonal are computed. The others are beyond the limit.
        table[i][j] = Math.abs(i - j);
      }
    }
  }

  /**
   * The edits between so many first characters of the word and a term; more than the limit if they
   * exceed it.
   */
  int to(String term, int length) {
    return follow(term) < 0 && table[depth][length] <= allowed() ? table[depth][length] : limit + 1;
  }

  /** The edits between a term and the nearest beginning of the word, as {@link #to} counts them. */
  int toBeginning(String term) {
    return follow(term) < 0 ? least[depth] : limit + 1;
  }

  /**
   * Gives an action each term within the limit of the word or of a beginning of the word, while a
   * dictionary stands at the term.
   */
  void forEach(TermDictionary dictionary, Consumer<String> action) {
    boolean hasTerm = dictionary.seekCeiling(new byte[0]);
    while (hasTerm) {
      String term = dictionary.text();
      int rejected = follow(term);
      if (rejected < 0) {
        action.accept(term);
        hasTerm = dictionary.next();
      } else {
        byte[] next = nextBeginning(rejected);
        hasTerm = next != null && dictionary.advance(next);
      }
    }
  }

  /** The limit for the terms that begin as the path does. */
  private int allowed() {
    return limit > 1 && path[0] != word[0] ? 1 : limit;
  }

  /** Makes a term the path. Returns its first character that ends all hope of a match, or −1. */
  private int follow(String term) {
    int known = depth;
    depth = 0;
    for (int at = 0; at < term.length(); depth++) {
      int character = term.codePointAt(at);
      at += Character.charCount(character);
      if (depth >= known || path[depth] != character) {
        known = 0;
        path[depth] = character;
        if (computeRow(depth + 1) > allowed()) {
          return character;
        }
      }
    }
    return -1;
  }

  /** Returns the least distance of the row. */
  private int computeRow(int i) {
    int[] row = table[i];
    int[] above = table[i - 1];
    int character = path[i - 1];
    int smallest = i;
    for (int j = Math.max(1, i - limit); j <= Math.min(word.length, i + limit); j++) {
      int edits = above[j - 1] + (word[j - 1] == character ? 0 : 1);
      edits = Math.min(edits, 1 + Math.min(above[j], row[j - 1]));
      if (i > 1 && j > 1 && word[j - 2] == character && word[j - 1] == path[i - 2]) {
        edits = Math.min(edits, table[i - 2][j - 2] + 1);
      }
      row[j] = edits;
      smallest = Math.min(smallest, edits);
    }
    least[i] = smallest;
    return smallest;
  }

  /** The least bytes after the path and a rejected character that can begin a match, if any. */
  private byte @Nullable [] nextBeginning(int rejected) {
    int next = nextCharacter(rejected);
    while (next == NONE && depth > 0) {
      next = nextCharacter(path[--depth]);
    }
    if (next == NONE) {
      return null;
    }
    path[depth] = next;
    return new String(path, 0, depth + 1).getBytes(UTF_8);
  }

  /** The least character after another with which the path can go on. */
  private int nextCharacter(int after) {
    if (least[depth] < allowed()) {
      int next = after + 1 == Character.MIN_SURROGATE ? Character.MAX_SURROGATE + 1 : after + 1;
      return next > Character.MAX_CODE_POINT ? NONE : next;
    }
    // No edit is left, so the character must continue the word.
    int next = NONE;
    for (int j = Math.max(0, depth - limit); j <= Math.min(word.length - 1, depth + limit); j++) {
      if (table[depth][j] <= allowed() && word[j] > after) {
        next = Math.min(next, word[j]);
      }
    }
    return next;
  }
}
