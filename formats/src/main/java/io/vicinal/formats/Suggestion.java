package io.vicinal.formats;

import io.vicinal.formats.value.Remedy;
import java.util.List;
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

  static List<Suggestion> allOf(Remedy remedy) {
    return remedy.settings().stream().map(Suggestion::of).toList();
  }

  private static Suggestion of(Remedy.Setting setting) {
    return new Suggestion(
        setting.option(), setting.value(), setting.waiver() ? Kind.WAIVER : Kind.READING);
  }
}
