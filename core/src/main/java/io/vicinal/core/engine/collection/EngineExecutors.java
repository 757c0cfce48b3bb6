package io.vicinal.core.engine.collection;

import java.util.concurrent.Executor;

/**
 * Holds the executors that the engines of a database share.
 *
 * @param build builds graphs, behind the writes
 * @param seal seals growing segments; writes wait while it is late
 * @param merge merges and calibrates segments, which can take minutes: nothing else may wait for
 *     its threads
 * @param rest merges the segments of shards at rest, which can take an hour
 * @param check checks the recall of real queries, which can take seconds
 */
public record EngineExecutors(
    Executor build, Executor seal, Executor merge, Executor rest, Executor check) {}
