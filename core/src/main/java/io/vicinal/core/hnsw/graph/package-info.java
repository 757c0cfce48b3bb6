/** Holds the HNSW graph in flat tables, stores it in a file, and checks its invariants. */
@NullMarked
package io.vicinal.core.hnsw.graph;

import org.jspecify.annotations.NullMarked;
