/** The documents of a backfill. */
@NullMarked
package io.vicinal.protocol.backfill;

import org.jspecify.annotations.NullMarked;
