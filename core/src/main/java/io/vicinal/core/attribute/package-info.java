/**
 * Indexes of the attributes of a segment: its rows in the order of their values. A sealed segment
 * stores some, and the others are built in memory once filters ask for a field.
 *
 * <p>A value is known here only as a <em>key</em>: bytes whose unsigned order is that of the
 * values. So equality, ranges, prefixes and nulls are all {@link KeyRanges}. {@code
 * docs/internals/filters.md} has the whole mechanism.
 */
@NullMarked
package io.vicinal.core.attribute;

import org.jspecify.annotations.NullMarked;
