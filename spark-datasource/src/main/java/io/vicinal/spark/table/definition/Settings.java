package io.vicinal.spark.table.definition;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Properties that are read one by one, in any letter case. What is wrong with them, and with the
 * columns that they are for, is gathered and reported at once.
 */
final class Settings {
  private final Map<String, String> unread;
  private final List<String> faults = new ArrayList<>();

  Settings(Map<String, String> properties) {
    this.unread = new TreeMap<>(properties);
  }

  /** Those that nobody has taken. */
  Map<String, String> unread() {
    return unread;
  }

  Optional<String> take(String key) {
    List<String> spelled =
        unread.containsKey(key)
            ? List.of(key)
            : unread.keySet().stream().filter(key::equalsIgnoreCase).toList();
    return spelled.stream().findFirst().map(unread::remove);
  }

  @Nullable Integer integer(String key) {
    return number(key, "a whole number", Integer::valueOf);
  }

  @Nullable Double decimal(String key) {
    return number(key, "a number", Double::valueOf);
  }

  boolean isTrue(String key) {
    return Boolean.TRUE.equals(choice(key, new Boolean[] {true, false}));
  }

  /** The one of some values whose text, in any letter case, is that of the property. */
  <T> @Nullable T choice(String key, T[] choices) {
    return choice(
        key,
        choices,
        given ->
            Arrays.stream(choices).filter(each -> text(each).equalsIgnoreCase(given)).findFirst());
  }

  /** The same for values that have other names, too. */
  <T> @Nullable T choice(String key, T[] choices, Function<String, Optional<T>> named) {
    String text = take(key).orElse(null);
    if (text == null) {
      return null;
    }
    Optional<T> chosen = named.apply(text.strip());
    if (chosen.isEmpty()) {
      refuse(key, text, "one of " + Arrays.stream(choices).map(Settings::text).toList());
    }
    return chosen.orElse(null);
  }

  /** A value as properties have it. */
  static String text(Object value) {
    return value.toString().toLowerCase(Locale.ROOT);
  }

  private <T> @Nullable T number(String key, String what, Function<String, T> parse) {
    String text = take(key).orElse(null);
    try {
      return text == null ? null : parse.apply(text.strip());
    } catch (NumberFormatException e) {
      refuse(key, text, what);
      return null;
    }
  }

  private void refuse(String key, @Nullable String text, String expected) {
    fault("property '%s' is '%s'; expected %s".formatted(key, text, expected));
  }

  void fault(String message) {
    faults.add(message);
  }

  /** What a step of the api makes, or else its refusal among the faults. */
  <T> Optional<T> attempt(Supplier<T> step) {
    try {
      return Optional.of(step.get());
    } catch (VicinalException e) {
      fault(String.valueOf(e.getMessage()));
      return Optional.empty();
    }
  }

  /**
   * Ends a reading.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} with all faults, if there is any
   */
  void check() {
    if (!faults.isEmpty()) {
      throw new VicinalException(ErrorCode.INVALID_ARGUMENT, String.join(". Also, ", faults));
    }
  }

  boolean hasFaults() {
    return !faults.isEmpty();
  }
}
