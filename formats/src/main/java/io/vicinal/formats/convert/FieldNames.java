package io.vicinal.formats.convert;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.options.FormatOptions;
import io.vicinal.formats.options.FormatOptions.UnknownFields;
import io.vicinal.formats.value.Refusal;
import io.vicinal.formats.value.Remedy;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Matches the field names of a message against the known names. Letter case matters only where two
 * names differ in nothing else.
 */
public final class FieldNames {
  private final Set<String> names;

  private FieldNames(Set<String> names) {
    this.names = names;
  }

  /** Creates a matcher for the given known names. */
  public static FieldNames of(Collection<String> names) {
    return new FieldNames(Set.copyOf(names));
  }

  /**
   * The name that a field of a message stands for, or null.
   *
   * @param fields all of the message: one that is spelled exactly keeps its name to itself
   */
  public @Nullable String match(String source, Map<?, ?> fields) {
    if (names.contains(source)) {
      return source;
    }
    String match = null;
    for (String name : names) {
      if (name.equalsIgnoreCase(source) && !fields.containsKey(name)) {
        if (match != null) {
          throw ambiguous(List.of(match, name), source);
        }
        match = name;
      }
    }
    return match != null && source.equals(find(match, fields)) ? match : null;
  }

  /** The name that a field stands for as one of some aliases, or null. */
  public @Nullable String aliased(String source, Map<?, ?> fields, Map<String, String> aliases) {
    if (aliases.containsKey(source) || aliases.isEmpty() || names.contains(source)) {
      return aliases.get(source);
    }
    String alias = new FieldNames(aliases.keySet()).match(source, fields);
    return alias == null ? null : aliases.get(alias);
  }

  /** Stores the value of a column or a field, which a message may have under two names. */
  public static <V> void putOnce(Map<String, V> values, String name, V value) {
    V other = values.put(name, value);
    if (other != null && !other.equals(value)) {
      throw Refusal.advising(
          "another field has a different value for '%s'; expected one of the two fields, or the"
              + " other in %s",
          name, Remedy.option(FormatOptions.IGNORE_FIELDS));
    }
  }

  /** What a message calls the field of that name, or null if it has none. */
  public static @Nullable String find(String name, Map<?, ?> fields) {
    if (fields.containsKey(name)) {
      return name;
    }
    String found = null;
    for (Object field : fields.keySet()) {
      if (field instanceof String source && source.equalsIgnoreCase(name)) {
        if (found != null) {
          throw ambiguous(List.of(found, source), name);
        }
        found = source;
      }
    }
    return found;
  }

  /**
   * Returns the error for an unknown field, which advises adding a column or ignoring the field.
   */
  public VicinalException unknown(String source, @Nullable Object value) {
    Remedy ignore = Remedy.waive(FormatOptions.UNKNOWN_FIELDS, UnknownFields.IGNORE);
    return unknown(
        source, value, Remedy.of("or a new column for it, or %s if it is to be dropped", ignore));
  }

  /** Returns the error for an unknown field, with the given remedy. */
  public VicinalException unknown(String source, @Nullable Object value, Remedy remedy) {
    return Refusal.withCode(
        ErrorCode.UNKNOWN_FIELD,
        Remedy.of(
            "unknown field %s with %s; expected one of %s, %s",
            Refusal.show(source), Refusal.show(value), new TreeSet<>(names), remedy));
  }

  private static VicinalException ambiguous(List<String> candidates, String name) {
    return Refusal.of(
        ("%s differ from '%s' in letter case only; expected the exact name, or an option '%sFIELD'"
                + " for the one that is meant")
            .formatted(new TreeSet<>(candidates), name, FormatOptions.RENAME));
  }
}
