package io.vicinal.spark.neighbors;

import io.vicinal.api.MatchQuery;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.interop.Seqs;
import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.unsafe.types.UTF8String;
import org.jspecify.annotations.Nullable;
import scala.collection.immutable.Seq;

/** Evaluates the texts of the queries of a join. For one thread. */
public final class RowTexts {
  private final UnsafeProjection projection;
  private final Expression text;
  private final List<Attribute> columns;

  public RowTexts(Expression text, Seq<Attribute> columns) {
    this.projection = Projections.of(List.of(text), columns);
    this.text = text;
    this.columns = Seqs.toList(columns);
  }

  /**
   * The text, or null if it is null or blank.
   *
   * @throws VicinalException naming the row, if the text is too long for a query
   */
  public @Nullable String of(InternalRow row) {
    UTF8String value = projection.apply(row).getUTF8String(0);
    String found = value == null ? "" : value.toString();
    try {
      return found.isBlank() ? null : MatchQuery.of(found).text();
    } catch (VicinalException e) {
      throw new VicinalException(
          e.code(),
          "%s. It is '%s' of the query%s; shorten it, as by left(…)"
              .formatted(
                  e.getMessage(), RowNames.of(text), Printable.of(RowNames.of(row, columns))),
          e);
    }
  }
}
