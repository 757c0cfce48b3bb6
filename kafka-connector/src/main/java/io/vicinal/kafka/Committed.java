package io.vicinal.kafka;

import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/**
 * What a transaction has done with messages of a partition.
 *
 * @param changes how many became changes of the collection
 * @param deadLetters how many were set aside
 * @param embeddedChunks how many chunks of documents got their vector from the model
 * @param reusedChunks how many got that of a chunk with the same text
 * @param oldestTimestamp of those changes, in milliseconds since 1970, if any had one
 */
public record Committed(
    TopicPartition partition,
    int changes,
    int deadLetters,
    int embeddedChunks,
    int reusedChunks,
    OptionalLong oldestTimestamp) {}
