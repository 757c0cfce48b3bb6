/** Reuses the edges of existing HNSW graphs in a merged graph, without the deleted nodes. */
@NullMarked
package io.vicinal.core.hnsw.merge;

import org.jspecify.annotations.NullMarked;
