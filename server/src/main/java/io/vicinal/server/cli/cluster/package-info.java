/** The commands that administer the nodes, shards and keys of a cluster. */
@NullMarked
package io.vicinal.server.cli.cluster;

import org.jspecify.annotations.NullMarked;
