package io.vicinal.tools.anonymize;

import io.vicinal.api.AttributeType;
import io.vicinal.api.ScalarType;

/**
 * Replaces a value by four asterisks, which tell nothing of its length, and its last characters.
 *
 * @param shown how many code points stay; none of a value that has no more
 */
record Mask(int shown) implements Treatment.OfScalars {
  private static final String STARS = "****";

  @Override
  public Rewrite of(AttributeType type) {
    if (shown > 0 && !CanonicalText.existsFor(type)) {
      throw new IllegalArgumentException("floats and bytes are masked whole, without ':last'");
    }
    return new Rewrite(ScalarType.STRING, value -> STARS + end(CanonicalText.of(type, value)));
  }

  private String end(String text) {
    return text.codePointCount(0, text.length()) <= shown
        ? ""
        : text.substring(text.offsetByCodePoints(text.length(), -shown));
  }
}
