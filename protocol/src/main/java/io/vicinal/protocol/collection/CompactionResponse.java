package io.vicinal.protocol.collection;

import io.vicinal.protocol.Actions;

/**
 * What came of {@link Actions#COMPACT}: {@code {"merges": 2}}.
 *
 * @param merges how many were made, in all shards together; 0 if none would have paid
 */
public record CompactionResponse(int merges) {}
