/** Connects to a node. Internal. */
@NullMarked
package io.vicinal.kafka.connection;

import org.jspecify.annotations.NullMarked;
