package io.vicinal.spark.neighbors.scan;

import io.vicinal.spark.interop.Conjunctions;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.neighbors.JoinParts;
import io.vicinal.spark.neighbors.JoinTask;
import io.vicinal.spark.neighbors.Projections;
import java.util.ArrayList;
import java.util.BitSet;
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
 * The targets that a task holds, by number, with those of their columns that the join brings or
 * that its condition needs. Those that a scan is comparing are the <em>run</em>. Consecutive
 * targets with equal vectors share a place in the scan, so that duplicates cost one distance. For
 * one thread.
 */
final class TargetRows {
  private final boolean uneven;
  private final UnsafeProjection kept;
  private final @Nullable BasePredicate condition;
  private final JoinedRow pair = new JoinedRow();

  /** For each place of the run, the number of its first row. */
  private final IntList starts = new IntList();

  private RowPool pool;

  TargetRows(JoinTask task) {
    JoinParts parts = task.parts();
    List<Attribute> columns = new ArrayList<>(parts.brought());
    Seqs.toList(task.targets()).stream()
        .filter(parts.condition().references()::contains)
        .forEach(columns::add);
    this.kept = Projections.of(columns, task.targets());
    this.uneven = !columns.stream().map(Attribute::dataType).allMatch(UnsafeRow::isFixedLength);
    this.pool = new RowPool(columns.size());
    this.condition =
        Conjunctions.split(parts.condition()).isEmpty()
            ? null
            : Predicate.create(
                parts.condition(), Seqs.concat(Seqs.toList(task.queries()), columns));
  }

  /** The bytes that are kept of a row of the target side. */
  int bytesOf(InternalRow row) {
    return kept.apply(row).getSizeInBytes() + RowPool.ROW_OVERHEAD;
  }

  /** Keeps a row of the target side in the next place. */
  void add(InternalRow row) {
    starts.add(pool.size());
    addDuplicate(row);
  }

  /** Keeps one more row in the last place. */
  void addDuplicate(InternalRow row) {
    pool.add(kept.apply(row));
  }

  /** Valid until the next call. */
  InternalRow row(int number) {
    return pool.row(number);
  }

  /** The number of the first target of a place. */
  int start(int place) {
    return starts.at(place);
  }

  int end(int place) {
    return place + 1 < starts.size() ? starts.at(place + 1) : pool.size();
  }

  boolean hasCondition() {
    return condition != null;
  }

  /** Whether the target with a number may be a neighbour of the query. */
  boolean passes(int number, InternalRow query) {
    return condition == null || condition.eval(pair.apply(query, pool.row(number)));
  }

  long bytes() {
    return pool.bytes();
  }

  long bytes(BitSet rows) {
    return pool.bytes(rows);
  }

  /** Whether rows may differ in size. */
  boolean areUneven() {
    return uneven;
  }

  /** The next row takes place 0. */
  void endRun() {
    starts.clear();
  }

  /** Drops all rows but some, between two runs. Returns their new numbers by their old ones. */
  int[] retain(BitSet live) {
    int[] renumbered = new int[live.length()];
    pool = pool.compact(live, renumbered);
    endRun();
    return renumbered;
  }
}
