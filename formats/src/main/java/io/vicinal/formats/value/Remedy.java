package io.vicinal.formats.value;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Pairs a text of advice with the option settings that the text names. Both are built in one step,
 * so they agree, and text that is quoted from a message is never taken for a setting.
 */
public record Remedy(String text, List<Setting> settings) {
  /** The empty advice. */
  public static final Remedy NONE = of("");

  /**
   * Names an option that a remedy advises.
   *
   * @param value empty if only the user knows the value
   * @param waiver whether the option lifts a check, instead of reading the message in another way
   */
  public record Setting(String option, Optional<String> value, boolean waiver) {}

  /** As {@link String#formatted}; parts that are remedies bring their settings along. */
  public static Remedy of(String template, Object... parts) {
    List<Setting> settings = new ArrayList<>();
    Object[] words = parts.clone();
    for (int i = 0; i < parts.length; i++) {
      if (parts[i] instanceof Remedy part) {
        words[i] = part.text;
        settings.addAll(part.settings);
      }
    }
    return new Remedy(template.formatted(words), List.copyOf(settings));
  }

  /** A value of an option, in words that go behind "expected". */
  public static Remedy set(String option, String value) {
    return of(new Setting(option, Optional.of(value), /* waiver= */ false));
  }

  /** Advises one of an option's choices. */
  public static Remedy set(String option, Enum<?> choice) {
    return set(option, OptionValues.nameOf(choice));
  }

  /** As {@link #set}, for a choice that lifts a check. */
  public static Remedy waive(String option, Enum<?> choice) {
    return of(new Setting(option, Optional.of(OptionValues.nameOf(choice)), /* waiver= */ true));
  }

  /** An option whose value only the user knows. */
  public static Remedy option(String option) {
    return of(new Setting(option, Optional.empty(), /* waiver= */ false));
  }

  private static Remedy of(Setting setting) {
    String value = setting.value().map(each -> " to be '" + each + "'").orElse("");
    return new Remedy("the option '" + setting.option() + "'" + value, List.of(setting));
  }

  /** Appends an alternative. */
  public Remedy or(Remedy other) {
    return of("%s, or %s", this, other);
  }

  /** Returns whether this remedy advises all settings of another. */
  public boolean includes(Remedy other) {
    return settings.containsAll(other.settings);
  }
}
