package io.vicinal.formats;

import io.vicinal.formats.Suggestion.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Words for people, with the options that they advise for programs. Both are made in one step, so
 * they agree, and nothing that the words quote of a message can pass for advice.
 */
record Remedy(String text, List<Suggestion> suggestions) {
  static final Remedy NONE = of("");

  /** As {@link String#formatted}; parts that are remedies bring their suggestions along. */
  static Remedy of(String template, Object... parts) {
    List<Suggestion> suggestions = new ArrayList<>();
    Object[] words = parts.clone();
    for (int i = 0; i < parts.length; i++) {
      if (parts[i] instanceof Remedy part) {
        words[i] = part.text;
        suggestions.addAll(part.suggestions);
      }
    }
    return new Remedy(template.formatted(words), List.copyOf(suggestions));
  }

  /** A value of an option, in words that go behind "expected". */
  static Remedy set(String option, String value) {
    return of(new Suggestion(option, Optional.of(value), Kind.READING));
  }

  static Remedy set(String option, Enum<?> choice) {
    return set(option, FormatOptions.nameOf(choice));
  }

  /** As {@link #set}, for a choice that lifts a check. */
  static Remedy waive(String option, Enum<?> choice) {
    return of(new Suggestion(option, Optional.of(FormatOptions.nameOf(choice)), Kind.WAIVER));
  }

  /** An option whose value only the user knows. */
  static Remedy option(String option) {
    return of(new Suggestion(option, Optional.empty(), Kind.READING));
  }

  private static Remedy of(Suggestion suggestion) {
    String value = suggestion.value().map(each -> " to be '" + each + "'").orElse("");
    return new Remedy("the option '" + suggestion.option() + "'" + value, List.of(suggestion));
  }

  Remedy or(Remedy other) {
    return of("%s, or %s", this, other);
  }

  boolean includes(Remedy other) {
    return suggestions.containsAll(other.suggestions);
  }
}
