package io.vicinal.api.filter;

/**
 * Maps text as SQL's {@code lower} and {@code upper} do: each code point to one other, by the
 * simple case mappings of Unicode 13, whatever the locale and the neighbouring letters.
 */
public enum LetterCase {
  /** {@code lower}. */
  LOWER,
  /** {@code upper}. */
  UPPER;

  /** The text in this case. */
  public String apply(String text) {
    StringBuilder mapped = new StringBuilder(text.length());
    text.codePoints().forEach(letter -> mapped.appendCodePoint(map(letter)));
    return mapped.toString();
  }

  private int map(int letter) {
    int mapped = this == LOWER ? Character.toLowerCase(letter) : Character.toUpperCase(letter);
    return isNewer(Math.max(letter, mapped)) ? letter : mapped;
  }

  /** Java 17 lacks these letters. Replicas must agree on a filter, whichever Java each runs on. */
  private static boolean isNewer(int letter) {
    return letter == 0x1C8A
        || letter == 0x2C5F
        || letter == 0xA7C1
        || (letter >= 0xA7CB && letter <= 0xA7F4)
        || (letter >= 0x10570 && letter <= 0x105BF)
        || (letter >= 0x10D40 && letter <= 0x10D8F)
        || (letter >= 0x16EA0 && letter <= 0x16EDF);
  }
}
