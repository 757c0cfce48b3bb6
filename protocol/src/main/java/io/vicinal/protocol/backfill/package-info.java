/** Defines the requests and responses of a backfill. */
@NullMarked
package io.vicinal.protocol.backfill;

import org.jspecify.annotations.NullMarked;
