package io.vicinal.cluster.shared.replica;

import io.vicinal.cluster.shared.census.Census;
import io.vicinal.cluster.shared.store.FolderHolds;
import io.vicinal.cluster.shared.store.SharedStore;

/** Holds what the replicas of a node with a store use to share their segments. */
public record NodeSharing(SharedStore store, FolderHolds holds, Census census) {}
