package io.vicinal.cluster.shared;

/** Holds what the replicas of a node with a store use to share their segments. */
record NodeSharing(SharedStore store, FolderHolds holds, Census census) {}
