package io.vicinal.formats.value;

import java.util.Locale;

/** Spells enum constants as the values of options. */
public final class OptionValues {
  private OptionValues() {}

  /** Returns the name in lower case, with hyphens for underscores. */
  public static String nameOf(Enum<?> choice) {
    return choice.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
