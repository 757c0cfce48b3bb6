package io.vicinal.formats.debezium;

import io.vicinal.api.Mutation;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.encoding.ExtendedJson;
import io.vicinal.formats.mapping.AbsentColumns.Shape;
import io.vicinal.formats.mapping.FieldMapping;
import io.vicinal.formats.mapping.RecordIds;
import io.vicinal.formats.options.FormatOptions;
import io.vicinal.formats.options.FormatOptions.WriteMode;
import io.vicinal.formats.value.PlainValues;
import io.vicinal.formats.value.Refusal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts the events of Debezium's MongoDB connector to changes. Their documents are strings of
 * {@link ExtendedJson}, and so is the {@code _id} in their key, which calls it {@code id}.
 */
public final class MongoEvents {
  /** The field that holds a document's id. */
  public static final String ID = "_id";

  private static final String KEY_FIELD = "id";
  private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9]\\d*)(\\.\\d+)?(E-?\\d+)?");
  private static final Pattern STRING_OR_OBJECT = Pattern.compile("(?s)\".*\"|\\{\\s*\".*}");

  private final RecordIds ids;
  private final FieldMapping mapping;
  private final WriteMode mode;
  private final Set<String> renamed;

  /** Creates a converter that maps documents with the given mapping. */
  public MongoEvents(FormatOptions options, RecordIds ids, FieldMapping mapping) {
    this.ids = ids;
    this.mapping = mapping;
    this.mode = options.writeMode;
    this.renamed = options.renames.keySet();
  }

  /** Whether a key has the form of theirs, and an id that no table's would be. */
  public static boolean looksLikeKey(@Nullable Object key) {
    return idIn(key) instanceof CharSequence text && STRING_OR_OBJECT.matcher(text).matches();
  }

  /** Whether a key has the form of theirs for a number, which a table's may have, too. */
  public static boolean mayBeNumericKey(@Nullable Object key) {
    return idIn(key) instanceof CharSequence text && NUMBER.matcher(text).matches();
  }

  /** A key of theirs, with the plain {@code _id}; a compound one gives its parts. */
  public static @Nullable Object key(@Nullable Object key) {
    if (!(idIn(key) instanceof CharSequence text)) {
      return key;
    }
    Object id = read("the key", text);
    return id == null || id instanceof Map ? id : Map.of(ID, id);
  }

  /**
   * The key of a flattened document, under the name that the document has for it. Any other key is
   * returned as it is.
   */
  public static @Nullable Object flattenedKey(@Nullable Object key, Map<?, ?> row) {
    Object id = idIn(key);
    return id != null && id.equals(row.get(ID)) && !row.containsKey(KEY_FIELD)
        ? Map.of(ID, id)
        : key;
  }

  /** Renames a key's only field from {@code id} to {@code _id}. Returns any other key unchanged. */
  public static @Nullable Object asDocumentKey(@Nullable Object key) {
    Object id = idIn(key);
    return id == null ? key : Map.of(ID, id);
  }

  /** Returns whether a field holds a document's id. */
  public static boolean isId(String field) {
    return field.equals(ID);
  }

  private static @Nullable Object idIn(@Nullable Object key) {
    return key instanceof Map<?, ?> fields && fields.size() == 1 ? fields.get(KEY_FIELD) : null;
  }

  /** Returns the change that an event stands for. */
  public Mutation change(@Nullable Object serializedKey, Map<?, ?> envelope) {
    Object key = key(serializedKey);
    Object op = envelope.get("op");
    return switch (String.valueOf(op)) {
      case "c", "r" -> write(key, document("after", envelope), Shape.OBJECT);
      case "u" ->
          envelope.get("after") == null
              ? write(key, changedFields(envelope), Shape.CHANGES)
              : write(key, document("after", envelope), Shape.OBJECT);
      case "d" -> mapping.delete(ids.ofTombstone(key), before(envelope));
      default -> throw Refusal.at("field 'op'", Refusal.of(op, "Debezium's c, r, u or d"));
    };
  }

  /** A deleted document comes only with a {@code capture.mode} that has pre-images. */
  private Map<?, ?> before(Map<?, ?> envelope) {
    return envelope.get("before") == null || !mapping.versionsDeletes()
        ? Map.of()
        : mapping.flatten(document("before", envelope));
  }

  private Mutation write(@Nullable Object key, Map<?, ?> document, Shape shape) {
    WriteMode how = shape == Shape.CHANGES ? WriteMode.PATCH : mode;
    Map<Object, @Nullable Object> fields = new LinkedHashMap<>(document);
    if (key == null) {
      key = fields.get(ID) == null ? null : Map.of(ID, fields.get(ID));
    }
    if (fields.get(ID) instanceof Map<?, ?> parts) {
      fields.remove(ID);
      fields.putAll(parts);
    }
    Map<?, ?> row = mapping.withJsonStringsQuoted(mapping.flatten(fields, how));
    return mapping.change(ids.ofKey(key, row), row, how, shape);
  }

  /** The top-level fields that an update has set, and those that it has removed as nulls. */
  private Map<?, ?> changedFields(Map<?, ?> envelope) {
    if (!(envelope.get("updateDescription") instanceof Map<?, ?> update)) {
      throw partial("an update without 'after' and 'updateDescription'");
    }
    Map<Object, @Nullable Object> changed = new LinkedHashMap<>();
    if (update.get("updatedFields") != null) {
      changed.putAll(document("updatedFields", update));
    }
    elements(update.get("removedFields")).forEach(path -> changed.put(path, null));
    changed.keySet().forEach(path -> requireWhole(String.valueOf(path), changed));
    for (Object truncated : elements(update.get("truncatedArrays"))) {
      requireWhole(PlainValues.fields("a truncated array", truncated).get("field") + ".$", changed);
    }
    return changed;
  }

  /** A patch replaces whole columns, and cannot tell which nested ones an update has dropped. */
  private void requireWhole(String path, Map<?, ?> changed) {
    String root = path.split("\\.", 2)[0];
    boolean inColumn = !root.equals(path) && mapping.takes(root, changed);
    boolean nearColumn =
        renamed.stream().anyMatch(source -> overlap(source.replaceAll("\\[(\\d+)]", ".$1"), path));
    if (inColumn || (nearColumn && !renamed.contains(path))) {
      throw partial("an update of " + Refusal.show(path) + " without the rest of its document");
    }
  }

  private static boolean overlap(String first, String second) {
    return (first + ".").startsWith(second.replace(".$", "") + ".")
        || second.startsWith(first + ".");
  }

  private static VicinalException partial(String found) {
    return Refusal.of(
        found
            + "; expected Debezium's capture.mode to be change_streams_update_full. If it is, the"
            + " document has been deleted since, and this message can be set aside");
  }

  private static List<?> elements(@Nullable Object array) {
    return Objects.requireNonNullElse(PlainValues.elements(array), List.of());
  }

  private static Map<?, ?> document(String field, Map<?, ?> parent) {
    String place = "field '" + field + "'";
    Object value = parent.get(field);
    return PlainValues.fields(
        place, value instanceof CharSequence text ? read(place, text) : value);
  }

  private static @Nullable Object read(String place, CharSequence text) {
    try {
      return ExtendedJson.read(text);
    } catch (VicinalException e) {
      throw Refusal.at(place, e);
    }
  }
}
