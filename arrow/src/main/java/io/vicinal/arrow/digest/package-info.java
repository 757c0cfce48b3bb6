/** Computes the digests by which nodes and their callers compare records without sending them. */
@NullMarked
package io.vicinal.arrow.digest;

import org.jspecify.annotations.NullMarked;
