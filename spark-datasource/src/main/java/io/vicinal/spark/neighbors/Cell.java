package io.vicinal.spark.neighbors;

import java.util.Iterator;
import java.util.function.Supplier;
import org.apache.spark.sql.catalyst.InternalRow;

/**
 * The share of a task in a join: a partition of the queries, and a part of the targets.
 *
 * @param queryPart the number of that partition
 * @param queries its rows
 * @param targetPart the number of that part
 * @param targets its rows, from the first on each time; none where an index has them
 */
public record Cell(
    int queryPart,
    Iterator<InternalRow> queries,
    int targetPart,
    Supplier<Iterator<InternalRow>> targets) {}
