/**
 * Writes, opens and verifies segments. A segment combines rows with the indexes of their keys,
 * vectors, texts and attributes.
 */
@NullMarked
package io.vicinal.core.segment;

import org.jspecify.annotations.NullMarked;
