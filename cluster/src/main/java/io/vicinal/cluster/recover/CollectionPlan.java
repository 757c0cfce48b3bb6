package io.vicinal.cluster.recover;

import io.vicinal.cluster.placement.Placement;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.transaction.TransactionState;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Says how a collection is recovered, and what it may lack.
 *
 * @param shards in their order; empty for one that no survivor has
 * @param report lines for the operator
 */
record CollectionPlan(
    CatalogEntry entry,
    List<Optional<ShardPreview>> shards,
    CommitSettlement commits,
    List<String> report) {

  /** Reads all that the survivors have of a collection. */
  static CollectionPlan of(CatalogEntry entry, RecoveredCatalog catalog, List<Survivor> survivors) {
    List<CatalogEntry> layouts = new ArrayList<>(List.of(entry));
    layouts.addAll(catalog.predecessors(entry));
    List<Optional<ShardPreview>> shards = new ArrayList<>();
    List<SurvivingLog> logs = new ArrayList<>();
    Set<String> damage = new LinkedHashSet<>();
    for (int shard = 0; shard < entry.spec().shards(); shard++) {
      shards.add(choose(layouts, shard, survivors, damage::add));
      UUID group = Placement.group(entry.uuid(), shard);
      survivors.forEach(survivor -> logs.add(survivor.log(group)));
    }
    CommitSettlement commits =
        CommitSettlement.of(shards.stream().map(each -> transactions(entry, each)).toList(), logs);
    List<String> report = new ArrayList<>();
    CollectionPlan plan = new CollectionPlan(entry, shards, commits, report);
    plan.describe(catalog.source().identity().members(), survivors);
    damage.forEach(each -> report.add(plan.name() + ": " + each));
    return plan;
  }

  /** A survivor may know that a split has finished, and still have the shards before it. */
  private static Optional<ShardPreview> choose(
      List<CatalogEntry> layouts, int shard, List<Survivor> survivors, Consumer<String> warnings) {
    for (CatalogEntry layout : layouts) {
      Optional<ShardSource> source =
          ShardSource.choose(survivors, layout, shard % layout.spec().shards(), warnings);
      if (source.isPresent()) {
        return source.map(ShardPreview::of);
      }
    }
    return Optional.empty();
  }

  private static TransactionState transactions(CatalogEntry entry, Optional<ShardPreview> shard) {
    return shard
        .filter(preview -> preview.source().entry().id() == entry.id())
        .map(ShardPreview::transactions)
        .orElse(TransactionState.NONE);
  }

  String name() {
    return "collection '" + entry.spec().name() + "'";
  }

  String name(int shard) {
    return name() + ", shard " + shard;
  }

  long missingShards() {
    return shards.stream().filter(Optional::isEmpty).count();
  }

  private void describe(List<String> firstMembers, List<Survivor> survivors) {
    for (int shard = 0; shard < shards.size(); shard++) {
      String prefix = name(shard) + ": ";
      List<String> absent =
          new ArrayList<>(
              entry.nodes().isEmpty() ? firstMembers : entry.nodes().get(shard).members());
      survivors.forEach(survivor -> absent.remove(survivor.node()));
      shards
          .get(shard)
          .map(preview -> describe(preview, absent, survivors))
          .orElseGet(() -> List.of(describeMissing(absent)))
          .forEach(line -> report.add(prefix + line));
    }
    describeWhole().forEach(line -> report.add(name() + ": " + line));
  }

  private static String describeMissing(List<String> absent) {
    return "MISSING, and will be empty: no survivor has a sound replica"
        + (absent.isEmpty() ? "" : "; look for the directories of " + absent);
  }

  private List<String> describe(
      ShardPreview preview, List<String> absent, List<Survivor> survivors) {
    ShardSource source = preview.source();
    List<String> lines = new ArrayList<>();
    lines.add(
        "from node '%s' up to entry %d%s"
            .formatted(
                source.log().survivor().node(),
                preview.end().sequenceNumber(),
                absent.isEmpty() ? "" : "; later writes that only " + absent + " had are missing"));
    if (source.end().isAfter(preview.end())) {
      lines.add(
          "the entries up to %d are MISSING: they need a schema that no catalog has"
              .formatted(source.end().sequenceNumber()));
    }
    lines.addAll(LostEntries.ofShard(source, survivors));
    if (source.entry().id() != entry.id()) {
      lines.add(
          "is split off the former shard %d; writes since the split are MISSING"
              .formatted(source.shard()));
    }
    TransactionState transactions = transactions(entry, Optional.of(preview));
    if (commits.completed(transactions) > 0) {
      lines.add(
          "%d commits are completed with what it has staged, and may lack records here"
              .formatted(commits.completed(transactions)));
    }
    if (commits.lost(transactions) > 0) {
      lines.add(
          "up to %d commits that other shards have are MISSING"
              .formatted(commits.lost(transactions)));
    }
    return lines;
  }

  private List<String> describeWhole() {
    List<String> lines = new ArrayList<>();
    TransactionState first = transactions(entry, shards.get(0));
    if (shards.get(0).isEmpty() || first.decided() < commits.last()) {
      lines.add("its writers' positions are older than its records; they will repeat commits");
    }
    if (shards.stream()
        .skip(1)
        .anyMatch(each -> transactions(entry, each).applied() < first.decided())) {
      lines.add("its writers' positions count commits that may lack records; load those again");
    }
    if (!commits.prepared().isEmpty()) {
      lines.add(
          "%d staged batches can still be committed, and may lack their last records"
              .formatted(commits.prepared().size()));
    }
    if (!commits.dropped().isEmpty()) {
      lines.add(
          "%d staged segments are discarded; run their bulk load again"
              .formatted(commits.dropped().size()));
    }
    if (entry.splits().pending().isPresent()) {
      lines.add("the split or change of schema that was under way is cancelled");
    }
    partialSnapshots()
        .forEach(name -> lines.add("snapshot '" + name + "' is MISSING: some shards lack it"));
    return lines;
  }

  private List<String> partialSnapshots() {
    List<Set<String>> ofShards =
        shards.stream().map(each -> each.map(ShardPreview::snapshots).orElse(Set.of())).toList();
    return ofShards.stream()
        .flatMap(Set::stream)
        .distinct()
        .filter(name -> !ofShards.stream().allMatch(each -> each.contains(name)))
        .toList();
  }
}
