package io.vicinal.api;

import java.util.Locale;

/** Says which different characters a {@link TextField} takes for the same, in texts and queries. */
public enum TextNormalization {
  /** The analyzer gets the characters as they are. */
  NONE,
  /**
   * Characters that only look different are the same: composed and decomposed letters, ligatures,
   * full-width forms, and all apostrophes. Soft hyphens and direction marks are ignored, and so are
   * the underscores around a word.
   */
  UNICODE,
  /** As {@link #UNICODE}, and Latin and Greek letters lose their accents. */
  UNACCENT;

  /** The name in properties and documents, as in {@code unicode}. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * The normalization of a {@link #label}.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}, naming all labels
   */
  public static TextNormalization of(String label) {
    for (TextNormalization each : values()) {
      if (each.label().equals(label)) {
        return each;
      }
    }
    throw new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "normalization '%s'; expected none, unicode or unaccent".formatted(Printable.of(label)));
  }
}
