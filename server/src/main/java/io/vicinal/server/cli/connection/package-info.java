/** How a command reaches a node and prints its response. */
@NullMarked
package io.vicinal.server.cli.connection;

import org.jspecify.annotations.NullMarked;
