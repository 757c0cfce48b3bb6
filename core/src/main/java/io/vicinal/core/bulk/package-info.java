/** Segments that are sealed outside a database, for a bulk commit; see decision 0044. */
@NullMarked
package io.vicinal.core.bulk;

import org.jspecify.annotations.NullMarked;
