/** Measures the recall of an HNSW index, to choose its quantization and the ef of searches. */
@NullMarked
package io.vicinal.core.hnsw.calibration;

import org.jspecify.annotations.NullMarked;
