package io.vicinal.core.analysis;

import io.vicinal.api.internal.text.Unicode13;

/**
 * Makes every release of Java find the same words in a text. The analyzer {@code thai} splits by
 * the JDK's {@link java.text.BreakIterator}, whose rules follow that JDK's version of Unicode.
 */
final class StableWordBreaks {
  /** Code points of one char and of two chars that Unicode will never assign. */
  private static final int NONCHARACTER = 0xFDD0;

  private static final int LONG_NONCHARACTER = 0x1FFFE;

  private StableWordBreaks() {}

  /**
   * Replaces each character on which releases disagree by one that is in no word. No offset moves.
   */
  static String mask(String text) {
    StringBuilder masked = new StringBuilder(text.length());
    text.codePoints().map(StableWordBreaks::mask).forEach(masked::appendCodePoint);
    return masked.toString();
  }

  private static int mask(int character) {
    if (Unicode13.has(character) && !isReclassified(character)) {
      return character;
    }
    return Character.isBmpCodePoint(character) ? NONCHARACTER : LONG_NONCHARACTER;
  }

  /** Signs of Hanunoo, Ahom and Egyptian, which the rules of Java 17 and 25 treat differently. */
  private static boolean isReclassified(int character) {
    return switch (character) {
      case 0x1734, 0x1171D, 0x1171E, 0x13438 -> true;
      default -> false;
    };
  }
}
