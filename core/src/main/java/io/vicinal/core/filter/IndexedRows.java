package io.vicinal.core.filter;

import io.vicinal.api.TextField;
import io.vicinal.api.internal.rules.TextAnalysis;
import io.vicinal.core.attribute.AttributeIndexes;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.segment.Segment;
import io.vicinal.core.segment.StringColumn;
import io.vicinal.core.text.TextIndex;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Holds the rows of a segment with the indexes that a filter can use.
 *
 * @param text indexes that have the rows of a column, and perhaps later ones, if they can be had
 */
record IndexedRows(
    Rows rows, AttributeIndexes attributes, Function<TextField, Optional<List<TextIndex>>> text) {
  /** Those of a segment. A text index that is built for them is charged to the budget. */
  static IndexedRows of(Rows rows, Segment segment, MemoryBudget budget) {
    return new IndexedRows(
        rows,
        segment.attributeIndexes(),
        field ->
            segment
                .storedName(field.name())
                .flatMap(name ->
                    segment
                        .textIndexes()
                        .coveringIfAtHand(
                            name,
                            StringColumn.of(rows, field.name(), TextAnalysis.of(field)),
                            budget)));
  }

  int count() {
    return rows.count();
  }
}
