package io.vicinal.protocol.collection;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The recall that one node has observed on real queries of a collection.
 *
 * @param observedRecall by vector field, at its own target: the lowest among the node's replicas. A
 *     field whose queries were not checked is absent
 * @param observedAt the time of each of these checks, in ISO 8601; absent if there was none
 */
public record RecallResponse(
    Map<String, Double> observedRecall, @Nullable Map<String, String> observedAt) {}
