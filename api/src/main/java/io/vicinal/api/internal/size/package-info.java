/** Estimates the bytes that records take on the heap and in a batch, and bounds caches. */
@NullMarked
package io.vicinal.api.internal.size;

import org.jspecify.annotations.NullMarked;
