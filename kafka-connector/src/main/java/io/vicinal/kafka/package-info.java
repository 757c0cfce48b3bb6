/**
 * Reads partitions of Kafka into a collection, exactly once: the offset of a partition is the
 * number of the transaction that carries its messages. {@link io.vicinal.kafka.Ingestion} does it;
 * the command line and the sink of Kafka Connect, in {@code cli} and {@code connect}, hand it their
 * messages. Nothing here is meant for other callers.
 */
@NullMarked
package io.vicinal.kafka;

import org.jspecify.annotations.NullMarked;
