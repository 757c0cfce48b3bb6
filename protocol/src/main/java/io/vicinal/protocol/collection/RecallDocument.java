package io.vicinal.protocol.collection;

import java.util.Map;

/**
 * The recall that one node has observed on real queries of a collection.
 *
 * @param observedRecall by vector field, at its own target: the lowest among the node's replicas. A
 *     field whose queries were not checked is absent
 */
public record RecallDocument(Map<String, Double> observedRecall) {}
