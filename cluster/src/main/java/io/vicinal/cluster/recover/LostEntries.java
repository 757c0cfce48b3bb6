package io.vicinal.cluster.recover;

import io.vicinal.cluster.placement.Placement;
import io.vicinal.cluster.replica.HighWaterMark;
import io.vicinal.cluster.replica.ShardLocation;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.log.LogPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Finds entries that a recovery lacks although the survivors' own files prove that they existed. A
 * log cannot tell that it has lost its end, but a high-water mark or a manifest can.
 */
final class LostEntries {

  private LostEntries() {}

  /** Lines for the operator about a shard; none if its source reaches all that is known. */
  static List<String> ofShard(ShardSource source, List<Survivor> survivors) {
    List<String> lines = new ArrayList<>();
    UUID group = Placement.group(source.entry().uuid(), source.shard());
    OptionalLong logged = lastLogged(group, source.end(), survivors);
    OptionalLong marked =
        survivors.stream()
            .flatMapToLong(each -> mark(each, source, group, lines::add).stream())
            .max();
    long known =
        Math.max(lastStored(source, survivors), Math.max(logged.orElse(0), marked.orElse(0)));
    long end = source.end().sequenceNumber();
    if (known > end) {
      lines.add(missing(end, known));
    } else if (marked.isPresent() && logged.isEmpty()) {
      // A mark trails its log, so it does not prove that there were no more.
      lines.add("entries after %d may be MISSING: no survivor's log reaches it".formatted(end));
    }
    return lines;
  }

  /** The same for the catalog, of which only the logs tell. */
  static Optional<String> ofCatalog(RecoveredCatalog catalog, List<Survivor> survivors) {
    long end = catalog.end().sequenceNumber();
    long known =
        lastLogged(catalog.source().identity().cluster(), catalog.end(), survivors).orElse(0);
    return known > end ? Optional.of("the catalog's " + missing(end, known)) : Optional.empty();
  }

  private static String missing(long end, long known) {
    return "entries %d to %d are MISSING: a survivor had them, but its files are lost or damaged"
        .formatted(end + 1, known);
  }

  private static OptionalLong lastLogged(UUID group, LogPosition end, List<Survivor> survivors) {
    return survivors.stream().flatMapToLong(each -> each.log(group).lastFrom(end).stream()).max();
  }

  /** Also by the manifests of replicas whose records are damaged. */
  private static long lastStored(ShardSource source, List<Survivor> survivors) {
    Consumer<DamagedFileException> reportedAlready = damage -> {};
    return survivors.stream()
        .flatMap(each ->
            StoredState.find(each, source.entry(), source.shard(), reportedAlready).stream())
        .mapToLong(state -> state.position().sequenceNumber())
        .max()
        .orElse(0);
  }

  private static OptionalLong mark(
      Survivor survivor, ShardSource source, UUID group, Consumer<String> warnings) {
    try {
      return survivor
          .find(source.entry().directory(), ShardLocation.PREFIX + source.shard())
          .map(files -> HighWaterMark.open(files, group).settled())
          .orElse(OptionalLong.empty());
    } catch (DamagedFileException e) {
      warnings.accept("cannot tell whether a log has lost its end: " + e.getMessage());
      return OptionalLong.empty();
    }
  }
}
