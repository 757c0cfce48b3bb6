package io.vicinal.api;

import io.vicinal.api.internal.text.Unicode;

/**
 * A text to search for, which the node {@linkplain VectorCollection#embed embeds} with the field's
 * model.
 *
 * @param text not blank, and of at most {@value #MAX_LENGTH} characters
 * @param followsSwitch whether a node searches the field that it chooses for texts now, in place of
 *     the request's. So a change of model reaches a handle that was opened before it
 */
public record TextQuery(String text, boolean followsSwitch) implements QueryVector {
  /** The most characters. A model reads only the start of a long text. */
  public static final int MAX_LENGTH = 32_768;

  /** A text for the field that the request names. */
  public TextQuery(String text) {
    this(text, false);
  }

  /** Refuses a text that is blank, too long or not Unicode. */
  public TextQuery {
    if (text.isBlank() || text.length() > MAX_LENGTH || !Unicode.isWellFormed(text)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "a text of %d characters; expected well-formed Unicode, not blank, of at most %d%s"
              .formatted(
                  text.length(), MAX_LENGTH, Unicode.fault(text).map(", but "::concat).orElse("")));
    }
  }
}
