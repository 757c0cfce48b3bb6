/**
 * The second half of the exactly-once sink. Not for use outside the connector.
 *
 * <pre>
 * writers (n) --StagedBatch--&gt; Sequencer (1) --Transaction--&gt; TransactionCommitter
 * </pre>
 *
 * <p>The transactions of a sink form a chain: each names the one before it. Invariants:
 *
 * <ol>
 *   <li>A transaction is committed only after a checkpoint that holds it has completed.
 *   <li>It is committed only while the collection's last one is the one that it follows. So none is
 *       missed or applied twice, and of two jobs with one id at most one goes on.
 *   <li>A job does not start from a state that the collection has gone beyond.
 *   <li>No part is discarded that a completed checkpoint or savepoint has yet to commit; in doubt
 *       it stays until its time is over. {@code OrphanCleanup} has the argument, which needs a
 *       writer to hand on at each barrier all that it has begun to stage.
 * </ol>
 *
 * <p>Decisions 0073 and 0084 say why.
 */
@NullMarked
package io.vicinal.flink.transaction;

import org.jspecify.annotations.NullMarked;
