package io.vicinal.kafka.consumer;

import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/**
 * Summarizes the messages of one partition that a transaction has committed.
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
