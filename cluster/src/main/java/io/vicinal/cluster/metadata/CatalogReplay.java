package io.vicinal.cluster.metadata;

import io.vicinal.cluster.raft.ReplicatedStateMachine;
import io.vicinal.core.catalog.Catalog;

/** Applies entries of the metadata's log to a catalog outside a node. */
public final class CatalogReplay {

  private CatalogReplay() {}

  /** The state machine that a node has behind that log. */
  public static ReplicatedStateMachine into(Catalog catalog) {
    return new MetadataStateMachine(catalog);
  }
}
