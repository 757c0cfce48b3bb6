/**
 * Builds, searches, calibrates, merges and stores hierarchical navigable small world graphs.
 *
 * <p>The engine uses it only through {@link io.vicinal.core.hnsw.HnswFormat}. For a graph in
 * memory, start at {@link io.vicinal.core.hnsw.HnswBuilder} and {@link
 * io.vicinal.core.hnsw.HnswIndex}.
 *
 * <p>This package holds the entry points. The algorithms are in {@code merge}, {@code build},
 * {@code calibration}, {@code search} and {@code graph}, each of which uses only later ones.
 */
@NullMarked
package io.vicinal.core.hnsw;

import org.jspecify.annotations.NullMarked;
