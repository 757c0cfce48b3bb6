/** The sink of Kafka Connect: {@link io.vicinal.kafka.connect.VicinalSinkConnector}. */
@NullMarked
package io.vicinal.kafka.connect;

import org.jspecify.annotations.NullMarked;
