package io.vicinal.core.kmeans;

/**
 * The best centroids of a vector, in order.
 *
 * @param ranks theirs, ascending; they differ as half the squared distances do, or as the products
 */
@SuppressWarnings("ArrayRecordComponent") // It is never compared.
public record Ranking(int[] centroids, float[] ranks) {}
