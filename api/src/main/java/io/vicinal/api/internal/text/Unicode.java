package io.vicinal.api.internal.text;

import java.util.Locale;
import java.util.Optional;

/** Text that UTF-8 can hold: every surrogate is one of a pair. Others would be stored as '?'. */
public final class Unicode {
  private Unicode() {}

  /** Whether UTF-8 can hold a text. */
  public static boolean isWellFormed(String text) {
    return firstUnpaired(text) < 0;
  }

  /** For an error: names the first broken character of a text, its place and the remedy. */
  public static Optional<String> fault(String text) {
    int index = firstUnpaired(text);
    return index < 0
        ? Optional.empty()
        : Optional.of(
            String.format(
                Locale.ROOT,
                "character %d is \\u%04x, half of a surrogate pair; restore its other half, or"
                    + " remove it",
                text.codePointCount(0, index) + 1,
                (int) text.charAt(index)));
  }

  private static int firstUnpaired(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        boolean pair =
            i + 1 < text.length() && Character.isSurrogatePair(text.charAt(i), text.charAt(i + 1));
        if (!pair) {
          return i;
        }
        i++;
      }
    }
    return -1;
  }
}
