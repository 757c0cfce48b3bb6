/** Tracks the current and earlier schemas of a collection. Internal. */
@NullMarked
package io.vicinal.kafka.schema;

import org.jspecify.annotations.NullMarked;
