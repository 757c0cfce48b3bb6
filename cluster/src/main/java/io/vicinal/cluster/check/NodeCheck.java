package io.vicinal.cluster.check;

import io.vicinal.cluster.membership.NodeFile;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.placement.Placement;
import io.vicinal.cluster.raft.LogEvidence;
import io.vicinal.cluster.replica.InitializedShards;
import io.vicinal.cluster.replica.PreparedFiles;
import io.vicinal.cluster.replica.ShardLocation;
import io.vicinal.cluster.upgrade.MembersFile;
import io.vicinal.core.bulk.SegmentUpload;
import io.vicinal.core.catalog.Catalog;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.catalog.DataDirectory;
import io.vicinal.core.check.CheckedPart;
import io.vicinal.core.check.EmbeddedCheck;
import io.vicinal.core.check.Examination;
import io.vicinal.core.check.FindingCounts;
import io.vicinal.core.check.RowCounts;
import io.vicinal.core.io.DamageRemedy;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.manifest.SavedSnapshot;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.arrow.memory.BufferAllocator;

/**
 * Checks the data directory of a node: what an embedded database has, who the node is, the logs,
 * and how far they went. What opening refuses is a problem here, and what opening completes is
 * none. For one thread.
 *
 * <ul>
 *   <li>Every entry of a Raft log is read. A log must exist where a manifest or {@code log.json}
 *       expects one, and cover their positions. Damage beyond the durable high-water mark is a
 *       note, as is a log that ends before the manifest if no {@code log.json} expects more.
 *   <li>A manifest must exist beside every log and segment, and for each shard in {@code begun/}.
 *   <li>{@code raft-meta} has no checksum, so its two fields are parsed. An empty one is a note on
 *       a standalone node and a problem in a cluster.
 *   <li>{@code raft-meta.conf} has none either. It is parsed, and compared with its log.
 * </ul>
 */
public final class NodeCheck {
  private final Examination examination;
  private final StorageDirectory directory;
  private final Path logs;
  private final BufferAllocator allocator;

  private NodeCheck(
      Examination examination, StorageDirectory directory, Path logs, BufferAllocator allocator) {
    this.examination = examination;
    this.directory = directory;
    this.logs = logs;
    this.allocator = allocator;
  }

  /**
   * Reads everything in a directory.
   *
   * @param path the directory
   * @param directory the same, open for reading, and locked
   */
  public static void run(
      Examination examination, Path path, StorageDirectory directory, BufferAllocator allocator) {
    new NodeCheck(examination, directory, path.resolve(DataDirectory.NODE_LOGS), allocator).run();
  }

  private void run() {
    examination.count(directory, DataDirectory.NODE_FILE);
    Optional<NodeFile> node =
        examination.read(
            path(DataDirectory.NODE_FILE), NodeFile.REMEDY, () -> NodeFile.read(directory));
    boolean isShared = isShared(node);
    if (isShared) {
      examination.adviseForAllDamage(DamageRemedy.ofMember(node.orElseThrow().node()));
    }
    examination.count(directory, MembersFile.FILE);
    examination.verify(
        path(MembersFile.FILE),
        NodeFile.REMEDY,
        () -> MembersFile.open(directory, Feature.NEWEST_VERSION));
    LogCheck.of(examination, logs, NodeFile.REMEDY, isShared)
        .ifPresent(found -> checkLogged(node, found));
  }

  private static boolean isShared(Optional<NodeFile> node) {
    return node.filter(file -> file.members().size() > 1).isPresent();
  }

  private void checkLogged(Optional<NodeFile> node, LogCheck found) {
    if (node.isPresent() && isFirstStart(found)) {
      EmbeddedCheck.noteUnfinished(examination, directory);
      examination.note(
          path(Catalog.FILE),
          "is not there: the first start was not finished",
          "the next opening completes it");
      return;
    }
    Optional<Catalog> catalog = EmbeddedCheck.catalog(examination, directory);
    for (String prepared : new PreparedFiles(directory).names()) {
      examination.note(
          path(prepared),
          "is of a collection that was being restored or split",
          "the next opening completes or deletes it");
    }
    for (String upload : SegmentUpload.names(directory)) {
      examination.note(
          path(upload), "is of a segment that was being uploaded", "the next opening deletes it");
    }
    node.ifPresent(
        file -> found.run(file.cluster(), catalog.map(NodeCheck::known), NodeFile.REMEDY));
    List<CatalogEntry> collections = catalog.map(Catalog::entries).orElse(List.of());
    if (isShared(node)) {
      // Only the files of shards are repaired by a running node.
      examination.adviseForAllDamage(DamageRemedy.ofReplica("other nodes"));
    }
    collections.forEach(entry -> checkCollection(entry, node, found));
    Set<UUID> groups =
        node.map(file -> Placement.groups(collections, file.node())).orElseGet(HashSet::new);
    node.ifPresent(file -> groups.add(file.cluster()));
    if (node.isPresent() && catalog.isPresent()) {
      found.noteOthers(groups);
    }
  }

  /** The catalog is older than the first log, and older than the first collection. */
  private boolean isFirstStart(LogCheck found) {
    return !directory.exists(Catalog.FILE)
        && found.onDisk().isEmpty()
        && directory.subdirectories().stream()
            .noneMatch(name -> name.startsWith(Catalog.DIRECTORY_PREFIX));
  }

  /** The catalog is the only high-water mark of the metadata's log. */
  private static LogEvidence known(Catalog catalog) {
    return new LogEvidence(catalog.position().sequenceNumber(), OptionalLong.empty());
  }

  private void checkCollection(CatalogEntry entry, Optional<NodeFile> node, LogCheck found) {
    FindingCounts before = examination.findings();
    RowCounts counts = RowCounts.NONE;
    InitializedShards begun = new InitializedShards(directory);
    List<Integer> here =
        IntStream.range(0, entry.spec().shards())
            .filter(shard -> node.filter(file -> !entry.isOn(file.node(), shard)).isEmpty())
            .boxed()
            .toList();
    for (int shard : here) {
      ShardCheck check = new ShardCheck(examination, entry, shard, found, begun, allocator);
      counts = counts.plus(check.run(directory, ShardLocation.PREFIX + shard).counts());
    }
    noteIncompleteSnapshots(entry, here);
    examination.checked(
        new CheckedPart(
            entry.spec().name(),
            OptionalInt.empty(),
            OptionalLong.empty(),
            true,
            counts,
            examination.since(before)));
  }

  /** A snapshot is one if every shard has it. */
  private void noteIncompleteSnapshots(CatalogEntry entry, List<Integer> shards) {
    if (!directory.subdirectories().contains(entry.directory())) {
      return;
    }
    StorageDirectory collection = directory.subdirectory(entry.directory());
    Map<String, Long> parts =
        shards.stream()
            .map(shard -> ShardLocation.PREFIX + shard)
            .filter(collection.subdirectories()::contains)
            .flatMap(shard -> collection.subdirectory(shard).list().stream())
            .filter(SavedSnapshot::isName)
            .collect(Collectors.groupingBy(file -> file, TreeMap::new, Collectors.counting()));
    parts.forEach((file, count) -> {
      if (count < shards.size()) {
        examination.note(
            path(entry.directory()),
            "has "
                + file
                + " for "
                + count
                + " of "
                + shards.size()
                + " shards: the snapshot"
                + " was not finished, or a file of it is lost",
            "the next opening deletes the rest, unless the others are put back before");
      }
    });
  }

  private String path(String name) {
    return directory.location() + "/" + name;
  }
}
