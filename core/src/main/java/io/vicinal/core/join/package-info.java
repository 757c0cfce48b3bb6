/**
 * The algorithms of an IVF (inverted file) join, without an engine: k-means lists, the calibration
 * of probes, and the cost model. See decision 0064.
 */
@NullMarked
package io.vicinal.core.join;

import org.jspecify.annotations.NullMarked;
