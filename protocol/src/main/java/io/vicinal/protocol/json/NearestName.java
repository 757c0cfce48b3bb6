package io.vicinal.protocol.json;

import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Suggests the existing name that is closest to a mistyped one. */
public final class NearestName {
  private NearestName() {}

  /**
   * The candidate with the fewest typing mistakes, the first of equals; empty where none is alike.
   */
  public static Optional<String> of(String typed, Collection<String> candidates) {
    return candidates.stream()
        .filter(name -> isAlike(typed, name))
        .min(Comparator.comparingInt(name -> mistakes(typed, name)));
  }

  /** The end of a message about an unknown name: the one that was meant, or all that exist. */
  public static String hint(String typed, Collection<String> known) {
    return of(typed, known)
        .map(nearest -> "did you mean '" + nearest + "'?")
        .orElseGet(
            () -> "expected " + (known.isEmpty() ? "none" : "one of " + String.join(", ", known)));
  }

  /**
   * Whether at least half of the letters are right, or the beginning, or the first word, or all but
   * their case.
   */
  private static boolean isAlike(String typed, String name) {
    return name.startsWith(typed)
        || isFirstWord(name, typed)
        || name.equalsIgnoreCase(typed)
        || 2 * mistakes(typed, name) <= Math.max(typed.length(), name.length());
  }

  /** As {@code ef} is of {@code efSearch} and of {@code ef_search}. */
  private static boolean isFirstWord(String word, String text) {
    if (!text.startsWith(word) || text.length() == word.length()) {
      return false;
    }
    char next = text.charAt(word.length());
    return next == '_' || Character.isUpperCase(next);
  }

  /** How many characters to insert, remove or replace to turn one text into another. */
  static int mistakes(String a, String b) {
    int[] row = new int[b.length() + 1];
    Arrays.setAll(row, i -> i);
    for (int i = 1; i <= a.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int replaced = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(replaced, 1 + Math.min(row[j], row[j - 1]));
      }
    }
    return row[b.length()];
  }
}
