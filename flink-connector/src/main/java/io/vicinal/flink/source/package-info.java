/**
 * A source of a collection's records, or of its changes: {@link
 * io.vicinal.flink.source.VicinalSource}.
 */
@NullMarked
package io.vicinal.flink.source;

import org.jspecify.annotations.NullMarked;
