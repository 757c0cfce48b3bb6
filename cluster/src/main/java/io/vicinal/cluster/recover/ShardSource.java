package io.vicinal.cluster.recover;

import io.vicinal.cluster.placement.Placement;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.log.LogPosition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Says what a shard is rebuilt from: one survivor's files, and the log that continues them
 * furthest. That may be another survivor's, since a manifest has committed entries only.
 *
 * @param entry the collection, in the layout of which this is a shard
 * @param end the last entry of the log
 */
record ShardSource(
    CatalogEntry entry, int shard, StoredState state, SurvivingLog log, LogPosition end) {

  /** Among equals, the newest files leave the least to replay. */
  private static final Comparator<ShardSource> MOST_ADVANCED_FIRST =
      Comparator.comparing(ShardSource::end, SurvivingLog.UP_TO_DATE)
          .thenComparingLong(source -> source.state.position().sequenceNumber())
          .thenComparing(source -> source.log.survivor().equals(source.state.survivor()))
          .reversed();

  /** The most advanced source whose files are sound, if there is one. */
  static Optional<ShardSource> choose(
      List<Survivor> survivors, CatalogEntry entry, int shard, Consumer<String> warnings) {
    Consumer<DamagedFileException> damage =
        e -> warnings.accept("a damaged replica is not used: " + e.getMessage());
    UUID group = Placement.group(entry.uuid(), shard);
    List<SurvivingLog> logs = survivors.stream().map(each -> each.log(group)).toList();
    logs.forEach(log -> log.faults().forEach(warnings));
    List<ShardSource> candidates = new ArrayList<>();
    for (Survivor survivor : survivors) {
      for (StoredState state : StoredState.find(survivor, entry, shard, damage)) {
        logs.forEach(log ->
            candidates.add(new ShardSource(entry, shard, state, log, log.end(state.position()))));
      }
    }
    candidates.sort(MOST_ADVANCED_FIRST);
    Set<StoredState> tried = new HashSet<>();
    for (ShardSource candidate : candidates) {
      try {
        if (tried.add(candidate.state) && candidate.hasKnownSchema(warnings)) {
          candidate.warnOfLonger(candidates, warnings);
          return Optional.of(candidate.verified(warnings));
        }
      } catch (DamagedFileException e) {
        damage.accept(e);
      }
    }
    return Optional.empty();
  }

  private boolean hasKnownSchema(Consumer<String> warnings) {
    boolean isKnown = entry.schemas().has(state.manifest().schemaId());
    if (!isKnown) {
      warnings.accept(state.files().location() + " is not used: no catalog has its schema");
    }
    return isKnown;
  }

  private void warnOfLonger(List<ShardSource> candidates, Consumer<String> warnings) {
    candidates.stream()
        .filter(other -> other.end.isAfter(end) && other.end.term() < end.term())
        .map(other -> other.log.survivor().node())
        .distinct()
        .forEach(node ->
            warnings.accept(
                "the last entries of node '"
                    + node
                    + "' are not used: a later leader replaced them"));
  }

  private ShardSource verified(Consumer<String> warnings) {
    StoredState sound =
        state.verified(e -> warnings.accept("a damaged snapshot is not used: " + e.getMessage()));
    return new ShardSource(entry, shard, sound, log, end);
  }
}
