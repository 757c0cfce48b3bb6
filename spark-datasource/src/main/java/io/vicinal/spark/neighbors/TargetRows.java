package io.vicinal.spark.neighbors;

import io.vicinal.spark.interop.Conjunctions;
import io.vicinal.spark.interop.Seqs;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.BasePredicate;
import org.apache.spark.sql.catalyst.expressions.JoinedRow;
import org.apache.spark.sql.catalyst.expressions.Predicate;
import org.apache.spark.sql.catalyst.expressions.UnsafeProjection;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.jspecify.annotations.Nullable;

/**
 * The targets that a scan is comparing, with those of their columns that the join brings or that
 * its condition needs. For one thread.
 */
final class TargetRows {
  private final UnsafeProjection kept;
  private final @Nullable BasePredicate condition;
  private final JoinedRow pair = new JoinedRow();
  private final List<UnsafeRow> rows = new ArrayList<>();

  TargetRows(JoinTask task) {
    JoinParts parts = task.parts();
    List<Attribute> columns = new ArrayList<>(parts.brought());
    Seqs.toList(task.targets()).stream()
        .filter(parts.condition().references()::contains)
        .forEach(columns::add);
    this.kept = Projections.of(columns, task.targets());
    this.condition =
        Conjunctions.split(parts.condition()).isEmpty()
            ? null
            : Predicate.create(
                parts.condition(), Seqs.concat(Seqs.toList(task.queries()), columns));
  }

  /** The bytes that are kept of a row of the target side. */
  int bytesOf(InternalRow row) {
    return kept.apply(row).getSizeInBytes();
  }

  /** Keeps a row of the target side in the next place. */
  void add(InternalRow row) {
    rows.add(kept.apply(row).copy());
  }

  /** The target in a place, if it may be a neighbour of the query. */
  @Nullable InternalRow passing(int place, InternalRow query) {
    InternalRow target = rows.get(place);
    return condition == null || condition.eval(pair.apply(query, target)) ? target : null;
  }

  int size() {
    return rows.size();
  }

  /** Lets go of the rows; those that are neighbours live on. */
  void clear() {
    rows.clear();
  }
}
