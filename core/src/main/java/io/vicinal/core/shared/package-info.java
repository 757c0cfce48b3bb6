/**
 * The ledger of a shared shard: which of its segments are in an object store. See
 * docs/format/shared.md and docs/decisions/0136.
 */
@NullMarked
package io.vicinal.core.shared;

import org.jspecify.annotations.NullMarked;
