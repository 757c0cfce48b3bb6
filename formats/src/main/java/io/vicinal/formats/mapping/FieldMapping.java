package io.vicinal.formats.mapping;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Condition;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCategory;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.SparseVector;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.TombstoneRules;
import io.vicinal.formats.convert.AttributeValues;
import io.vicinal.formats.convert.FieldAliases;
import io.vicinal.formats.convert.FieldNames;
import io.vicinal.formats.convert.VectorValues;
import io.vicinal.formats.encoding.FlatteningFields;
import io.vicinal.formats.mapping.AbsentColumns.Shape;
import io.vicinal.formats.options.Ambiguities;
import io.vicinal.formats.options.FormatOptions;
import io.vicinal.formats.options.FormatOptions.JsonStrings;
import io.vicinal.formats.options.FormatOptions.UnknownFields;
import io.vicinal.formats.options.FormatOptions.WriteMode;
import io.vicinal.formats.value.JsonValues;
import io.vicinal.formats.value.PlainValues;
import io.vicinal.formats.value.Refusal;
import io.vicinal.formats.value.Remedy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Fills the fields of a collection from those of a message, by name. */
public final class FieldMapping {
  private final CollectionSchema schema;
  private final Ambiguities ambiguities;
  private final VectorValues vectors;
  private final UnavailableValue unavailable;
  private final Map<String, AttributeValues> attributes = new HashMap<>();

  /** From the names of a message to those of the collection. */
  private final Map<String, String> targets = new HashMap<>();

  private final FieldNames sources;

  /** Flags, and what the options drop: no unknown fields, though they fill no column. */
  private final FieldNames passedOver;

  private final FieldNames dropped;
  private final MappingListener listener;
  private final FieldAliases aliases;

  /** The fields that options name, which are no aliases. */
  private final FieldNames claimed;

  private final FieldPaths paths;
  private final UnknownFieldRules unknownFields;
  private final MappingWarnings warnings;
  private final AbsentColumns absent;

  /** The field or path that fills each column. */
  private final Map<String, String> renamedFrom = new HashMap<>();

  /** See {@link #declare}. */
  private List<String> declared = List.of();

  private final boolean guessesJsonStrings;
  private final boolean ignoresUnknown;

  /** Creates the mapping to one schema. */
  public FieldMapping(
      FormatOptions options,
      CollectionSchema schema,
      MappingListener listener,
      Ambiguities ambiguities,
      FieldAliases aliases) {
    this.aliases = aliases;

    this.ambiguities = ambiguities;
    this.listener = listener;
    this.dropped = FieldNames.of(options.ignoredFields);
    this.schema = schema;
    this.ignoresUnknown = options.unknownFields == UnknownFields.IGNORE;
    this.vectors = new VectorValues(options, ambiguities);
    this.unavailable = new UnavailableValue(options.unavailableValue);
    schema
        .attributes()
        .forEach(column ->
            attributes.put(
                column.name(), new AttributeValues(options, column, ambiguities, aliases)));
    Set<String> names = new TreeSet<>(schema.fieldNames());
    names.remove(schema.idColumn());
    options.renames.forEach((source, target) -> checkRename(source, target, names));
    options.unitsOfFields.keySet().forEach(this::checkUnit);
    names.removeAll(options.renames.values());
    options.ignoredFields.forEach(names::remove);
    if (options.idField.isPresent() && schema.key().isDerived()) {
      names.removeAll(schema.key().names());
    }
    names.forEach(name -> targets.put(name, name));
    targets.putAll(options.renames);
    this.sources = FieldNames.of(targets.keySet());
    Set<String> passed = new HashSet<>(options.ignoredFields);
    passed.addAll(List.of(FlatteningFields.DELETED, FlatteningFields.OPERATION));
    options.deleteField.ifPresent(passed::add);
    this.passedOver = FieldNames.of(passed);
    Set<String> named = new HashSet<>(options.renames.keySet());
    options.idField.ifPresent(named::add);
    options.deleteField.ifPresent(named::add);
    this.paths = new FieldPaths(named, targets.keySet(), unavailable);
    this.claimed = FieldNames.of(Stream.concat(named.stream(), passed.stream()).toList());
    this.unknownFields =
        new UnknownFieldRules(options, schema, sources, targets.values(), listener, ambiguities);
    names.removeAll(schema.key().names());
    names.removeIf(name -> ColumnRoles.of(schema, name) == ColumnRoles.Role.COMPUTED);
    this.warnings = new MappingWarnings(options, names);
    Set<String> filled = new TreeSet<>(targets.values());
    filled.removeAll(schema.key().names());
    this.absent = new AbsentColumns(options, schema, filled, ambiguities);
    filled.forEach(column -> renamedFrom.put(column, options.sourceOf(column)));
    this.guessesJsonStrings =
        options.jsonStrings.isEmpty()
            && attributes.values().stream().anyMatch(AttributeValues::holdsJson);
  }

  /** Returns the tracker of options and columns that no message has matched. */
  public MappingWarnings warnings() {
    return warnings;
  }

  /** Takes the fields that the next message has by its type, although it may leave them out. */
  public void declare(List<String> fields) {
    declared = fields;
  }

  /** Whether the message has a column's field by its type, or the field that its path begins in. */
  private boolean implies(String column, Map<?, ?> fields) {
    String source = renamedFrom.getOrDefault(column, column);
    return FieldPaths.hasRootOf(source, fields.keySet())
        || FieldPaths.hasRootOf(source, declared)
        || declared.stream().anyMatch(field -> column.equals(target(field, fields)));
  }

  /** Returns the check for columns that a message lacks. */
  public AbsentColumns absentColumns() {
    return absent;
  }

  /** The fields of a message with the nested values that options name. */
  public Map<?, ?> flatten(Map<?, ?> fields) {
    return flatten(fields, WriteMode.UPSERT);
  }

  /**
   * The same of a database's row, whose columns come whole: a patch, which a placeholder also makes
   * of it, has to clear what a column has lost.
   */
  public Map<?, ?> flatten(Map<?, ?> row, WriteMode mode) {
    Map<?, ?> flat = paths.isEmpty() ? row : withPathsIntoAliases(row, paths.flatten(row));
    return !paths.isEmpty() && (mode != WriteMode.UPSERT || hasPlaceholder(flat))
        ? paths.withMissingAsNull(row, flat)
        : flat;
  }

  /** A path that begins with a column's name also leads into the column's other names. */
  private Map<?, ?> withPathsIntoAliases(Map<?, ?> row, Map<?, ?> flattened) {
    Map<String, String> others = aliases.byParent().getOrDefault(List.of(), Map.of());
    if (others.isEmpty()) {
      return flattened;
    }
    Map<Object, @Nullable Object> flat = new LinkedHashMap<>(flattened);
    row.forEach((field, value) -> {
      String column = sources.aliased(String.valueOf(field), row, others);
      if (column != null && value != null && paths.leadsInto(column)) {
        Map<?, ?> lifted = new LinkedHashMap<>(paths.flatten(Map.of(column, value)));
        lifted.remove(column);
        lifted.forEach(flat::putIfAbsent);
      }
    });
    return flat;
  }

  /** Whether any field holds Debezium's placeholder, also one that is dropped. */
  public boolean hasPlaceholder(Map<?, ?> fields) {
    for (Object value : fields.values()) {
      if (unavailable.is(value)) {
        return true;
      }
    }
    return false;
  }

  /** Whether a field of a message goes to the collection. */
  public boolean takes(Object field, Map<?, ?> fields) {
    return target(field, fields) != null;
  }

  /** Whether it goes to a dense or sparse vector. */
  public boolean takesAsVector(Object field, Map<?, ?> fields) {
    String target = target(field, fields);
    return target != null && !attributes.containsKey(target);
  }

  /** The column that a field of a message fills, or null. */
  public @Nullable String target(Object field, Map<?, ?> fields) {
    Map<String, String> others = aliases.byParent().getOrDefault(List.of(), Map.of());
    if (!others.isEmpty() && claimed.match(String.valueOf(field), fields) == null) {
      String column = sources.aliased(String.valueOf(field), fields, others);
      if (column != null) {
        // A column that takes no field of its own name takes none of its other names.
        return column.equals(targets.get(column)) ? column : null;
      }
    }
    String exact = targets.get(field);
    if (exact != null) {
      return exact;
    }
    String source = sources.match(String.valueOf(field), fields);
    return source == null ? null : targets.get(source);
  }

  /** The fields that go to the collection and hold Debezium's placeholder. */
  public List<?> unavailable(Map<?, ?> fields) {
    List<Object> lacking = new ArrayList<>();
    for (Map.Entry<?, ?> field : fields.entrySet()) {
      if (unavailable.is(field.getValue()) && takes(field.getKey(), fields)) {
        lacking.add(field.getKey());
      }
    }
    return lacking;
  }

  /**
   * The fields of a message in JSON, whose strings are JSON values where those of other formats are
   * JSON texts. One that holds an object or an array may be either: it is how jsonb comes.
   */
  public Map<?, ?> withJsonStringsQuoted(Map<?, ?> fields) {
    Map<Object, @Nullable Object> quoted = null;
    for (Map.Entry<?, ?> field : guessesJsonStrings ? fields.entrySet() : Map.of().entrySet()) {
      if (field.getValue() instanceof String text && holdsJson(field.getKey(), fields)) {
        if (JsonValues.embedded(text) != null && !unavailable.is(text)) {
          ambiguities.refuseOrWarn(
              FormatOptions.JSON_STRINGS,
              Refusal.at("field '" + field.getKey() + "'", jsonInString(text)));
        }
        quoted = quoted == null ? new LinkedHashMap<>(fields) : quoted;
        quoted.put(field.getKey(), unavailable.is(text) ? text : JsonValues.write(text));
      }
    }
    return quoted == null ? fields : quoted;
  }

  private boolean holdsJson(Object field, Map<?, ?> fields) {
    AttributeValues column = attributes.get(target(field, fields));
    return column != null && column.holdsJson();
  }

  private static VicinalException jsonInString(String text) {
    return Refusal.advising(
        "%s is a string of JSON; expected %s if it is jsonb or the like, or else %s",
        Refusal.show(text),
        Remedy.set(FormatOptions.JSON_STRINGS, JsonStrings.PARSE),
        Remedy.set(FormatOptions.JSON_STRINGS, JsonStrings.KEEP));
  }

  /** What an update lacks did not change, so a patch of the rest is all of it. */
  public Mutation patchWithout(List<?> lacking, RecordIds.Found id, Map<?, ?> fields) {
    Map<?, ?> rest = new LinkedHashMap<>(fields);
    lacking.forEach(rest::remove);
    Parts parts = new Parts();
    lacking.forEach(field -> parts.unchanged.add(Objects.requireNonNull(target(field, fields))));
    return change(id, rest, WriteMode.PATCH, Shape.ROW, parts);
  }

  /** The change, which is not yet checked against the schema. In a patch a null removes. */
  public Mutation change(RecordIds.Found id, Map<?, ?> fields, WriteMode mode, Shape shape) {
    return change(id, fields, mode, shape, new Parts());
  }

  private Mutation change(
      RecordIds.Found id, Map<?, ?> fields, WriteMode mode, Shape shape, Parts parts) {
    List<String> unknown = new ArrayList<>();
    for (Map.Entry<?, ?> field : fields.entrySet()) {
      String source = String.valueOf(field.getKey());
      String target = target(source, fields);
      if (target != null) {
        parts.add(source, target, field.getValue());
      } else if (!id.fields().contains(source)
          && !paths.marksEmpty(source)
          && passedOver.match(source, fields) == null) {
        unknown.add(source);
        listener.ignored(source);
      } else if (dropped.match(source, fields) != null) {
        listener.ignored(source);
      }
    }
    Predicate<String> has =
        column -> parts.has(column) || parts.unchanged.contains(column) || implies(column, fields);
    if (!unknown.isEmpty()) {
      aliases.unknownAmong(fields);
      unknownFields.check(
          unknown, fields, id.id(), mode, parts::has, () -> absent.lackedBy(shape, has));
    }
    absent.check(new AbsentColumns.Fields(id.id(), fields, unknown, shape), has);
    warnings.note(fields, unknown);
    VectorRecord record = new VectorRecord(id.id(), parts.dense, parts.sparse, parts.values);
    return switch (mode) {
      case UPSERT -> new Mutation.Upsert(record);
      case PATCH -> new Mutation.Patch(record, parts.nulls, Condition.NONE);
      case MERGE -> new Mutation.Merge(record, parts.nulls, Condition.NONE);
    };
  }

  /** Returns whether the collection remembers deletes with their versions. */
  public boolean versionsDeletes() {
    return schema.tombstoneRetention().isPresent();
  }

  /** The delete of a row, with the row's version if the collection remembers deletes. */
  public Mutation.Delete delete(RecordId id, Map<?, ?> row) {
    return TombstoneRules.ofStream(schema, id, column -> value(column, row));
  }

  private @Nullable Object value(String column, Map<?, ?> row) {
    Parts parts = new Parts();
    for (Map.Entry<?, ?> field : row.entrySet()) {
      if (column.equals(target(field.getKey(), row))) {
        parts.add(String.valueOf(field.getKey()), column, field.getValue());
      }
    }
    return parts.values.get(column);
  }

  private void checkUnit(String column) {
    if (!attributes.containsKey(column)) {
      throw FormatOptions.refused(
          FormatOptions.UNIT_OF_FIELD + column,
          "names no column; expected one of " + new TreeSet<>(attributes.keySet()));
    }
  }

  private static void checkRename(String source, String target, Set<String> names) {
    if (!names.contains(target)) {
      throw FormatOptions.refused(
          FormatOptions.RENAME + source,
          ("is '%s'; expected one of %s (the option '%s' names the id). If the collection's column"
                  + " was renamed, give the option its new name")
              .formatted(target, names, FormatOptions.ID_FIELD));
    }
  }

  /** A record while it is put together. */
  private final class Parts {
    final Map<String, DenseVector> dense = new HashMap<>();
    final Map<String, SparseVector> sparse = new HashMap<>();
    final Map<String, Object> values = new LinkedHashMap<>();
    final Set<String> nulls = new HashSet<>();

    /** The columns for which the message has Debezium's placeholder. */
    final List<String> unchanged = new ArrayList<>();

    boolean has(String target) {
      return dense.containsKey(target)
          || sparse.containsKey(target)
          || values.containsKey(target)
          || nulls.contains(target);
    }

    void add(String source, String target, @Nullable Object value) {
      AttributeValues column = attributes.get(target);
      try {
        if (value == null) {
          addNull(target);
        } else if (column != null) {
          put(values, target, column.of(value));
        } else {
          addVector(target, value);
        }
      } catch (VicinalException e) {
        VicinalException refusal = Refusal.at("field '" + source + "'", e);
        if (!ignoresUnknown || !isOtherCase(source) || e.category() != ErrorCategory.USER) {
          throw refusal;
        }
        // It has the column's name in another letter case, and may be an unknown field.
        ambiguities.refuseOrWarn(FormatOptions.IGNORE_FIELDS, refusal);
      }
    }

    private boolean isOtherCase(String source) {
      return !targets.containsKey(source)
          && targets.keySet().stream().anyMatch(source::equalsIgnoreCase);
    }

    private void addNull(String target) {
      if (!has(target)) {
        nulls.add(target);
      }
    }

    private <V> void put(Map<String, V> part, String target, V value) {
      FieldNames.putOnce(part, target, value);
      nulls.remove(target);
    }

    /** Protobuf has no null for an array, and sends an empty one. */
    private void addVector(String target, Object value) {
      Optional<VectorField> field = schema.findVectorField(target);
      if (field.isEmpty()) {
        put(sparse, target, vectors.sparse(value));
      } else if (field.get().nullable() && PlainValues.size(value) == 0) {
        addNull(target);
      } else {
        put(dense, target, vectors.dense(value));
      }
    }
  }
}
