/** What a shard knows of transactions, and the steps that change it; see decision 0043. */
@NullMarked
package io.vicinal.core.ledger;

import org.jspecify.annotations.NullMarked;
