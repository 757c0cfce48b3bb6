package io.vicinal.core.analysis;

import io.vicinal.api.internal.text.Unicode13;
import java.io.IOException;
import org.apache.lucene.analysis.TokenFilter;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.tokenattributes.CharTermAttribute;

/**
 * Puts the letters of {@link Unicode13} into lower case. Lucene's own filter also changes the later
 * letters that the running Java knows. Only n-grams need this filter, because Lucene's standard
 * tokenizer drops those letters.
 */
final class StableLowerCaseFilter extends TokenFilter {
  private final CharTermAttribute term = addAttribute(CharTermAttribute.class);

  StableLowerCaseFilter(TokenStream input) {
    super(input);
  }

  @Override
  public boolean incrementToken() throws IOException {
    if (!input.incrementToken()) {
      return false;
    }
    char[] chars = term.buffer();
    for (int at = 0; at < term.length(); ) {
      int letter = Character.codePointAt(chars, at, term.length());
      int lower = Unicode13.has(letter) ? Character.toLowerCase(letter) : letter;
      at += Character.toChars(lower, chars, at);
    }
    return true;
  }
}
