package io.vicinal.api.filter;

import io.vicinal.api.internal.text.Unicode13;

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
    return Unicode13.has(letter) && Unicode13.has(mapped) ? mapped : letter;
  }
}
