/** Drops, hashes, masks and generalizes values of exported records, and adds noise to vectors. */
@NullMarked
package io.vicinal.tools.anonymize;

import org.jspecify.annotations.NullMarked;
