package io.vicinal.formats;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells by name and value which fields look like the mark of a delete. Nothing is deleted on such a
 * guess, but a row that has one is refused, or warned of if the sign is weak: ignoring it would
 * keep the record searchable.
 */
final class FlagGuesses {
  private static final Set<String> DELETE_WORDS = Set.of("delete", "deleted", "remove", "removed");
  private static final int KEPT_NAMES = 1_000;

  /** As in {@code product.deleted}, {@code ProductRemoved} and {@code DELETE_ITEM}. */
  private static final Pattern DELETE_IN_NAME =
      Pattern.compile(
          "(?<![A-Za-z])(delete|remove)d?(?![a-z])|(Delete|Remove)d?(?![a-z])"
              + "|(?<![A-Z])(DELETE|REMOVE)D?(?![A-Z])");

  /** A field that may mark a delete. */
  record Sign(String path, Object value) {}

  /** What the last part of a field's name suggests. */
  private enum Kind {
    /** True or a time, as in {@code _delete}, {@code isDeleted} and {@code _ab_cdc_deleted_at}. */
    FLAG("_*(is_?)?(deleted?|removed|tombstone)(_?(at|flag))?|_\\w+_deleted(_at)?"),
    /** A word or its letter. */
    OPERATION("_*(cdc_?)?op(eration)?(_?type)?"),
    /** A word. */
    EVENT("_*(\\w+\\$)?(action|type|(event|change|action)([-_]?(type|name))?|detail-type)"),
    OTHER("(?s).*");

    private final Pattern names;

    Kind(String names) {
      this.names = Pattern.compile(names, Pattern.CASE_INSENSITIVE);
    }
  }

  private final Map<String, Kind> kinds = new HashMap<>();

  /** Whether a field is a flag of deletes by its name, whatever its value. */
  boolean isFlag(String name) {
    return kind(name) == Kind.FLAG;
  }

  boolean isOperation(String name) {
    return kind(name) == Kind.OPERATION;
  }

  /** Others as often tell of something else than the record, as a click or an order does. */
  boolean isStrongSign(String name, @Nullable Object value) {
    return kind(name) != Kind.EVENT && marksDelete(name, value);
  }

  /** The first sign, however weak, in a field or in the objects that it holds. */
  Optional<Sign> find(String path, @Nullable Object value) {
    if (value == null) {
      return Optional.empty();
    }
    if (!PlainValues.isSimple(value) && value instanceof Map<?, ?> fields) {
      return fields.entrySet().stream()
          .flatMap(field -> find(path + "." + field.getKey(), field.getValue()).stream())
          .findFirst();
    }
    boolean namesDelete =
        (kind(path) == Kind.EVENT || kind(path) == Kind.OPERATION)
            && value instanceof String name
            && DELETE_IN_NAME.matcher(name).find();
    return namesDelete || marksDelete(path, value)
        ? Optional.of(new Sign(path, value))
        : Optional.empty();
  }

  boolean marksDelete(String name, @Nullable Object value) {
    return value != null
        && switch (kind(name)) {
          case FLAG -> Boolean.TRUE.equals(DeleteFlags.truthOrTime(value));
          case OPERATION -> isDeleteOperation(value);
          case EVENT -> isDeleteWord(value);
          case OTHER -> false;
        };
  }

  static boolean isDeleteOperation(Object value) {
    return isDeleteWord(value)
        || (value instanceof String letter && letter.strip().equalsIgnoreCase("d"));
  }

  private static boolean isDeleteWord(Object value) {
    return value instanceof String word
        && DELETE_WORDS.contains(word.strip().toLowerCase(Locale.ROOT));
  }

  static Remedy remedy(String name, @Nullable Object value) {
    return remedy(name, value, name);
  }

  /** For a path, and the unknown field that it leads into. */
  static Remedy remedy(String path, @Nullable Object value, String field) {
    Remedy andValue =
        value instanceof String word
                && (isDeleteOperation(word) || DELETE_IN_NAME.matcher(word).find())
            ? Remedy.of(" and %s", Remedy.set(FormatOptions.DELETE_VALUE, word.strip()))
            : Remedy.NONE;
    return Remedy.of(
        "or %s%s if it marks deletes, or else %s",
        Remedy.set(FormatOptions.DELETE_FIELD, path),
        andValue,
        Remedy.set(FormatOptions.IGNORE_FIELDS, field));
  }

  private Kind kind(String path) {
    if (kinds.size() >= KEPT_NAMES) {
      kinds.clear();
    }
    return kinds.computeIfAbsent(path, FlagGuesses::guess);
  }

  private static Kind guess(String path) {
    String name = path.substring(path.lastIndexOf('.') + 1);
    return Stream.of(Kind.values())
        .filter(kind -> kind.names.matcher(name).matches())
        .findFirst()
        .orElseThrow();
  }
}
