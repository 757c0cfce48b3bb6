/**
 * Connects an ingestion to Kafka: its consumer, the brokers' metadata, dead letters and progress
 * reports. Internal.
 */
@NullMarked
package io.vicinal.kafka.consumer;

import org.jspecify.annotations.NullMarked;
