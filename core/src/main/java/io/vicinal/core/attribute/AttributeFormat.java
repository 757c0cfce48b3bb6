package io.vicinal.core.attribute;

import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.IndexFault;
import io.vicinal.core.index.IndexFormat;
import io.vicinal.core.index.IndexInput;
import io.vicinal.core.index.IndexOutput;
import io.vicinal.core.index.VerifyOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Stores the rows of a segment by the values of its attributes, all in one file. A merge sorts
 * again, since a run does not keep its keys. See docs/format/attributes.md.
 */
public final class AttributeFormat implements IndexFormat<AttributeColumns, StoredAttributes> {
  private static final String EXTENSION = "idx";

  /** A sort takes about as much for each row of the segment as that of the primary keys does. */
  private static final long SORTING_BYTES_A_ROW = 48;

  private static final long LEAST_SORTING_BYTES = 4 << 20;

  /** Enough for the longest run of numbers. */
  private static final long MOST_SORTING_BYTES = 33 << 20;

  @Override
  public String name() {
    return "attributes";
  }

  @Override
  public List<String> requiredExtensions() {
    return List.of(EXTENSION);
  }

  /** Keeps no run: the index that it returns sorts a field of the columns for each lookup. */
  @Override
  public StoredAttributes write(
      AttributeColumns columns, BuildOptions options, IndexOutput output) {
    output.write(
        EXTENSION,
        (directory, name, owner) ->
            AttributeFile.write(
                directory,
                name,
                owner,
                columns,
                (field, runs) -> sort(columns, field, options, runs)));
    return new StoredAttributes(field -> {
      List<SortedRun> runs = new ArrayList<>();
      if (columns.fields().contains(field)) {
        sort(columns, field, options, runs::add);
      }
      return runs;
    });
  }

  private static void sort(
      AttributeColumns columns,
      IndexedField field,
      BuildOptions options,
      Consumer<SortedRun> runs) {
    long mostBytes =
        Math.min(
            MOST_SORTING_BYTES,
            Math.max(LEAST_SORTING_BYTES, SORTING_BYTES_A_ROW * columns.rows()));
    RowKeys keys = columns.keys().apply(field);
    for (int row = 0; row < columns.rows(); ) {
      options.beforeRow().run();
      SortedRun run =
          RunBuilder.sort(keys, row, columns.rows(), mostBytes, bytes -> true)
              .orElseThrow(() -> new IllegalStateException("a row has too many keys of " + field));
      runs.accept(run);
      row = run.endRow();
    }
  }

  @Override
  public StoredAttributes open(AttributeColumns columns, IndexInput input) {
    Map<IndexedField, List<SortedRun>> runs = runs(columns, input);
    return new StoredAttributes(field -> runs.getOrDefault(field, List.of()));
  }

  /** The keys of a run's rows determine its bytes, so each is sorted again and compared. */
  @Override
  public List<IndexFault> verify(
      AttributeColumns columns, IndexInput input, VerifyOptions options) {
    List<IndexFault> faults = new ArrayList<>();
    runs(columns, input)
        .forEach((field, runs) ->
            firstFault(field, runs, columns.keys().apply(field))
                .ifPresent(fault -> faults.add(new IndexFault(input.name(EXTENSION), fault))));
    return faults;
  }

  private static Optional<String> firstFault(
      IndexedField field, List<SortedRun> runs, RowKeys keys) {
    for (SortedRun run : runs) {
      if (RunBuilder.sort(keys, run.firstRow(), run.endRow(), MOST_SORTING_BYTES, bytes -> true)
          .filter(run::hasTheBytesOf)
          .isEmpty()) {
        return Optional.of(
            "the index of '%s' does not have the values of rows %s to %s"
                .formatted(field.reference().name(), run.firstRow(), run.endRow() - 1));
      }
    }
    return Optional.empty();
  }

  private static Map<IndexedField, List<SortedRun>> runs(
      AttributeColumns columns, IndexInput input) {
    return AttributeFile.open(input.file(EXTENSION), input.owner(), columns);
  }
}
