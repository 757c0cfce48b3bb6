/**
 * The Kubernetes operator, which scales a cluster and restarts its nodes one at a time.
 *
 * <p>Each reconciliation reads an {@code Observation}, asks the {@code Planner} for one {@code
 * Step}, and takes it. Nothing is remembered in between, so the process may die at any point.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>Every voter of the metadata's Raft group keeps its pod.
 *   <li>A node is removed only when it holds no shard, and a majority of the others is healthy.
 *   <li>A running node is restarted only when all others are healthy.
 *   <li>A volume claim is deleted only if the operator has drained and removed its node.
 * </ol>
 */
@NullMarked
package io.vicinal.operator;

import org.jspecify.annotations.NullMarked;
