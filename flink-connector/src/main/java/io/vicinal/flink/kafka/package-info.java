/**
 * From Flink's Kafka source to the sink; see {@link io.vicinal.flink.kafka.KafkaMessages}. Only
 * this package needs {@code flink-connector-kafka}.
 */
@NullMarked
package io.vicinal.flink.kafka;

import org.jspecify.annotations.NullMarked;
