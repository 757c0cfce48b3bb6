package io.vicinal.core.segment;

import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.IndexFault;
import io.vicinal.core.index.IndexFormat;
import io.vicinal.core.index.IndexInput;
import io.vicinal.core.index.IndexOutput;
import io.vicinal.core.index.VerifyOptions;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Stores the rows of a segment by primary key. See docs/format/keys.md. */
final class KeyFormat implements IndexFormat<KeyColumn, KeyIndex> {
  static final String STEM = "keys";

  private static final String EXTENSION = "idx";

  /** The keys of so many rows are sorted in memory. */
  private final int runRows;

  KeyFormat(int runRows) {
    this.runRows = runRows;
  }

  @Override
  public String name() {
    return "keys";
  }

  @Override
  public List<String> requiredExtensions() {
    return List.of(EXTENSION);
  }

  @Override
  public KeyIndex write(KeyColumn column, BuildOptions options, IndexOutput output) {
    int count = column.rows().count();
    if (count <= runRows) {
      KeyIndex keys = sort(column, 0, count);
      output.write(
          EXTENSION, (directory, name, owner) -> keys.write(directory, column.type(), owner));
      return keys;
    }
    try (KeyRuns runs = new KeyRuns(output)) {
      for (int from = 0; from < count; from += runRows) {
        options.beforeRow().run();
        runs.add(sort(column, from, Math.min(count, from + runRows)));
      }
      output.write(
          EXTENSION,
          (directory, name, owner) ->
              KeyIndex.write(directory, column.type(), owner, runs.size(), runs::merge));
    }
    return open(column, output.written());
  }

  private static KeyIndex sort(KeyColumn column, int from, int to) {
    int[] rows = IntStream.range(from, to).filter(column.exists()).toArray();
    return KeyIndex.of(Arrays.stream(rows).mapToLong(column::key).toArray(), rows);
  }

  @Override
  public KeyIndex open(KeyColumn column, IndexInput input) {
    return KeyIndex.open(
        input.file(EXTENSION), column.type(), input.owner(), column.rows().count());
  }

  /** Every key must lead to a row with its id. One fault is enough to start from. */
  @Override
  public List<IndexFault> verify(KeyColumn column, IndexInput input, VerifyOptions options) {
    return open(column, input)
        .firstFault(column.rows().count(), column::key, options.mustFind())
        .stream()
        .map(fault -> new IndexFault(input.name(EXTENSION), fault))
        .toList();
  }
}
