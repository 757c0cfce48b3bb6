package io.vicinal.core.transaction;

import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Records whether some staged batches are committed or discarded. The first shard decides, and
 * every shard applies every decision, in the order of their numbers.
 *
 * @param number the commit number: 1 for the first decision of a collection, and on without gaps
 * @param action what is done
 * @param parts what it is done with, in this order
 * @param micros the time of a commit, since 1970; null while some nodes are too old to keep it
 */
public record CommitDecision(long number, Action action, List<UUID> parts, @Nullable Long micros) {
  /** What is done with parts. The names are a part of the format. */
  public enum Action {
    /** They are applied. */
    APPEND,
    /** All records are deleted, and they are applied. */
    REPLACE,
    /** They are forgotten. */
    DISCARD
  }

  /** Copies the parts. */
  public CommitDecision {
    parts = List.copyOf(parts);
  }

  /** A decision without a time. */
  public CommitDecision(long number, Action action, List<UUID> parts) {
    this(number, action, parts, null);
  }

  /** Its {@link #micros}, if it has any. */
  public OptionalLong time() {
    return micros == null ? OptionalLong.empty() : OptionalLong.of(micros);
  }

  /** Whether readers can tell that it was applied. */
  public boolean changesRecords() {
    return action != Action.DISCARD;
  }
}
