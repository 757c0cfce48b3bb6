package io.vicinal.api;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The part of one shard in a search. Immutable.
 *
 * @param shard its number, from 0
 * @param outcome what it contributed
 * @param replica the node that answered; empty if none did, or the node is alone. In a federation,
 *     the name of the member
 * @param lag log entries that the replica knew to be committed and had not applied
 * @param leaderSilence how long the replica had not heard from its leader, and so how old that
 *     knowledge is; zero on the leader, empty if it knew no leader
 * @param failure why it is {@link ShardOutcome#MISSING}
 */
public record ShardReport(
    int shard,
    ShardOutcome outcome,
    Optional<String> replica,
    OptionalLong lag,
    Optional<Duration> leaderSilence,
    Optional<String> failure) {
  /** Of a shard about whose replica nothing is known. */
  public static ShardReport of(int shard, ShardOutcome outcome, Optional<String> failure) {
    return new ShardReport(
        shard, outcome, Optional.empty(), OptionalLong.empty(), Optional.empty(), failure);
  }
}
