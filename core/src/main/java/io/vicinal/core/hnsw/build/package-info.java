/** Links rows into an HNSW graph, one by one or in bulk. */
@NullMarked
package io.vicinal.core.hnsw.build;

import org.jspecify.annotations.NullMarked;
