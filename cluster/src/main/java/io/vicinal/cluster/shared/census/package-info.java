/** Finds out which objects no node needs any more, and deletes them. */
@NullMarked
package io.vicinal.cluster.shared.census;

import org.jspecify.annotations.NullMarked;
