package io.vicinal.tools.anonymize;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.ColumnProperties;
import io.vicinal.tools.parquet.ExportedTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Applies rules to the records of a collection, and to its definition. For one thread. */
public final class Anonymizer {
  private final CollectionSchema source;
  private final Map<String, TableColumn> columns = new LinkedHashMap<>();
  private final List<Map.Entry<String, Rewrite>> rewrites = new ArrayList<>();
  private final Map<String, VectorNoise> noise = new HashMap<>();
  private final List<NestedRewrite> paths = new ArrayList<>();
  private final Set<String> changed = new HashSet<>();
  private final Set<String> warnings = new LinkedHashSet<>();
  private final ExportedTable table;

  /** The new key, if the rules may make two keys equal: an import would lose one of the rows. */
  private @Nullable String rowNumber;

  private long rows;

  private record Target(Rule rule, ValuePath path) {}

  /**
   * Binds the rules to the columns.
   *
   * @param selected the columns to export, with those of the key
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if one names nothing, does not suit
   *     the type, or names values that another does
   */
  public Anonymizer(CollectionSpec collection, List<String> selected, List<Rule> rules) {
    source = collection.schema();
    for (TableColumn column :
        source.columns().stream()
            .sorted(Comparator.comparingInt(each -> selected.indexOf(each.name())))
            .toList()) {
      if (selected.contains(column.name())) {
        columns.put(column.name(), column);
      } else {
        changed.add(column.name());
      }
    }
    List<Target> targets = targets(rules, source);
    targets.forEach(this::bind);
    List<ValuePath> named = targets.stream().map(Target::path).toList();
    List<String> kept =
        columns.values().stream().flatMap(column -> UnchangedValues.of(column, named)).toList();
    if (!rules.isEmpty() && !kept.isEmpty()) {
      warnings.add("exported unchanged: " + String.join(", ", kept));
    }
    if (rowNumber != null) {
      columns.put(rowNumber, new Attribute(rowNumber, ScalarType.INT64, false));
      warnings.add("the primary key no longer tells rows apart; the new one is " + rowNumber);
    }
    if (!rules.isEmpty() && !columns.values().stream().allMatch(Attribute.class::isInstance)) {
      warnings.add("vectors identify their records and reveal their content, with noise too");
    }
    table =
        rules.isEmpty() && selected.equals(source.layout().order())
            ? ExportedTable.of(collection)
            : describe(collection);
  }

  /** Those of keys come last, the innermost first: the others go by the names as they were. */
  private static List<Target> targets(List<Rule> rules, CollectionSchema schema) {
    List<Target> targets = new ArrayList<>();
    for (Rule rule : rules) {
      ValuePath path = ValuePath.of(rule, schema.layout().order());
      int keys = path.steps().indexOf(ValuePath.Step.KEYS);
      if (keys >= 0 && (!rule.hashes() || keys < path.steps().size() - 1)) {
        throw rule.invalid("keys must stay distinct; expected '@key' at the end of a --hash");
      }
      for (Target other : targets) {
        if (path.overlaps(other.path())) {
          throw rule.invalid(other.rule() + " names the same values; expected one rule for each");
        }
      }
      targets.add(new Target(rule, path));
    }
    targets.sort(
        Comparator.comparing((Target each) -> each.path().namesKeys())
            .thenComparingInt(each -> -each.path().steps().size()));
    return targets;
  }

  private void bind(Target target) {
    Rule rule = target.rule();
    String name = target.path().first().name();
    ValuePath within = target.path().rest();
    TableColumn column = columns.get(name);
    if (column == null) {
      throw rule.invalid(
          "the column is dropped, or not among --columns; expected one rule for each value");
    } else if (rule.drops() && within.isEmpty()) {
      columns.remove(name);
    } else if (rule.treatment() instanceof VectorNoise added) {
      if (!(column instanceof VectorField) || !within.isEmpty()) {
        throw rule.invalid("expected a column of dense vectors");
      }
      noise.put(name, added);
    } else if (column instanceof Attribute attribute) {
      NestedRewrite path = new NestedRewrite(rule);
      Rewrite rewrite = path.of(attribute.type(), within);
      paths.add(path);
      rewrites.add(Map.entry(name, rewrite));
      columns.put(name, new Attribute(name, rewrite.type(), attribute.nullable()));
    } else {
      throw rule.invalid("not for vectors; expected --drop of the column, or --noise if dense");
    }
    changed.add(name);
    if (source.key().names().contains(name) && !rule.hashes()) {
      rowNumber = source.systemColumn("row_number");
    }
  }

  private ExportedTable describe(CollectionSpec collection) {
    List<TableColumn> all = List.copyOf(columns.values());
    if (all.stream().noneMatch(VectorField.class::isInstance)) {
      return new ExportedTable(all, Optional.empty());
    }
    CollectionSchema schema =
        CollectionSchema.ofTable(
            all, rowNumber == null ? source.key().names() : List.of(rowNumber));
    Map<String, String> comments = new HashMap<>(source.layout().comments());
    comments.keySet().retainAll(columns.keySet());
    schema =
        schema.withLayout(
            schema.layout().withComments(comments).withProperties(searchProperties(schema)));
    schema =
        source
            .versionField()
            .filter(name -> rowNumber == null && !changed.contains(name))
            .map(schema::withVersionField)
            .orElse(schema);
    schema =
        source
            .partitionKey()
            .filter(columns::containsKey)
            .map(schema::withPartitionKey)
            .orElse(schema);
    return ExportedTable.of(collection.withSchema(schema));
  }

  /** The properties that searches need. Others may tell where the records came from. */
  private Map<String, String> searchProperties(CollectionSchema schema) {
    Map<String, String> properties = new HashMap<>(source.layout().properties());
    properties
        .keySet()
        .retainAll(
            schema.layout().order().stream()
                .flatMap(column -> ColumnProperties.names(column).stream())
                .toList());
    // An anonymized text is not the one that a vector was made of.
    for (VectorField field : schema.vectorFields()) {
      properties.remove(ColumnProperties.source(field.name()));
      properties.remove(ColumnProperties.mode(field.name()));
    }
    return properties;
  }

  /** What the results of {@link #apply} fit. */
  public ExportedTable table() {
    return table;
  }

  /** Whether the order of the records would give away keys that the rules hide. */
  public boolean hidesKey() {
    return source.key().names().stream().anyMatch(changed::contains);
  }

  /** What the file will still reveal. */
  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  /**
   * The next record as it is exported.
   *
   * @throws VicinalException naming the record, if a rule does not suit a value in its JSON
   */
  public VectorRecord apply(VectorRecord record) {
    if (changed.isEmpty()) {
      return record;
    }
    Map<String, Object> values = values(record);
    if (rowNumber != null) {
      values.put(rowNumber, rows);
    }
    Map<String, DenseVector> vectors = new HashMap<>(record.vectors());
    noise.forEach(
        (name, added) -> vectors.computeIfPresent(name, (same, vector) -> added.addTo(vector)));
    RecordId id =
        table
            .collection()
            .map(collection -> collection.schema().key())
            .map(key -> key.id(key.names().stream().map(values::get).toList()))
            .orElse(RecordId.of(rows));
    rows++;
    return new VectorRecord(id, vectors, record.sparseVectors(), values).only(columns.keySet());
  }

  private Map<String, Object> values(VectorRecord record) {
    Map<String, Object> values = new HashMap<>(record.attributes());
    if (!source.key().isDerived()) {
      values.put(source.idColumn(), source.key().values(record.id()).get(0));
    }
    try {
      for (Map.Entry<String, Rewrite> each : rewrites) {
        values.computeIfPresent(each.getKey(), (name, value) -> each.getValue().apply(value));
      }
    } catch (VicinalException e) {
      throw new VicinalException(e.code(), "record " + record.id() + ": " + e.getMessage(), e);
    }
    return values;
  }

  /**
   * To be called after the last record.
   *
   * @throws VicinalException if a path into a map, JSON or a variant led to no value
   */
  public void finish() {
    if (rows > 0) {
      paths.forEach(NestedRewrite::requireMatched);
    }
  }
}
