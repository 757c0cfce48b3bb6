package io.vicinal.kafka;

import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/**
 * What a transaction has done with messages of a partition.
 *
 * @param changes how many became changes of the collection
 * @param deadLetters how many were set aside
 * @param oldestTimestamp of those changes, in milliseconds since 1970, if any had one
 */
public record Committed(
    TopicPartition partition, int changes, int deadLetters, OptionalLong oldestTimestamp) {}
