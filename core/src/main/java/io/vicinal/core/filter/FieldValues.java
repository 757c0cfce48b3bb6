package io.vicinal.core.filter;

import io.vicinal.api.filter.FieldReference;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.core.attribute.IndexedField;
import io.vicinal.core.attribute.RowKeys;
import io.vicinal.core.attribute.SortKeys;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.RowVerifier;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.segment.ColumnKeys;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import org.apache.arrow.vector.FieldVector;

/** The values of a field in the rows of a row group. Every test is no where the value is null. */
interface FieldValues {
  /** The values of a field, which a binding has checked. */
  static FieldValues of(FieldReference field, RowGroup rowGroup) {
    return of(rowGroup.column(field.name()), field.path());
  }

  /** The values at a path into a column, which a binding has checked. */
  static FieldValues of(FieldVector column, List<String> path) {
    if (ArrowSchemas.isJson(column.getField())) {
      return new JsonValues(column, path);
    }
    return path.isEmpty() ? new AttributeValues(column) : InnerValues.of(column, path);
  }

  /** The keys of a field in some rows, each of which is verified when it is read. */
  static RowKeys keys(Rows rows, IndexedField field) {
    return new ColumnKeys(rows, rowGroup -> keys(rowGroup, field));
  }

  private static ObjIntConsumer<Consumer<byte[]>> keys(RowGroup rowGroup, IndexedField field) {
    FieldValues values = of(field.reference(), rowGroup);
    IntConsumer verify = new RowVerifier().ofColumns(rowGroup, List.of(field.reference().name()));
    return (keys, row) -> {
      verify.accept(row);
      switch (field.kind()) {
        case VALUE -> keys.accept(values.sortKey(row));
        case ELEMENTS -> values.elementKeys(row, keys);
      }
    };
  }

  /** Whether there is no value. */
  boolean isNull(int row);

  /** Tests how the value is ordered relative to the literal: negative, zero or positive. */
  IntPredicate test(IntPredicate onOrder, Object literal);

  /** Tests whether "the value is one of the literals" has the answer wanted. */
  IntPredicate isIn(List<Object> literals, boolean wanted);

  /** Tests whether "the text starts with the prefix" has the answer wanted. */
  IntPredicate startsWith(String prefix, boolean wanted);

  /** Tests the value if it is text. */
  IntPredicate testText(Predicate<String> test);

  /** Tests whether "the list contains the literal" has the answer wanted. */
  IntPredicate contains(Object literal, boolean wanted);

  /** About what a test of one row costs, in rows that are read from an index. */
  int testCost();

  /** The {@linkplain SortKeys key} of a value, or of its absence. */
  byte[] sortKey(int row);

  /** Hands over the keys of the elements of a list that a literal can equal. */
  void elementKeys(int row, Consumer<byte[]> keys);

  /** The key of a literal; empty if no key is ordered as the literal is. */
  Optional<byte[]> literalKey(Object literal);
}
