/** Derives the 64-bit keys by which rows are found and placed on shards. */
@NullMarked
package io.vicinal.core.key;

import org.jspecify.annotations.NullMarked;
