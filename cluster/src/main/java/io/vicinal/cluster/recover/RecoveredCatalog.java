package io.vicinal.cluster.recover;

import io.vicinal.cluster.metadata.CatalogReplay;
import io.vicinal.cluster.raft.ReplicatedStateMachine;
import io.vicinal.core.catalog.Catalog;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.log.LogPosition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Holds the most advanced catalog of the survivors, with the rest of its log applied.
 *
 * @param source the survivor that has it
 * @param end the last entry of its log
 * @param earlier collections as any survivor had them before, for the shards of former layouts
 */
record RecoveredCatalog(
    Survivor source, LogPosition end, Catalog catalog, List<CatalogEntry> earlier) {

  /**
   * Reads the catalogs.
   *
   * @param warnings is told of those that are damaged
   * @throws DamagedFileException if all are
   */
  static RecoveredCatalog of(List<Survivor> survivors, Consumer<String> warnings) {
    List<CatalogEntry> earlier = new ArrayList<>();
    List<RecoveredCatalog> sound = new ArrayList<>();
    List<DamagedFileException> damage = new ArrayList<>();
    for (Survivor survivor : survivors) {
      try {
        sound.add(replay(survivor, earlier));
      } catch (DamagedFileException e) {
        damage.add(e);
        warnings.accept("a damaged catalog is not used: " + e.getMessage());
      }
      survivor.log(survivor.identity().cluster()).faults().forEach(warnings);
    }
    return sound.stream()
        .max(Comparator.comparing(RecoveredCatalog::end, SurvivingLog.UP_TO_DATE))
        .orElseThrow(() -> damage.get(0));
  }

  private static RecoveredCatalog replay(Survivor survivor, List<CatalogEntry> earlier) {
    Catalog catalog = survivor.catalog();
    ReplicatedStateMachine machine = CatalogReplay.into(catalog);
    LogPosition end =
        survivor
            .log(survivor.identity().cluster())
            .replay(
                catalog.position(),
                (position, entry) -> {
                  earlier.addAll(catalog.entries());
                  machine.apply(position, entry);
                  return true;
                });
    earlier.addAll(catalog.entries());
    return new RecoveredCatalog(survivor, end, catalog, earlier);
  }

  /** A collection as it was before its splits, as far as that is known; the newest first. */
  List<CatalogEntry> predecessors(CatalogEntry entry) {
    NavigableMap<Long, CatalogEntry> byId = new TreeMap<>();
    for (CatalogEntry each : earlier) {
      if (entry.splits().former().contains(each.layout())) {
        byId.merge(each.id(), each, RecoveredCatalog::withMoreSchemas);
      }
    }
    return List.copyOf(byId.descendingMap().values());
  }

  private static CatalogEntry withMoreSchemas(CatalogEntry one, CatalogEntry other) {
    return other.schemas().current().id() > one.schemas().current().id() ? other : one;
  }

  /** Writes it as that of a standalone node with a new log: no nodes, moves or pending splits. */
  void writeTo(StorageDirectory directory) {
    Catalog standalone = Catalog.open(directory);
    standalone.install(catalog.snapshot());
    standalone.setNodes(
        List.of(),
        catalog.entries().stream().map(RecoveredCatalog::standalone).toList(),
        LogPosition.START);
  }

  private static CatalogEntry standalone(CatalogEntry entry) {
    return new CatalogEntry(
        entry.id(),
        entry.uuid(),
        entry.spec(),
        Optional.empty(),
        List.of(),
        entry.splits().withPending(Optional.empty()),
        entry.schemas());
  }
}
