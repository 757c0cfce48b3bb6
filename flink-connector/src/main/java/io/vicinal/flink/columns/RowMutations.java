package io.vicinal.flink.columns;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Condition;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ElementType;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.SparseField;
import io.vicinal.api.SparseVector;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.MergeRules;
import io.vicinal.flink.MutationConverter;
import io.vicinal.flink.batch.DirectConverter;
import io.vicinal.flink.columns.TableColumns.Column;
import io.vicinal.flink.documents.DocumentConverter;
import io.vicinal.formats.mapping.UnavailableValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.data.RowData;
import org.apache.flink.types.RowKind;
import org.jspecify.annotations.Nullable;

/**
 * Rows of a changelog as changes: {@code +I} and {@code +U} upsert, {@code -D} and {@code -U}
 * delete.
 *
 * <p>The sink does not ask for {@code -U}, and mostly gets none. Where the planner lets it through,
 * as behind a filter, it may be all that tells that a row left the query: the {@code +U} that would
 * replace the row does not pass the filter. Where both come, they come in this order and are
 * written in it (decision 0070).
 */
public final class RowMutations
    implements MutationConverter<RowData>, DirectConverter<RowData>, DocumentConverter {
  private static final long serialVersionUID = 1L;

  private final TableColumns table;
  private final WriteMode mode;

  @SuppressWarnings("serial") // Set.copyOf gives a serializable one.
  private final Set<String> unlisted;

  private final Removals removals;
  private transient @Nullable Binding binding;

  /**
   * Columns by their duty in the collection; those of the key are in neither list.
   *
   * @param text the column that is chunked, if rows are documents
   */
  private record Binding(
      CollectionSchema schema,
      @Nullable String text,
      RowKey key,
      List<VectorColumn> vectors,
      List<SparseColumn> sparse,
      List<ValueColumn> attributes,
      RowUpserts upserts) {}

  private record VectorColumn(VectorField field, int position, ElementType components) {
    DenseVector read(RowData row, RecordId id) {
      return ApiValues.vector(row.getArray(position), components, i -> field.nullComponent(i, id));
    }
  }

  private record SparseColumn(String name, int position, SparseRows rows) {
    SparseVector read(RowData row, RowKey key) {
      try {
        return rows.read(row, position);
      } catch (VicinalException e) {
        throw new VicinalException(
            e.code(),
            "record %s, sparse vector field '%s': %s".formatted(key.id(row), name, e.getMessage()));
      }
    }
  }

  private record ValueColumn(String name, ApiValues.Getter getter) {
    @Nullable Object read(RowData row, RowKey key) {
      try {
        return getter.get(row);
      } catch (VicinalException e) {
        throw new VicinalException(
            e.code(), "record %s, attribute '%s': %s".formatted(key.id(row), name, e.getMessage()));
      }
    }
  }

  /**
   * For the rows of a table.
   *
   * @param unlisted the columns that the statement leaves out and Flink fills with nulls; a patch
   *     or a merge leaves their fields alone
   */
  public RowMutations(TableColumns table, WriteMode mode, Set<String> unlisted) {
    this(table, mode, unlisted, new Removals(Set.of()));
  }

  /** The same, with deletes that may carry versions. */
  public RowMutations(TableColumns table, WriteMode mode, Set<String> unlisted, Removals removals) {
    this.removals = removals;
    this.table = table;
    this.mode = mode;
    this.unlisted = Set.copyOf(unlisted);
  }

  @Override
  public boolean writesDocuments(CollectionSchema collection) {
    return DocumentTables.isOfDocuments(table.key(), collection);
  }

  /**
   * Matches the table with a collection, or with its documents.
   *
   * @throws ValidationException if the rows do not fit
   */
  public TableBinding bind(CollectionSchema schema) {
    List<String> written = table.names().stream().filter(name -> !unlisted.contains(name)).toList();
    if (mode == WriteMode.UPSERT) {
      TableBinding.warnIfUnversioned(schema, written);
    }
    if (removals.areVersioned() && schema.tombstoneRetention().isEmpty()) {
      throw Misfits.of(
          "sink.versioned-deletes, but the collection remembers no deletes; expected a version"
              + " field and the property 'tombstone-retention'");
    }
    TableBinding columns = TableBinding.ofWritten(table, schema, mode);
    Optional<String> obstacle =
        mode == WriteMode.MERGE ? MergeRules.obstacle(schema, written) : Optional.empty();
    if (obstacle.isPresent()) {
      throw Misfits.of("merges of the columns " + written + ": " + obstacle.get());
    }
    if (mode == WriteMode.MERGE) {
      TableBinding.warnIfDeletingOthers(schema, written);
    }
    return columns;
  }

  @Override
  public void open(CollectionSchema schema) {
    binding = binding(schema, null);
  }

  @Override
  public void openForDocuments(CollectionSchema chunks, Chunking chunking) {
    binding = binding(chunking.documents(chunks), chunking.text());
  }

  @Override
  public boolean lacksText(String textColumn) {
    return mode == WriteMode.UPSERT
        && (!table.names().contains(textColumn) || unlisted.contains(textColumn));
  }

  private Binding binding(CollectionSchema schema, @Nullable String text) {
    TableBinding columns = bind(schema);
    RowKey key = new RowKey(columns, table.columns());
    List<RowUpserts.Source> sources = new ArrayList<>(List.of(ids(columns, key)));
    List<VectorColumn> vectors = new ArrayList<>();
    List<SparseColumn> sparse = new ArrayList<>();
    List<ValueColumn> attributes = new ArrayList<>();
    for (int i = 0; i < table.columns().size(); i++) {
      Column column = table.columns().get(i);
      TableColumn target = columns.target(column.name());
      if (target.name().equals(schema.idColumn())
          || (mode != WriteMode.UPSERT && unlisted.contains(column.name()))) {
        continue;
      }
      DirectColumn direct;
      if (target instanceof VectorField field) {
        ElementType components = ColumnTypes.components(column.type()).orElseThrow();
        vectors.add(new VectorColumn(field, i, components));
        direct = new DirectColumn.Components(field, components);
      } else if (target instanceof SparseField) {
        SparseColumn vector = new SparseColumn(target.name(), i, SparseRows.of(column));
        sparse.add(vector);
        direct = new DirectColumn.Sparse(row -> vector.read(row, key));
      } else {
        AttributeType type = ((Attribute) target).type();
        ValueColumn value =
            new ValueColumn(target.name(), ApiValues.getter(column.type(), i, type));
        if (!columns.key().contains(column.name())) {
          attributes.add(value);
        }
        direct =
            DirectColumn.ofAttribute(
                column.type(), type, row -> Objects.requireNonNull(value.read(row, key)));
      }
      boolean isVersion = schema.versionField().equals(Optional.of(target.name()));
      sources.add(new RowUpserts.Source(i, target.name(), isVersion || !target.nullable(), direct));
    }
    return new Binding(schema, text, key, vectors, sparse, attributes, new RowUpserts(sources));
  }

  private RowUpserts.Source ids(TableBinding columns, RowKey key) {
    CollectionSchema schema = columns.schema();
    int first = table.names().indexOf(columns.key().get(0));
    boolean asItIs =
        !schema.key().isDerived()
            && ColumnTypes.fits(
                table.columns().get(first).type(), schema.key().columns().get(0).type());
    DirectColumn ids = asItIs ? DirectColumn.ofId(schema.idType()) : new DirectColumn.Ids(key);
    return new RowUpserts.Source(first, schema.idColumn(), true, ids);
  }

  @Override
  public Mutation convert(RowData row) {
    Binding bound = bound();
    RecordId id = bound.key().id(row);
    return switch (row.getRowKind()) {
      case INSERT, UPDATE_AFTER -> {
        removals.requireRaisedVersion(id, bound.schema(), column -> value(column, row, bound));
        yield change(record(row, id, bound), bound);
      }
      case UPDATE_BEFORE, DELETE ->
          mode == WriteMode.MERGE ? unmerge(row, id, bound) : retraction(row, id, bound);
    };
  }

  @Override
  public long measure(RowData row) {
    return mode == WriteMode.UPSERT && !removals.awaitsUpdate()
        ? bound().upserts().measure(row)
        : NOT_DIRECT;
  }

  @Override
  public boolean holds(RowData row, UnavailableValue placeholder) {
    return bound().upserts().holds(row, placeholder);
  }

  @Override
  public void write(RowData row, VectorSchemaRoot batch, int index) {
    bound().upserts().write(row, batch, index);
  }

  private Binding bound() {
    return Objects.requireNonNull(binding, "a row before open");
  }

  private Mutation change(VectorRecord record, Binding bound) {
    if (mode == WriteMode.UPSERT) {
      return new Mutation.Upsert(record);
    }
    // A null vector is among them, so that it is removed or refused, and not passed over.
    Set<String> nulls = new HashSet<>();
    bound.vectors().forEach(column -> nulls.add(column.field().name()));
    bound.sparse().forEach(column -> nulls.add(column.name()));
    bound.attributes().forEach(column -> nulls.add(column.name()));
    nulls.removeAll(record.vectors().keySet());
    nulls.removeAll(record.sparseVectors().keySet());
    nulls.removeAll(record.attributes().keySet());
    return mode == WriteMode.MERGE
        ? new Mutation.Merge(record, nulls, Condition.NONE)
        : new Mutation.Patch(record, nulls, Condition.NONE);
  }

  /**
   * Takes back what a statement of merges wrote, and keeps what other streams did. It is a patch,
   * so it inserts nothing. The version is compared, and never cleared: that would be the oldest.
   */
  private Mutation unmerge(RowData row, RecordId id, Binding bound) {
    Set<String> cleared = new HashSet<>();
    for (VectorColumn column : bound.vectors()) {
      if (column.field().nullable()) {
        cleared.add(column.field().name());
      } else if (row.getRowKind() == RowKind.DELETE) {
        return delete(row, id, bound);
      }
    }
    bound.sparse().forEach(column -> cleared.add(column.name()));
    Map<String, Object> version = new HashMap<>();
    for (ValueColumn column : bound.attributes()) {
      if (bound.schema().versionField().equals(Optional.of(column.name()))) {
        Optional.ofNullable(column.read(row, bound.key()))
            .ifPresent(value -> version.put(column.name(), value));
      } else if (bound.schema().attribute(column.name()).nullable()) {
        cleared.add(column.name());
      } else if (row.getRowKind() == RowKind.DELETE && column.name().equals(bound.text())) {
        // A document cannot be without its required text, as a record cannot without such a vector.
        return delete(row, id, bound);
      }
    }
    return new Mutation.Patch(new VectorRecord(id, Map.of(), version), cleared, Condition.NONE);
  }

  /** A statement of patches owns its attributes and sparse vectors, and not the record. */
  private Mutation retraction(RowData row, RecordId id, Binding bound) {
    if (mode == WriteMode.UPSERT) {
      return delete(row, id, bound);
    }
    Set<String> cleared = new HashSet<>();
    bound.sparse().forEach(column -> cleared.add(column.name()));
    bound.attributes().forEach(column -> cleared.add(column.name()));
    return new Mutation.Patch(new VectorRecord(id, Map.of(), Map.of()), cleared, Condition.NONE);
  }

  private Mutation delete(RowData row, RecordId id, Binding bound) {
    return removals.of(row.getRowKind(), id, bound.schema(), column -> value(column, row, bound));
  }

  private static @Nullable Object value(String name, RowData row, Binding bound) {
    for (ValueColumn column : bound.attributes()) {
      if (column.name().equals(name)) {
        return column.read(row, bound.key());
      }
    }
    return null;
  }

  private static VectorRecord record(RowData row, RecordId id, Binding bound) {
    Map<String, DenseVector> vectors = new HashMap<>();
    for (VectorColumn column : bound.vectors()) {
      if (!row.isNullAt(column.position())) {
        vectors.put(column.field().name(), column.read(row, id));
      }
    }
    Map<String, SparseVector> sparse = new HashMap<>();
    for (SparseColumn column : bound.sparse()) {
      if (!row.isNullAt(column.position())) {
        sparse.put(column.name(), column.read(row, bound.key()));
      }
    }
    Map<String, Object> attributes = new HashMap<>();
    for (ValueColumn column : bound.attributes()) {
      Object value = column.read(row, bound.key());
      if (value != null) {
        attributes.put(column.name(), value);
      }
    }
    return new VectorRecord(id, vectors, sparse, attributes);
  }
}
