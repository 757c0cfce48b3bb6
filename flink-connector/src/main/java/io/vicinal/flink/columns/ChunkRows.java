package io.vicinal.flink.columns;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DocumentKey;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.ReplaceRules;
import io.vicinal.flink.MutationConverter;
import io.vicinal.flink.columns.TableColumns.Column;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.utils.JoinedRowData;
import org.apache.flink.table.data.utils.ProjectedRowData;
import org.apache.flink.table.types.logical.ArrayType;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.RowType;
import org.jspecify.annotations.Nullable;

/**
 * Turns rows that carry an array of their chunks into replacements of documents.
 *
 * <p>Each element is joined with the other columns of its row, as {@code UNNEST} would, and is then
 * converted like a row of the collection's own table.
 */
public final class ChunkRows implements MutationConverter<RowData> {
  private static final long serialVersionUID = 1L;

  private final TableColumns table;
  private final int position;
  private final LogicalType element;
  private final Removals removals;
  private transient @Nullable Binding binding;

  /**
   * How elements become rows of chunks.
   *
   * @param shared shows the columns that every chunk shares
   * @param fields read an element's fields, which follow those columns
   * @param inner the columns after the shared ones; the last numbers the chunks if no field does
   * @param number the index of the chunk's number among those
   */
  private record Binding(
      CollectionSchema schema,
      RowMutations chunks,
      ProjectedRowData shared,
      List<RowData.FieldGetter> fields,
      List<Column> inner,
      int number) {}

  private ChunkRows(TableColumns table, int position, LogicalType element, Removals removals) {
    this.table = table;
    this.position = position;
    this.element = element;
    this.removals = removals;
  }

  /**
   * For a table with the chunks in that column.
   *
   * @throws ValidationException unless that is an array of rows or of texts
   */
  public static ChunkRows of(TableColumns table, String column, Removals removals) {
    int position = table.names().indexOf(column);
    if (position >= 0
        && table.columns().get(position).type() instanceof ArrayType array
        && (array.getElementType() instanceof RowType
            || array.getElementType().is(LogicalTypeFamily.CHARACTER_STRING))) {
      return new ChunkRows(table, position, array.getElementType(), removals);
    }
    throw Misfits.of(
        "chunks in the column '%s'; expected an ARRAY<ROW<…>> or an ARRAY<STRING> among %s"
            .formatted(column, table.columns()));
  }

  @Override
  public boolean writesDocuments(CollectionSchema collection) {
    return false;
  }

  /** Refuses a collection that the rows do not fit, with a {@link ValidationException}. */
  public void requireFits(CollectionSchema schema) {
    Binding unused = bind(schema);
  }

  @Override
  public void open(CollectionSchema schema) {
    binding = bind(schema);
  }

  private Binding bind(CollectionSchema schema) {
    String number = documentKey(schema).chunkColumn().name();
    Optional<Chunking> chunking = DocumentTables.chunking(schema);
    List<Column> inner = new ArrayList<>(fields(chunking));
    List<RowData.FieldGetter> getters = new ArrayList<>();
    inner.forEach(
        field -> getters.add(RowData.createFieldGetter(field.type().copy(true), getters.size())));
    if (inner.stream().map(Column::name).noneMatch(number::equals)) {
      inner.add(new Column(number, new IntType()));
    }
    RowMutations chunks =
        new RowMutations(flattened(inner, schema), WriteMode.UPSERT, Set.of(), removals);
    // The sink embeds chunks that come without their vector.
    chunks.open(
        chunking
            .map(Chunking::vector)
            .map(
                name -> SchemaChange.applyAll(schema, List.of(new SchemaChange.MakeNullable(name))))
            .orElse(schema));
    int[] outer = IntStream.range(0, table.columns().size()).filter(i -> i != position).toArray();
    int numberAt = inner.stream().map(Column::name).toList().indexOf(number);
    return new Binding(schema, chunks, ProjectedRowData.from(outer), getters, inner, numberAt);
  }

  private DocumentKey documentKey(CollectionSchema schema) {
    DocumentKey key;
    try {
      key = DocumentKey.of(schema);
    } catch (VicinalException e) {
      throw new ValidationException(e.getMessage(), e);
    }
    if (!Set.copyOf(table.key()).equals(Set.copyOf(key.ofDocuments().names()))) {
      throw Misfits.of(
          "primary key %s for rows that list their chunks; expected that of a document, %s"
              .formatted(table.key(), key.ofDocuments().names()));
    }
    return key;
  }

  private List<Column> fields(Optional<Chunking> chunking) {
    if (element instanceof RowType row) {
      return row.getFields().stream()
          .map(field -> new Column(field.getName(), field.getType()))
          .toList();
    }
    if (chunking.isEmpty()) {
      throw Misfits.of(
          "chunks as texts in %s; expected a collection with the property 'chunking.text'"
              .formatted(table.columns().get(position)));
    }
    return List.of(new Column(chunking.get().text(), element));
  }

  private TableColumns flattened(List<Column> inner, CollectionSchema schema) {
    List<Column> columns = new ArrayList<>(table.columns());
    Column array = columns.remove(position);
    columns.addAll(inner);
    Set<String> names = new HashSet<>();
    for (Column column : columns) {
      if (!names.add(column.name())) {
        throw Misfits.of(
            "column '%s', which each chunk in '%s' has too; expected it only in the chunks"
                .formatted(column.name(), array.name()));
      }
    }
    return new TableColumns(columns, schema.key().names(), table.vectors());
  }

  @Override
  public Mutation convert(RowData row) {
    Binding bound = Objects.requireNonNull(binding, "a row before open");
    Mutation document = bound.chunks().convert(chunk(row, withoutFields(bound), bound));
    if (document instanceof Mutation.Delete delete) {
      return new Mutation.Replace(delete.id(), List.of(), delete.version());
    }
    if (row.isNullAt(position) || row.getArray(position).size() == 0) {
      VectorRecord shared = ((Mutation.Upsert) document).record();
      return new Mutation.Replace(
          shared.id(), List.of(), ReplaceRules.version(bound.schema(), shared));
    }
    ArrayData array = row.getArray(position);
    List<VectorRecord> chunks = new ArrayList<>();
    for (int i = 0; i < array.size(); i++) {
      if (array.isNullAt(i)) {
        throw new VicinalException(
            ErrorCode.INVALID_RECORD,
            "Cannot replace the document of %s: element %d of '%s' is null; expected a chunk"
                .formatted(document.id(), i + 1, table.names().get(position)));
      }
      Mutation chunk = bound.chunks().convert(chunk(row, fieldsOf(array, i, bound), bound));
      chunks.add(((Mutation.Upsert) chunk).record());
    }
    return Mutation.Replace.by(chunks);
  }

  private static RowData chunk(RowData row, RowData fields, Binding bound) {
    return new JoinedRowData(row.getRowKind(), bound.shared().replaceRow(row), fields);
  }

  private RowData fieldsOf(ArrayData array, int index, Binding bound) {
    int count = bound.fields().size();
    RowData given =
        element instanceof RowType
            ? array.getRow(index, count)
            : GenericRowData.of(array.getString(index));
    GenericRowData fields = new GenericRowData(bound.inner().size());
    for (int i = 0; i < fields.getArity(); i++) {
      fields.setField(i, i < count ? bound.fields().get(i).getFieldOrNull(given) : (Object) index);
    }
    return fields;
  }

  /** Chunk 0 with the shared columns alone, which stands for its document. */
  private static RowData withoutFields(Binding bound) {
    Object zero =
        switch (bound.inner().get(bound.number()).type().getTypeRoot()) {
          case TINYINT -> (byte) 0;
          case SMALLINT -> (short) 0;
          case BIGINT -> 0L;
          default -> 0;
        };
    GenericRowData fields = new GenericRowData(bound.inner().size());
    fields.setField(bound.number(), zero);
    return fields;
  }
}
