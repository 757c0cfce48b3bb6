package io.vicinal.spark.join;

import org.apache.spark.sql.catalyst.expressions.Expression;

/**
 * Pairs the vectors, or the texts, that a join compares.
 *
 * @param query over the query side
 * @param target over the target side
 */
public record Comparison(Expression query, Expression target) {}
