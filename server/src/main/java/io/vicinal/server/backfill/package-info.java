/** Jobs that embed the stored texts which lack the vector of a field. */
@NullMarked
package io.vicinal.server.backfill;

import org.jspecify.annotations.NullMarked;
