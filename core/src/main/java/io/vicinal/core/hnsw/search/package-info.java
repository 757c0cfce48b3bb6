/** Plans and runs searches of an HNSW graph. Insertions use the same searcher and buffers. */
@NullMarked
package io.vicinal.core.hnsw.search;

import org.jspecify.annotations.NullMarked;
