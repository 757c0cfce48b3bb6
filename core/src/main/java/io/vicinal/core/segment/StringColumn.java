package io.vicinal.core.segment;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.vicinal.api.TextAnalyzer;
import io.vicinal.core.rows.RowChunk;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.text.TextColumn;
import org.apache.arrow.vector.VarCharVector;

/** Reads the strings of an attribute for a text index. */
public final class StringColumn {
  private StringColumn() {}

  /** Those of rows that stay alive while the column is used. They are verified as they are read. */
  public static TextColumn of(Rows rows, String name, TextAnalyzer analyzer) {
    return new TextColumn(
        analyzer,
        rows.count(),
        (from, visitor) -> {
          int chunk = from < rows.count() ? rows.chunkOf(from) : rows.chunks().size();
          while (chunk < rows.chunks().size() && visit(rows, chunk, name, from, visitor)) {
            chunk++;
          }
        });
  }

  /** Says whether the visitor wants more. */
  private static boolean visit(
      Rows rows, int chunk, String name, int from, TextColumn.Visitor visitor) {
    try (RowChunk open = rows.chunks().get(chunk).open()) {
      VarCharVector strings = (VarCharVector) open.column(name);
      int start = rows.start(chunk);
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
