package io.vicinal.core.segment;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vicinal.api.internal.rules.TextAnalysis;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.text.TextColumn;
import org.apache.arrow.vector.VarCharVector;

/** Reads the strings of an attribute for a text index. */
public final class StringColumn {
  private StringColumn() {}

  /** Those of rows that stay alive while the column is used. They are verified as they are read. */
  public static TextColumn of(Rows rows, String name, TextAnalysis analysis) {
    return new TextColumn(
        analysis,
        rows.count(),
        (from, visitor) -> {
          int rowGroup = from < rows.count() ? rows.rowGroupOf(from) : rows.rowGroups().size();
          while (rowGroup < rows.rowGroups().size() && visit(rows, rowGroup, name, from, visitor)) {
            rowGroup++;
          }
        });
  }

  /** Says whether the visitor wants more. */
  private static boolean visit(
      Rows rows, int rowGroup, String name, int from, TextColumn.Visitor visitor) {
    try (RowGroup open = rows.rowGroups().get(rowGroup).open()) {
      VarCharVector strings = (VarCharVector) open.column(name);
      int start = rows.start(rowGroup);
      for (int row = Math.max(0, from - start); row < open.rowCount(); row++) {
        if (!strings.isNull(row)
            && !visitor.visit(start + row, new String(strings.get(row), UTF_8))) {
          return false;
        }
      }
      return true;
    }
  }
}
