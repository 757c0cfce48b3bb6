package io.vicinal.protocol.cluster;

/**
 * How many shards go from a node to another: {@code {"shards": 3}}.
 *
 * @param shards 0 if all is well as it is
 */
public record MovesResponse(int shards) {}
