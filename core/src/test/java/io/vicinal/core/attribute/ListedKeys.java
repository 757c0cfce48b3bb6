package io.vicinal.core.attribute;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** Gives an index the keys that a function lists for each row. */
public record ListedKeys(int rows, IntFunction<List<byte[]>> keysOfRow) implements RowKeys {
  @Override
  public void forEach(int row, Consumer<byte[]> keys) {
    keysOfRow.apply(row).forEach(keys);
  }
}
