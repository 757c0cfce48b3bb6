/** How a job reaches a node, and how long it tries. Not for use outside the connector. */
@NullMarked
package io.vicinal.flink.connection;

import org.jspecify.annotations.NullMarked;
