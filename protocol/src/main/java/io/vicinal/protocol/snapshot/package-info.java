/** Defines the requests and responses of snapshots, and of the changes between them. */
@NullMarked
package io.vicinal.protocol.snapshot;

import org.jspecify.annotations.NullMarked;
