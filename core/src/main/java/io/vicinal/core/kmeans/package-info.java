/** Learns centroids by k-means, and finds the nearest ones of vectors on the tile kernels. */
@NullMarked
package io.vicinal.core.kmeans;

import org.jspecify.annotations.NullMarked;
