/** Finds the texts in changes, and computes their vectors. Internal. */
@NullMarked
package io.vicinal.kafka.embed;

import org.jspecify.annotations.NullMarked;
