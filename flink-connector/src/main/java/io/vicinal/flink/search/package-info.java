/**
 * Joins that ask a collection for each row: searches and lookups. For users are {@link
 * io.vicinal.flink.search.VicinalSearch} and {@link io.vicinal.flink.search.VicinalAsyncSearch};
 * the rest is public for the table connector, and for the code that Flink generates.
 */
@NullMarked
package io.vicinal.flink.search;

import org.jspecify.annotations.NullMarked;
