package io.vicinal.flink.transaction;

import io.vicinal.api.StagedPart;

/**
 * A batch that a writer has staged.
 *
 * @param part the node's receipt
 * @param changes how many it holds
 * @param bytes of its columns, with the vectors that the node has added
 * @param firstMillis when the first of them came to the sink, in ms since 1970
 */
public record StagedBatch(StagedPart part, int changes, long bytes, long firstMillis) {}
