package io.vicinal.formats.mapping;

import io.vicinal.formats.options.FormatOptions;
import io.vicinal.formats.value.PlainValues;
import io.vicinal.formats.value.Remedy;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Guesses by name and value which fields mark a row as deleted. A guess never deletes a record. The
 * row is refused instead, or causes a warning if the sign is weak, because ignoring the field would
 * keep the record searchable.
 */
public final class FlagGuesses {
  private static final Set<String> DELETE_WORDS = Set.of("delete", "deleted", "remove", "removed");
  private static final int KEPT_NAMES = 1_000;

  /** As in {@code product.deleted}, {@code ProductRemoved} and {@code DELETE_ITEM}. */
  private static final Pattern DELETE_IN_NAME =
      Pattern.compile(
          "(?<![A-Za-z])(delete|remove)d?(?![a-z])|(Delete|Remove)d?(?![a-z])"
              + "|(?<![A-Z])(DELETE|REMOVE)D?(?![A-Z])");

  /** A name that ends in the verb, or in its version: not {@code delete_button_shown}. */
  private static final Pattern DELETE_EVENT =
      Pattern.compile("(?i)(?!.*(un|not)[-_.]?delete)\\S*deleted?([-_./]?v?\\d+)?");

  /** With a subject in the past tense, or DynamoDB's word: not a shopper's {@code remove}. */
  private static final Pattern REMOVAL_EVENT = Pattern.compile("REMOVE|(?i)\\S+removed");

  /** One name, as {@code DELETE_ITEM}: not a sentence, and not {@code remove_background}. */
  private static final Pattern DELETE_OPERATION =
      Pattern.compile("(?i)(?!.*(un|not)[-_.]?delete)(?=.*delete)\\S+|\\S+removed");

  /** Objects that tell of their message, where others tell of an author or a parent. */
  private static final Pattern ENVELOPE =
      Pattern.compile("(?i)_*(meta(data)?|head(ers?)?|cdc|change|event|envelope)");

  /**
   * A field that may mark a delete.
   *
   * @param strong whether it most likely speaks of the record, and not of a click or an order
   */
  public record Sign(String path, Object value, boolean strong) {}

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
  public boolean isFlag(String name) {
    return kind(name) == Kind.FLAG;
  }

  boolean isOperation(String name) {
    return kind(name) == Kind.OPERATION;
  }

  /** The strongest sign in a field or in the objects that it holds. */
  public Optional<Sign> find(String name, @Nullable Object value) {
    return find(name, value, true);
  }

  private Optional<Sign> find(String path, @Nullable Object value, boolean ofMessage) {
    if (value == null) {
      return Optional.empty();
    }
    if (!PlainValues.isSimple(value) && value instanceof Map<?, ?> fields) {
      boolean isEnvelope = ofMessage && ENVELOPE.matcher(lastName(path)).matches();
      return fields.entrySet().stream()
          .flatMap(each -> find(path + "." + each.getKey(), each.getValue(), isEnvelope).stream())
          .max(Comparator.comparing(Sign::strong));
    }
    boolean namesDelete =
        (kind(path) == Kind.EVENT || kind(path) == Kind.OPERATION)
            && value instanceof String name
            && DELETE_IN_NAME.matcher(name).find();
    if (!namesDelete && !marksDelete(path, value)) {
      return Optional.empty();
    }
    return Optional.of(new Sign(path, value, ofMessage && isStrong(path, value)));
  }

  private boolean isStrong(String path, Object value) {
    String name = value.toString().strip();
    return kind(path) == Kind.EVENT
        ? isDeleteEvent(path, name)
        : marksDelete(path, value) || DELETE_OPERATION.matcher(name).matches();
  }

  private static boolean isDeleteEvent(String path, String name) {
    return DELETE_EVENT.matcher(name).matches()
        || (lastName(path).toLowerCase(Locale.ROOT).contains("event")
            && REMOVAL_EVENT.matcher(name).matches());
  }

  private static String lastName(String path) {
    return path.substring(path.lastIndexOf('.') + 1);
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

  /** Returns the advice for a top-level field that may mark a delete. */
  public static Remedy remedy(String name, @Nullable Object value) {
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
    String name = lastName(path);
    return Stream.of(Kind.values())
        .filter(kind -> kind.names.matcher(name).matches())
        .findFirst()
        .orElseThrow();
  }
}
