package io.vicinal.core.filter;

import io.vicinal.core.attribute.SortKeys;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.complex.MapVector;
import org.apache.arrow.vector.complex.StructVector;

/** The values of a field of a struct, or under a key of a map, as values of the outer rows. */
final class InnerValues implements FieldValues {
  private static final int NONE = -1;

  private final FieldValues inner;

  /** Where among the inner values that of a row is, or {@link #NONE}. */
  private final IntUnaryOperator position;

  private InnerValues(FieldValues inner, IntUnaryOperator position) {
    this.inner = inner;
    this.position = position;
  }

  /** The values at a path, which is not empty, into a column of structs or maps. */
  static InnerValues of(FieldVector column, List<String> path) {
    String step = path.get(0);
    List<String> rest = path.subList(1, path.size());
    if (column instanceof StructVector structs) {
      return new InnerValues(
          FieldValues.of(structs.getChild(step), rest), row -> structs.isNull(row) ? NONE : row);
    }
    MapVector maps = (MapVector) column;
    StructVector entries = (StructVector) maps.getDataVector();
    IntPredicate isKey =
        new AttributeValues(entries.getChild(MapVector.KEY_NAME)).test(order -> order == 0, step);
    return new InnerValues(
        FieldValues.of(entries.getChild(MapVector.VALUE_NAME), rest),
        row -> maps.isNull(row) ? NONE : firstEntry(maps, row, isKey));
  }

  private static int firstEntry(MapVector maps, int row, IntPredicate isKey) {
    for (int i = maps.getElementStartIndex(row); i < maps.getElementEndIndex(row); i++) {
      if (isKey.test(i)) {
        return i;
      }
    }
    return NONE;
  }

  @Override
  public boolean isNull(int row) {
    int at = position.applyAsInt(row);
    return at == NONE || inner.isNull(at);
  }

  @Override
  public IntPredicate test(IntPredicate onOrder, Object literal) {
    return outer(inner.test(onOrder, literal));
  }

  @Override
  public IntPredicate isIn(List<Object> literals, boolean wanted) {
    return outer(inner.isIn(literals, wanted));
  }

  @Override
  public IntPredicate startsWith(String prefix, boolean wanted) {
    return outer(inner.startsWith(prefix, wanted));
  }

  @Override
  public IntPredicate testText(Predicate<String> test) {
    return outer(inner.testText(test));
  }

  @Override
  public IntPredicate contains(Object literal, boolean wanted) {
    return outer(inner.contains(literal, wanted));
  }

  @Override
  public int testCost() {
    return inner.testCost();
  }

  @Override
  public byte[] sortKey(int row) {
    int at = position.applyAsInt(row);
    return at == NONE ? SortKeys.ofNull() : inner.sortKey(at);
  }

  @Override
  public void elementKeys(int row, Consumer<byte[]> keys) {
    int at = position.applyAsInt(row);
    if (at != NONE) {
      inner.elementKeys(at, keys);
    }
  }

  @Override
  public Optional<byte[]> literalKey(Object literal) {
    return inner.literalKey(literal);
  }

  private IntPredicate outer(IntPredicate test) {
    return row -> {
      int at = position.applyAsInt(row);
      return at != NONE && test.test(at);
    };
  }
}
