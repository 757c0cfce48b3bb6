package io.vicinal.cluster.shard;

/**
 * The commit number at which a shard is read.
 *
 * @param commit the number
 * @param isGuess whether it was chosen by what other nodes said before the read began. Then it
 *     holds for a shard of theirs only if it is that of its present state
 */
public record ReadPoint(long commit, boolean isGuess) {}
