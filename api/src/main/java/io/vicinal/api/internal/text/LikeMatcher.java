package io.vicinal.api.internal.text;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.util.Arrays;
import java.util.PrimitiveIterator;
import java.util.stream.IntStream;

/**
 * Matches texts against the pattern of a LIKE. Immutable.
 *
 * <p>A mismatch goes back to the last {@code %}, which is fastest for ordinary patterns. Once that
 * has read the text several times over, all ways to match are followed at once, as bits. So a match
 * takes time linear in the text: a step for each character and 64 symbols of the pattern.
 */
public final class LikeMatcher {
  /** Makes the next character of a pattern literal. */
  public static final char ESCAPE = '\\';

  private static final int MAX_LENGTH = 1024;
  private static final int ANY_TEXT = -1;
  private static final int ANY_CHARACTER = -2;
  private static final int END = -3;
  private static final long MOST_REREADINGS = 4;

  /** Code points and wildcards, up to {@link #END}. */
  private final int[] symbols;

  private LikeMatcher(int[] symbols) {
    this.symbols = symbols;
  }

  /**
   * Compiles a pattern.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_FILTER}
   */
  public static LikeMatcher of(String pattern) {
    if (pattern.length() > MAX_LENGTH) {
      throw new VicinalException(
          ErrorCode.INVALID_FILTER,
          "a LIKE pattern of %d characters; expected at most %d, or no wildcard but a final %%"
              .formatted(pattern.length(), MAX_LENGTH));
    }
    IntStream.Builder symbols = IntStream.builder();
    PrimitiveIterator.OfInt rest = pattern.codePoints().iterator();
    while (rest.hasNext()) {
      int next = rest.nextInt();
      if (next == ESCAPE && !rest.hasNext()) {
        throw new VicinalException(
            ErrorCode.INVALID_FILTER,
            "pattern '" + pattern + "'; expected a character after the escape character");
      }
      symbols.add(
          switch (next) {
            case ESCAPE -> rest.nextInt();
            case '%' -> ANY_TEXT;
            case '_' -> ANY_CHARACTER;
            default -> next;
          });
    }
    return new LikeMatcher(symbols.add(END).build().toArray());
  }

  /** Whether the whole text matches. */
  public boolean matches(String text) {
    int symbol = 0;
    int retrySymbol = -1;
    int retryAt = 0;
    long mayReread = MOST_REREADINGS * (text.length() + symbols.length);
    for (int at = 0; at < text.length(); ) {
      int found = text.codePointAt(at);
      if (symbols[symbol] == ANY_TEXT) {
        retrySymbol = ++symbol;
        retryAt = at;
      } else if (symbols[symbol] == found || symbols[symbol] == ANY_CHARACTER) {
        symbol++;
        at += Character.charCount(found);
      } else if (retrySymbol < 0) {
        return false;
      } else if (symbols[retrySymbol] == END) {
        return true;
      } else if (mayReread < 0) {
        return matchesInOnePass(text);
      } else {
        mayReread -= at - retryAt;
        retryAt += Character.charCount(text.codePointAt(retryAt));
        at = retryAt;
        symbol = retrySymbol;
      }
    }
    while (symbols[symbol] == ANY_TEXT) {
      symbol++;
    }
    return symbols[symbol] == END;
  }

  /**
   * Bit n says that the text so far can end after n characters of the pattern. The tables are not
   * kept, as a filter may have thousands of patterns.
   */
  boolean matchesInOnePass(String text) {
    int[] letters = Arrays.stream(symbols).filter(each -> each >= 0).sorted().distinct().toArray();
    int words = symbols.length / Long.SIZE + 1;
    long[][] afterLetter = new long[letters.length][words];
    long[] afterAny = new long[words];
    long[] staying = new long[words];
    int last = 0;
    for (int symbol : symbols) {
      if (symbol == ANY_TEXT) {
        staying[last / Long.SIZE] |= bit(last);
      } else if (symbol != END) {
        last++;
        long[] after = symbol < 0 ? afterAny : afterLetter[Arrays.binarySearch(letters, symbol)];
        after[last / Long.SIZE] |= bit(last);
      }
    }
    long[] reached = new long[words];
    reached[0] = 1;
    for (int at = 0; at < text.length(); ) {
      int found = text.codePointAt(at);
      at += Character.charCount(found);
      int letter = Arrays.binarySearch(letters, found);
      long[] after = letter < 0 ? afterAny : afterLetter[letter];
      long carry = 0;
      for (int i = 0; i < words; i++) {
        long before = reached[i];
        reached[i] = (((before << 1) | carry) & (after[i] | afterAny[i])) | (before & staying[i]);
        carry = before >>> (Long.SIZE - 1);
      }
    }
    return (reached[last / Long.SIZE] & bit(last)) != 0;
  }

  private static long bit(int index) {
    return 1L << (index % Long.SIZE);
  }
}
