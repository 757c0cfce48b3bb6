/** Connects to a node, and schedules retries. Internal. */
@NullMarked
package io.vicinal.kafka.connection;

import org.jspecify.annotations.NullMarked;
