package io.vicinal.flink.cdc;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Condition;
import io.vicinal.api.DenseVector;
import io.vicinal.api.Mutation;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.Printable;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.rules.TombstoneRules;
import io.vicinal.flink.MutationConverter;
import io.vicinal.flink.documents.DocumentConverter;
import io.vicinal.protocol.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.flink.cdc.common.data.RecordData;
import org.apache.flink.cdc.common.event.DataChangeEvent;
import org.apache.flink.cdc.common.event.OperationType;
import org.apache.flink.cdc.common.schema.Column;
import org.apache.flink.cdc.common.types.DataType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The rows of a table, while it has one shape, as changes of its collection. */
final class RowConverter implements MutationConverter<RowConverter.Change>, DocumentConverter {
  private static final long serialVersionUID = 1L;
  private static final Logger LOG = LoggerFactory.getLogger(RowConverter.class);

  private final TableShape table;
  private final RecordData.FieldGetter[] key;
  private transient @Nullable Binding binding;

  /** The nullable column that is chunked, if rows are documents. */
  private transient @Nullable String text;

  /** Whether a row without a text has a record. */
  private transient boolean keepsTextlessRows;

  private transient boolean warnedOfKeptText;
  private transient boolean warnedOfNoText;

  /**
   * A row that the table has now, or has no more.
   *
   * @param gone whether it has it no more
   * @param before the row that an update has changed, if the record builds on it
   */
  record Change(RecordData row, boolean gone, @Nullable RecordData before) {
    Change(RecordData row, boolean gone) {
      this(row, gone, null);
    }
  }

  private record BoundColumn(Column column, RecordData.FieldGetter getter, Placement.Place place) {}

  private record KeyColumn(DataType column, RecordData.FieldGetter getter) {}

  private record Binding(
      CollectionSchema schema,
      List<KeyColumn> key,
      List<BoundColumn> columns,
      Map<String, AttributeType> types,
      Optional<Attribute> extra,
      boolean deletesWithoutVector,
      Values values) {}

  RowConverter(TableShape table) {
    this.table = table;
    this.key = table.key().stream().map(table::getter).toArray(RecordData.FieldGetter[]::new);
  }

  /** What an event does, in order: an update of the key removes one record and writes another. */
  List<Change> changes(DataChangeEvent event) {
    RecordData before = event.before();
    if (event.op() == OperationType.DELETE) {
      return List.of(new Change(before, true));
    }
    if (before == null || haveOneKey(before, event.after())) {
      return List.of(new Change(event.after(), false, before));
    }
    return List.of(new Change(before, true), new Change(event.after(), false));
  }

  /** Present if the {@link #changes} of an event move a document without its text. */
  Optional<MovedText> movedText(DataChangeEvent event) {
    RecordData before = event.before();
    RecordData after = event.after();
    Binding bound = binding;
    String column = text;
    if (bound == null
        || column == null
        || before == null
        || after == null
        || haveOneKey(before, after)
        || value(column, before, bound) != null
        || value(column, after, bound) != null) {
      return Optional.empty();
    }
    return Optional.of(new MovedText(id(before, bound), id(after, bound)));
  }

  private boolean haveOneKey(RecordData first, RecordData second) {
    for (RecordData.FieldGetter column : key) {
      if (!Objects.deepEquals(column.getFieldOrNull(first), column.getFieldOrNull(second))) {
        return false;
      }
    }
    return true;
  }

  @Override
  public boolean writesDocuments(CollectionSchema collection) {
    return table.isOfDocuments(collection);
  }

  @Override
  public void open(CollectionSchema schema) {
    table.requireFits(schema);
    Destination destination = table.destination();
    Placement placement = new Placement(schema, destination);
    binding =
        new Binding(
            schema,
            table.key(schema).stream()
                .map(column -> new KeyColumn(column.getType(), table.getter(column)))
                .toList(),
            table.values().stream()
                .map(column -> new BoundColumn(column, table.getter(column), placement.of(column)))
                .toList(),
            schema.attributes().stream()
                .collect(Collectors.toMap(Attribute::name, Attribute::type)),
            destination.extraColumns(),
            destination.nullVectors() == Destination.NullVectors.DELETE,
            new Values(destination.zone()));
  }

  @Override
  public void openForDocuments(CollectionSchema chunks, Chunking chunking) {
    CollectionSchema documents = chunking.documents(chunks);
    open(documents);
    text = documents.attribute(chunking.text()).nullable() ? chunking.text() : null;
    keepsTextlessRows = chunks.vectorField(chunking.vector()).nullable();
  }

  @Override
  public boolean lacksText(String textColumn) {
    return table.table().getColumn(textColumn).isEmpty();
  }

  @Override
  public Mutation convert(Change change) {
    Binding bound = Objects.requireNonNull(binding, "convert was called before open");
    RecordId id = id(change.row(), bound);
    if (change.gone()) {
      return delete(id, change.row(), bound);
    }
    Mutation written = write(id, change.row(), bound);
    return written instanceof Mutation.Delete && change.before() != null
        ? deleteOlder(id, change.before(), change.row(), bound)
        : keepingText(written, change.before(), bound);
  }

  private static Mutation.Delete delete(RecordId id, RecordData row, Binding bound) {
    return TombstoneRules.ofStream(bound.schema(), id, name -> value(name, row, bound));
  }

  /**
   * The delete of a row that has lost its vector. It has the version before the update, if that is
   * lower, since the row may get a vector again without a new version.
   */
  private static Mutation deleteOlder(
      RecordId id, RecordData before, RecordData after, Binding bound) {
    Mutation.Delete older = delete(id, before, bound);
    long version = delete(id, after, bound).version().orElse(Long.MIN_VALUE);
    return older.version().orElse(version) < version ? older : new Mutation.Delete(id);
  }

  /**
   * A lenient pipeline gives a renamed or dropped column nulls, before and after each update. Where
   * those nulls are real, the document has no text to lose.
   */
  private Mutation keepingText(Mutation change, @Nullable RecordData before, Binding bound) {
    String column = text;
    if (column == null
        || !(change instanceof Mutation.Upsert upsert)
        || upsert.record().attributes().containsKey(column)
        || (before != null && value(column, before, bound) != null)) {
      return change;
    }
    if (before == null) {
      if (!warnedOfNoText) {
        warnedOfNoText = true;
        warnOfText(change, column, "so the collection keeps no text of it");
      }
      return change;
    }
    if (!warnedOfKeptText) {
      warnedOfKeptText = true;
      warnOfText(change, column, "before or after an update, so any stored text stays");
    }
    Set<String> nulls = new HashSet<>(bound.schema().fieldNames());
    nulls.removeAll(bound.schema().key().names());
    nulls.removeAll(new Mutation.Patch(upsert.record()).fields());
    nulls.remove(column);
    return keepsTextlessRows
        ? new Mutation.Merge(upsert.record(), nulls, Condition.NONE)
        : new Mutation.Patch(upsert.record(), nulls, Condition.NONE);
  }

  private static void warnOfText(Mutation change, String column, String consequence) {
    LOG.warn(
        "The row of document {} has no text in '{}', {}. If the source has renamed the column, load"
            + " a new collection, and set 'schema.change.behavior' to 'evolve'",
        Printable.of(change.id().toString()),
        Printable.of(column),
        consequence);
  }

  private static @Nullable Object value(String name, RecordData row, Binding bound) {
    for (BoundColumn each : bound.columns()) {
      if (each.place() == Placement.Place.ATTRIBUTE && each.column().getName().equals(name)) {
        Object value = each.getter().getFieldOrNull(row);
        return value == null ? null : attribute(each.column(), value, bound);
      }
    }
    return null;
  }

  private static RecordId id(RecordData row, Binding bound) {
    PrimaryKey key = bound.schema().key();
    Values exact = bound.values().exact();
    List<@Nullable Object> values = new ArrayList<>(bound.key().size());
    for (int i = 0; i < bound.key().size(); i++) {
      KeyColumn each = bound.key().get(i);
      AttributeType type = key.columns().get(i).type();
      values.add(exact.attribute(each.column(), each.getter().getFieldOrNull(row), type));
    }
    return key.id(values);
  }

  private static Mutation write(RecordId id, RecordData row, Binding bound) {
    Map<String, DenseVector> vectors = new HashMap<>();
    Map<String, Object> attributes = new HashMap<>();
    Map<String, Object> extra = new LinkedHashMap<>();
    for (BoundColumn each : bound.columns()) {
      Column column = each.column();
      Object value = each.getter().getFieldOrNull(row);
      if (value != null) {
        switch (each.place()) {
          case VECTOR ->
              vectors.put(
                  column.getName(),
                  Vectors.of(id, column, value, bound.schema().vectorField(column.getName())));
          case ATTRIBUTE -> attributes.put(column.getName(), attribute(column, value, bound));
          case EXTRA -> extra.put(column.getName(), bound.values().plain(column.getType(), value));
        }
      } else if (each.place() == Placement.Place.VECTOR && bound.deletesWithoutVector()) {
        return new Mutation.Delete(id);
      }
    }
    if (!extra.isEmpty()) {
      attributes.put(bound.extra().orElseThrow().name(), Json.writeString(extra));
    }
    return new Mutation.Upsert(new VectorRecord(id, vectors, attributes));
  }

  private static Object attribute(Column column, Object value, Binding bound) {
    AttributeType type = Objects.requireNonNull(bound.types().get(column.getName()));
    return Objects.requireNonNull(bound.values().attribute(column.getType(), value, type));
  }
}
