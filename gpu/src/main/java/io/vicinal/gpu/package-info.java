/**
 * Compares vectors on NVIDIA's GPUs, through the foreign function API. cuBLAS multiplies float16
 * tiles, and the one kernel {@code select.cu} keeps the best rows of each query.
 */
@NullMarked
package io.vicinal.gpu;

import org.jspecify.annotations.NullMarked;
