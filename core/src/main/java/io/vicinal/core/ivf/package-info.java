/**
 * An index for disks: an inverted file (IVF) of k-means lists, whose rows have RaBitQ codes of one
 * bit a component, and are rescored by their vectors. See decision 0112.
 */
@NullMarked
package io.vicinal.core.ivf;

import org.jspecify.annotations.NullMarked;
