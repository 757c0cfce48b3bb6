package io.vicinal.cluster.search.remote;

import io.vicinal.protocol.snapshot.SnapshotResponse;
import java.util.List;

/**
 * The snapshots that a node has of a shard.
 *
 * @param readable those that can be read
 * @param unreadable the names of the others
 */
record ShardSnapshots(List<SnapshotResponse> readable, List<String> unreadable) {}
