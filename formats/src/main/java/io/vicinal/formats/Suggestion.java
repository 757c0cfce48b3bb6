package io.vicinal.formats;

import java.util.Optional;

/**
 * A format option that a refusal or a warning advises.
 *
 * @param value empty if only the user knows it
 */
public record Suggestion(String option, Optional<String> value, Kind kind) {
  /** What the option does to a message. */
  public enum Kind {
    /** It reads the message in another way, which the message may bear out. */
    READING,
    /** It lifts a check. The message then fits whether or not the option is right. */
    WAIVER
  }
}
