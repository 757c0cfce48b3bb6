/** Finds near duplicates in a stream as they arrive; start at {@code NearDuplicates}. */
@NullMarked
package io.vicinal.examples.flinksearch;

import org.jspecify.annotations.NullMarked;
