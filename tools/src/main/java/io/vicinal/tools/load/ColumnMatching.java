package io.vicinal.tools.load;

import io.vicinal.api.Attribute;
import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.TableColumn;
import io.vicinal.api.TypeText;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.arrow.ColumnNames;
import io.vicinal.arrow.Faults;
import io.vicinal.tools.files.DataSet;
import io.vicinal.tools.files.FileKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Which column of the files feeds which of a collection: that of the same name, in any letter case,
 * unless {@code --key} or {@code --vector} names another.
 */
final class ColumnMatching {
  private final DataSet data;
  private final CollectionSpec collection;
  private final List<String> unused;
  private final Map<String, String> sources = new HashMap<>();

  private ColumnMatching(DataSet data, CollectionSpec collection) {
    this.data = data;
    this.collection = collection;
    this.unused = new ArrayList<>(data.names());
  }

  /**
   * The names of the files' columns by those of the collection.
   *
   * @param notes is told of the columns that only one side has
   * @throws VicinalException naming every column that records need and the files lack
   */
  static Map<String, String> of(
      DataSet data,
      CollectionSpec collection,
      TableOptions options,
      TextColumns texts,
      Consumer<String> notes) {
    ColumnMatching matching = new ColumnMatching(data, collection);
    texts.sources().forEach(matching::feed);
    matching.match(options, texts.fields());
    matching.report(texts.fields(), notes);
    return matching.sources;
  }

  /** As {@link #of}, for files that may lack any column. No column feeds a computed field. */
  static Map<String, String> partial(
      DataSet data, CollectionSpec collection, TableOptions options, Set<String> computed) {
    ColumnMatching matching = new ColumnMatching(data, collection);
    matching.match(options, computed);
    matching.sources.keySet().removeAll(computed);
    return matching.sources;
  }

  private void match(TableOptions options, Set<String> computed) {
    CollectionSchema schema = collection.schema();
    unused.removeAll(TableOptions.resolve("--ignore", options.ignored(), data));
    List<String> key = TableOptions.resolve("--key", options.key(), data);
    List<String> vectors = TableOptions.resolve("--vector", options.vectors(), data);
    if (data.kind() == FileKind.NPY) {
      // An array has no names of its own.
      key = data.names().subList(0, 1);
      vectors = data.names().subList(1, 2);
    }
    List<String> keyNames = schema.key().names();
    // A verification matches documents, which lack the number of a chunk, with the schema of
    // chunks.
    boolean isOfDocuments = Chunking.in(schema).isPresent() && key.size() == keyNames.size() - 1;
    assign("--key", key, isOfDocuments ? keyNames.subList(0, key.size()) : keyNames);
    assign(
        "--vector",
        vectors,
        schema.vectorFields().stream()
            .map(VectorField::name)
            .filter(name -> !computed.contains(name))
            .toList());
    List<String> names = schema.layout().order();
    names.stream().filter(unused::contains).toList().forEach(name -> feed(name, name));
    names.forEach(name -> ColumnNames.match(name, unused).ifPresent(source -> feed(name, source)));
  }

  /** Columns with the names of their targets go to these, and the rest to the rest in order. */
  private void assign(String flag, List<String> given, List<String> targets) {
    if (given.stream().allMatch(name -> ColumnNames.match(name, targets).isPresent())
        && (given.isEmpty() || flag.equals("--vector") || given.size() == targets.size())) {
      return;
    }
    List<String> others = new ArrayList<>(collection.schema().layout().order());
    others.removeAll(targets);
    boolean taken = data.kind() != FileKind.NPY && !Collections.disjoint(given, others);
    if (given.size() != targets.size() || taken) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "%s %s, but '%s' exists and has %s for that; expected as many columns of %s, which are no"
                  .formatted(flag, given, collection.name(), targets, data.path())
              + " other fields of it, or another collection");
    }
    List<String> open = new ArrayList<>(targets);
    List<String> rest = new ArrayList<>();
    for (String source : given) {
      Optional<String> target =
          ColumnNames.match(source, open)
              .filter(name -> name.equals(source) || !given.contains(name));
      if (target.isPresent()) {
        feed(target.get(), source);
        open.remove(target.get());
      } else {
        rest.add(source);
      }
    }
    for (int i = 0; i < rest.size(); i++) {
      feed(open.get(i), rest.get(i));
    }
  }

  private void feed(String target, String source) {
    if (sources.putIfAbsent(target, source) == null) {
      unused.remove(source);
    }
  }

  private void report(Set<String> computed, Consumer<String> notes) {
    Faults missing = new Faults();
    List<String> nulls = new ArrayList<>();
    for (TableColumn column : collection.schema().columns()) {
      if (!sources.containsKey(column.name())
          && !computed.contains(column.name())
          && !hasSourceOf(column)) {
        if (column.nullable()) {
          nulls.add(column.name());
        } else {
          String fault = "no column '" + column.name() + "'; expected " + expected(column);
          missing.add(column.name(), ErrorCode.INVALID_ARGUMENT, fault);
        }
      }
    }
    missing.check(
        "%s, whose columns are %s, lacks what '%s' needs:"
            .formatted(data.path(), data.names(), collection.name()));
    unused.removeIf(ColumnNames::isLeftoverIndex);
    if (!unused.isEmpty()) {
      notes.accept("left out, as '" + collection.name() + "' has no such fields: " + unused);
    }
    if (!nulls.isEmpty()) {
      notes.accept("null in these records, as " + data.path() + " has no such columns: " + nulls);
    }
    Chunking.in(collection.schema())
        .filter(chunking -> nulls.contains(chunking.vector()) && !nulls.contains(chunking.text()))
        .map(ColumnMatching::unembedded)
        .ifPresent(notes);
    for (String field : nulls) {
      String text = SourceProperties.lenientColumn(collection.schema(), field).orElse(null);
      if (text != null && sources.containsKey(text)) {
        notes.accept(
            "no search by '%s' will find these records; pass --embed %s=%s and import them again"
                .formatted(field, text, field));
      }
    }
  }

  private boolean hasSourceOf(TableColumn column) {
    CollectionSchema schema = collection.schema();
    return column.nullable()
        && SourceProperties.find(schema, column.name())
            .filter(source -> sources.containsKey(source.column()))
            .isPresent();
  }

  private static String unembedded(Chunking chunking) {
    return "no search by vector will find these chunks; pass --embed %s=%s, or import documents"
        .formatted(chunking.text(), chunking.vector());
  }

  private String expected(TableColumn column) {
    if (column instanceof VectorField field) {
      return "vectors of dimension " + field.dimension() + ", or --vector with their column";
    }
    String type = TypeText.format(((Attribute) column).type());
    return collection.schema().key().names().contains(column.name())
        ? "a primary-key of type " + type + ", or --key with its column"
        : "one of type " + type + ", as it is NOT NULL";
  }
}
