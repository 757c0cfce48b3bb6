package io.vicinal.server.config;

import io.vicinal.cluster.rebalance.ReplacementPolicy;
import io.vicinal.core.backup.BackupOwners;
import java.util.Set;
import java.util.UUID;

/**
 * Holds the options by which the replicas of an unavailable node are replaced.
 *
 * @param mode whether they are
 * @param policy when, and how many at a time
 */
public record Replacement(Mode mode, ReplacementPolicy policy) {

  /** Whether replicas are replaced. */
  public enum Mode {
    /** Only in a new cluster: an upgrade must not begin to move data. */
    AUTO,
    ALWAYS,
    NEVER
  }

  static Replacement of(Settings settings) {
    return new Replacement(
        settings.value(Options.REPLACEMENT_MODE),
        new ReplacementPolicy(
            settings.value(Options.REPLACEMENT_AFTER), settings.value(Options.REPLACEMENT_COPIES)));
  }

  /** Whether it applies to a cluster whose members have, or had, these data directories. */
  public boolean isOnFor(Set<UUID> directories) {
    return switch (mode) {
      case AUTO -> directories.stream().noneMatch(BackupOwners::isOfEarlierRelease);
      case ALWAYS -> true;
      case NEVER -> false;
    };
  }
}
