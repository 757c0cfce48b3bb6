/** Defines the requests and responses of nodes, shard placement, format versions and jobs. */
@NullMarked
package io.vicinal.protocol.cluster;

import org.jspecify.annotations.NullMarked;
