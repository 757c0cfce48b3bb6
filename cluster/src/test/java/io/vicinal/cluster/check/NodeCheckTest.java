package io.vicinal.cluster.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.membership.Membership;
import io.vicinal.cluster.membership.NodeFile;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.placement.Placement;
import io.vicinal.cluster.raft.LogMember;
import io.vicinal.cluster.replica.HighWaterMark;
import io.vicinal.cluster.replica.InitializedShards;
import io.vicinal.core.catalog.Catalog;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.check.CheckSummary;
import io.vicinal.core.check.Examination;
import io.vicinal.core.check.Finding;
import io.vicinal.core.check.Finding.Severity;
import io.vicinal.core.check.RecordedCheck;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.io.DamageRemedy;
import io.vicinal.core.io.DirectoryLock;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.testkit.Refusal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The directory of a real node, with real logs. */
class NodeCheckTest {
  private final Path path;
  private final List<Finding> findings = new ArrayList<>();
  private final List<String> lines = new ArrayList<>();

  NodeCheckTest(@TempDir Path folder) {
    this.path = folder.resolve("node");
    try (ShardedDatabase database = ShardedDatabase.open(path, ShardedOptions.DEFAULT)) {
      ShardedCollection collection = database.createCollection(Points.spec(2));
      collection.upsert(Points.points(0, 100));
      collection.flush();
      collection.delete(List.of(Points.point(1).id(), Points.point(2).id(), Points.point(3).id()));
      collection.flush();
      collection.upsert(Points.points(100, 110));
    }
  }

  @Test
  void findsAnIntactDirectorySound() {
    CheckSummary summary = check();

    assertThat(findings).isEmpty();
    assertThat(summary.isSound()).isTrue();
    assertThat(lines)
        .hasSize(2 * 2 + 1)
        .anyMatch(line -> line.startsWith("collection 'points', shard 1, segment 1: "))
        .contains("collection 'points': 100 rows, 97 live, sound");
  }

  @Test
  void namesEveryFileWithAFlippedByte() throws IOException {
    for (Path file : files()) {
      byte[] intact = Files.readAllBytes(file);
      byte[] damaged = intact.clone();
      damaged[0] ^= 0x10;
      Files.write(file, damaged);
      CheckSummary summary = check();
      assertThat(summary.isSound()).as(file.toString()).isFalse();
      assertThat(findings).extracting(Finding::path).contains(file.toString());
      Files.write(file, intact);
    }
  }

  @Test
  void findsThatALogIsGone() throws IOException {
    for (Path file : files()) {
      if (file.getFileName().toString().startsWith("log_")) {
        Files.delete(file);
      }
    }

    assertThat(check().isSound()).isFalse();
  }

  /** It was taken for one that had nothing behind what is sealed. */
  @Test
  void findsThatALogIsGoneOfWhichEverythingKnownIsSealed() throws IOException {
    try (ShardedDatabase database = ShardedDatabase.open(path, ShardedOptions.DEFAULT)) {
      database.collection("points").flush();
    }
    for (Path file : files()) {
      if (file.startsWith(log(0)) && file.getFileName().toString().startsWith("log_")) {
        Files.delete(file);
      }
    }

    assertRefused("found one without entries");
  }

  @Test
  void saysNothingOfFilesThatALostManifestNamed() throws IOException {
    Map<Path, byte[]> older = new HashMap<>();
    for (Path file : manifests()) {
      older.put(file, Files.readAllBytes(file));
    }
    try (ShardedDatabase database = ShardedDatabase.open(path, ShardedOptions.DEFAULT)) {
      database.collection("points").flush();
    }
    for (Path file : files()) {
      if (file.startsWith(log(0)) && file.getFileName().toString().startsWith("log_0-")) {
        Files.delete(file);
      }
    }
    for (Path file : manifests()) {
      Files.delete(file);
    }
    for (Map.Entry<Path, byte[]> file : older.entrySet()) {
      Files.write(file.getKey(), file.getValue());
    }

    assertRefused("or a newer manifest");
    assertThat(findings).extracting(Finding::severity).containsOnly(Severity.PROBLEM);
  }

  @Test
  void findsThatALogIsGoneWithItsDirectory() throws IOException {
    delete(log(0));

    assertRefused("the log " + log(0).getFileName() + ", which has had entries by word of ");
  }

  @Test
  void findsThatALogIsGoneOfWhichOnlyTheManifestKnows() throws IOException {
    delete(log(0));
    Files.delete(shard(0).resolve(HighWaterMark.FILE));

    assertRefused("the log " + log(0).getFileName() + ", which has had entries by word of ");
  }

  @Test
  void findsThatTheFirstEntriesOfALogAreGone() throws IOException {
    delete(path);
    for (long run = 0; run < 3; run++) {
      try (ShardedDatabase database = ShardedDatabase.open(path, ShardedOptions.DEFAULT)) {
        ShardedCollection collection =
            run == 0 ? database.createCollection(Points.spec(1)) : database.collection("points");
        collection.upsert(Points.points(10 * run, 10 * run + 10));
      }
    }
    List<Path> first =
        files().stream()
            .filter(file -> file.startsWith(log(0)))
            .filter(file -> file.getFileName().toString().startsWith("log_0-"))
            .toList();
    assertThat(first).hasSize(1);
    Files.delete(first.get(0));

    assertRefused(
        "expected entries from 1 on, where the newest manifest ends, found the first is ");
  }

  @Test
  void findsALogBesideWhichTheManifestIsGone() throws IOException {
    delete(path.resolve("collection-1"));

    assertRefused("expected a manifest beside the log " + log(1).getFileName() + ", found none");
  }

  /** It was taken for a new one, and was empty. */
  @Test
  void findsThatAShardIsGoneWithItsLog() throws IOException {
    delete(shard(1));
    delete(log(1));

    assertRefused("which was complete by word of " + path.resolve(InitializedShards.DIRECTORY));
  }

  /** The next start deleted the rest without a word. */
  @Test
  void notesASnapshotThatIsNotOnEveryShard() throws IOException {
    try (ShardedDatabase database = ShardedDatabase.open(path, ShardedOptions.DEFAULT)) {
      database.collection("points").createSnapshot("first", Optional.empty());
    }
    assertThat(check().isSound()).isTrue();
    assertThat(findings).isEmpty();
    Files.delete(shard(1).resolve("snapshot-first.json"));

    assertOpens("has snapshot-first.json for 1 of 2 shards");
  }

  @Test
  void findsSegmentsBesideWhichTheManifestIsGone() throws IOException {
    delete(log(1));
    Files.delete(shard(1).resolve(HighWaterMark.FILE));
    for (Path file : files()) {
      if (file.startsWith(shard(1)) && file.getFileName().toString().startsWith("manifest-")) {
        Files.delete(file);
      }
    }

    assertRefused("expected a manifest that names segment-1, found none");
  }

  /** Nothing says whether there was more in the log than what is in the segments. */
  @Test
  void notesALogThatTheNextOpeningBeginsAnew() throws IOException {
    Files.delete(shard(0).resolve(HighWaterMark.FILE));
    for (Path file : files()) {
      if (file.startsWith(log(0))) {
        Files.delete(file);
      }
    }

    assertOpens("has no entries, but entry ");
  }

  @Test
  void notesACollectionOfWhichTheCatalogIsAllThereIs() throws IOException {
    delete(log(0));
    delete(log(1));
    delete(path.resolve("collection-1"));
    delete(path.resolve(InitializedShards.DIRECTORY));

    assertOpens("has neither a manifest nor a log", "has neither a manifest nor a log");
  }

  @Test
  void notesAShardWithNeitherManifestNorLog() throws IOException {
    delete(shard(0));
    Files.createDirectory(shard(0));
    delete(log(0));
    Files.delete(path.resolve(InitializedShards.DIRECTORY).resolve(log(0).getFileName()));

    assertOpens("has neither a manifest nor a log");
  }

  @Test
  void notesAFirstStartThatWasNotFinished() throws IOException {
    delete(path.resolve("collection-1"));
    delete(path.resolve("raft"));
    Files.delete(path.resolve("catalog.json"));
    Files.write(path.resolve("catalog.json.tmp"), new byte[3]);

    assertOpens("a write that was not finished left it", "the first start was not finished");
  }

  @Test
  void findsThatTheCatalogIsGone() throws IOException {
    Files.delete(path.resolve("catalog.json"));
    assertThat(check().isSound()).isFalse();

    delete(path.resolve("collection-1"));
    assertThat(check().isSound()).isFalse();
  }

  /** It was written anew, and the node waited for logs that nobody had. */
  @Test
  void refusesToBeAnotherNodeWhenItsFileIsGone() throws IOException {
    Path file = path.resolve("node.json");
    byte[] written = Files.readAllBytes(file);
    Files.delete(file);
    assertThat(check().isSound()).isFalse();
    assertThat(findings).extracting(Finding::path).contains(file.toString());
    assertNodeRefused("whose catalog.json is");

    byte[] catalog = Files.readAllBytes(path.resolve("catalog.json"));
    Files.delete(path.resolve("catalog.json"));
    assertNodeRefused("whose collection-1 is");
    Files.move(path.resolve("collection-1"), path.resolveSibling("moved"));
    assertNodeRefused("whose raft is");

    Files.move(path.resolveSibling("moved"), path.resolve("collection-1"));
    Files.write(path.resolve("catalog.json"), catalog);
    Files.write(file, written);
    try (ShardedDatabase database = ShardedDatabase.open(path, ShardedOptions.DEFAULT)) {
      assertThat(database.status().isReady()).isTrue();
    }
  }

  private void assertNodeRefused(String what) {
    Refusal.assertRefused(
        ErrorCode.DAMAGED_FILE,
        () -> ShardedDatabase.open(path, ShardedOptions.DEFAULT),
        path.resolve("node.json").toString(),
        what,
        "put it back from a copy");
    assertThat(path.resolve("node.json")).doesNotExist();
  }

  @Test
  @Tag("slow") // namesMembersThatCannotBeParsed damages the same file.
  void namesTheMembersThatDifferFromTheLogAndNeedsNoCopyOfThem() throws IOException {
    Path file = log(0).resolve("current").resolve("raft-meta.conf");
    flipNodeName(file);

    assertRefused("moving this file away");
    assertThat(findings).extracting(Finding::path).containsExactly(file.toString());
    try (ShardedDatabase database = ShardedDatabase.open(path, ShardedOptions.DEFAULT)) {
      assertThat(database.status().unopened().get(0).error())
          .hasMessageContainingAll("damaged file " + file, "moving this file away");
    }

    Files.delete(file);
    assertThat(check().isSound()).isTrue();
    // Until the process ends, Ratis keeps the lock of a log that it did not open.
    Path restarted = path.resolveSibling("restarted");
    try (Stream<Path> tree = Files.walk(path)) {
      for (Path each : tree.toList()) {
        Files.copy(each, restarted.resolve(path.relativize(each)));
      }
    }
    try (ShardedDatabase database = ShardedDatabase.open(restarted, ShardedOptions.DEFAULT)) {
      assertThat(database.collection("points").count(Optional.empty())).isEqualTo(107);
    }
  }

  @Test
  void namesMembersThatCannotBeParsed() throws IOException {
    Path file = log(0).resolve("current").resolve("raft-meta.conf");
    Files.write(file, new byte[] {-1});

    assertThat(check().isSound()).isFalse();
    assertThat(findings).extracting(Finding::path).containsExactly(file.toString());
  }

  @Test
  void givesARemedyForEachFileThatKeepsTheNodeFromStarting() throws IOException {
    UUID cluster = NodeFile.read(FileSystemDirectory.openReadOnly(path)).cluster();
    Path log = path.resolve("raft").resolve(cluster.toString()).resolve("current");
    for (String name : List.of("catalog.json", "node.json", "members.json")) {
      Path file = path.resolve(name);
      byte[] intact = Files.readAllBytes(file);
      Files.writeString(file, "{");
      assertStartAdvises(file);
      Files.write(file, intact);
    }
    flipNodeName(log.resolve("raft-meta.conf"));
    assertStartAdvises(log.resolve("raft-meta.conf"));
    Files.writeString(log.resolve("raft-meta"), "term=x");
    assertStartAdvises(log.resolve("raft-meta"));
  }

  private void assertStartAdvises(Path file) {
    assertThatThrownBy(() -> ShardedDatabase.open(path, ShardedOptions.DEFAULT))
        .isInstanceOfSatisfying(
            VicinalException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.DAMAGED_FILE))
        .hasMessageStartingWith("damaged file " + file + " ")
        .hasMessageEndingWith(DamageRemedy.ONLY_NODE);
  }

  @Test
  void advisesAMemberToCopyFromTheOthers() throws IOException {
    Files.writeString(path.resolve("node.json"), "{");
    List<LogMember> members =
        List.of(new LogMember("a", "127.0.0.1", 1), new LogMember("b", "127.0.0.1", 2));
    Membership membership = new Membership("shop", "a", members, 0, "", Optional.empty());

    // The node reads the file before it listens or connects.
    assertThatThrownBy(() ->
            ShardedDatabase.open(
                path, ShardedOptions.DEFAULT, membership, DatabaseMemory.newAllocator()))
        .hasMessageContaining("node.json")
        .hasMessageEndingWith(DamageRemedy.ofMember("a"));
  }

  private static void flipNodeName(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf("node-")] ^= 1;
    Files.write(file, bytes);
  }

  /** Nobody else votes. */
  @Test
  void notesATermThatAFullDiskEmptied() throws IOException {
    Path meta = log(0).resolve("current").resolve("raft-meta");
    Files.write(meta, new byte[0]);

    assertOpens("is empty, as a full disk leaves it");
    assertThat(meta).isNotEmptyFile();
  }

  /** It may have voted, and would vote again for another. */
  @Test
  void findsATermThatAFullDiskEmptiedAmongSeveralMembers() throws IOException {
    Path home = log(0);
    Files.write(home.resolve("current").resolve("raft-meta"), new byte[0]);
    Examination examination =
        new Examination(new RecordedCheck(findings::add, part -> lines.add(part.line())));

    LogCheck.of(examination, path.resolve("raft"), "", true)
        .orElseThrow()
        .run(UUID.fromString(home.toFile().getName()), Optional.empty(), "");

    assertThat(findings)
        .singleElement()
        .matches(finding -> finding.severity() == Severity.PROBLEM)
        .matches(finding -> finding.remedy().contains("with an empty data directory"));
  }

  /** A file that the system opens and does not read, as on a failing disk. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void goesOnBehindALogThatCannotBeRead() throws IOException {
    Path file =
        files().stream()
            .filter(each -> each.startsWith(log(0)))
            .filter(each -> each.getFileName().toString().startsWith("log_inprogress_"))
            .findAny()
            .orElseThrow();
    Files.delete(file);
    Files.createSymbolicLink(file, Path.of("/proc/self/mem"));

    CheckSummary summary = check();

    assertThat(summary.findings().problems()).isZero();
    assertThat(findings)
        .singleElement()
        .matches(finding -> finding.severity() == Severity.UNCHECKED)
        .matches(finding -> finding.what().contains("cannot read " + file + ": "));
    assertThat(lines).contains("collection 'points': 100 rows, 97 live, not checked to the end");
  }

  /** What opening refuses is a problem. */
  private void assertRefused(String what) {
    assertThat(check().isSound()).isFalse();
    assertThat(findings)
        .filteredOn(finding -> finding.severity() == Severity.PROBLEM)
        .extracting(Finding::what)
        .anyMatch(found -> found.contains(what));
    try (ShardedDatabase database = ShardedDatabase.open(path, ShardedOptions.DEFAULT)) {
      assertThat(database.status().unopened()).hasSize(1);
      assertThat(database.status().unopened().get(0).error().code())
          .isEqualTo(ErrorCode.DAMAGED_FILE);
    }
  }

  /** What opening completes is a note. */
  private void assertOpens(String... notes) {
    assertThat(check().isSound()).isTrue();
    assertThat(findings).hasSameSizeAs(notes);
    for (int i = 0; i < notes.length; i++) {
      assertThat(findings.get(i).what()).contains(notes[i]);
    }
    try (ShardedDatabase database = ShardedDatabase.open(path, ShardedOptions.DEFAULT)) {
      assertThat(database.status().isReady()).isTrue();
    }
    check();
    assertThat(findings).isEmpty();
  }

  private Path shard(int shard) {
    return path.resolve("collection-1").resolve("shard-" + shard);
  }

  private Path log(int shard) {
    CatalogEntry entry = Catalog.inspect(FileSystemDirectory.openReadOnly(path)).entries().get(0);
    return path.resolve("raft").resolve(Placement.group(entry.uuid(), shard).toString());
  }

  private static void delete(Path directory) {
    Path parent = Objects.requireNonNull(directory.getParent());
    FileSystemDirectory.open(parent).deleteSubdirectory(directory.toFile().getName());
  }

  /** Those of shard 0. */
  private List<Path> manifests() throws IOException {
    return files().stream()
        .filter(file -> file.startsWith(shard(0)))
        .filter(file -> file.getFileName().toString().startsWith("manifest-"))
        .toList();
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> tree = Files.walk(path)) {
      return tree.filter(Files::isRegularFile).filter(this::isChecked).sorted().toList();
    }
  }

  /** Locks hold no data, and markers nothing; Ratis has a copy of its members in each log. */
  private boolean isChecked(Path file) {
    String name = file.getFileName().toString();
    return !name.equals(DirectoryLock.FILE)
        && !file.startsWith(path.resolve(InitializedShards.DIRECTORY))
        && !name.equals("in_use.lock")
        && !name.equals("raft-meta")
        && !name.equals("raft-meta.conf");
  }

  private CheckSummary check() {
    findings.clear();
    lines.clear();
    StorageDirectory directory = FileSystemDirectory.openReadOnly(path);
    DirectoryLock lock = directory.lock();
    try (BufferAllocator allocator = new RootAllocator()) {
      Examination examination =
          new Examination(new RecordedCheck(findings::add, part -> lines.add(part.line())));
      NodeCheck.run(examination, path, directory, allocator);
      return examination.summary();
    } finally {
      lock.close();
    }
  }
}
