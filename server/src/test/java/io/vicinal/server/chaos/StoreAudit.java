package io.vicinal.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.ReadLevel;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.SharingRules;
import io.vicinal.core.catalog.Catalog;
import io.vicinal.core.catalog.CatalogEntry;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.manifest.Manifest;
import io.vicinal.core.manifest.ManifestStore;
import io.vicinal.core.manifest.SavedSnapshot;
import io.vicinal.core.segment.SegmentDescriptor;
import io.vicinal.core.shared.JobFolder;
import io.vicinal.core.shared.SegmentReference;
import io.vicinal.core.shared.SharedSegment;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;

/**
 * Compares the store of a trial with the ledgers in the nodes' manifests. The nodes run meanwhile,
 * so each check waits for a moment at which it holds.
 */
final class StoreAudit {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private final TrialStore store;
  private final Set<UUID> published = new HashSet<>();

  /** The newest manifest of a replica, and the UUIDs of its segments. */
  private record Replica(Manifest manifest, List<UUID> segments) {}

  StoreAudit(TrialStore store) {
    this.store = store;
  }

  /** Requires that the store has all objects of all live segments. Clients may write meanwhile. */
  void requireReferencedObjects(List<Member> members) {
    awaitSuccess(
        "every referenced object exists",
        () -> {
          flush(members.get(0));
          Map<UUID, Integer> referenced = referenced(replicas(members));
          assertThat(store.objects()).containsAllEntriesOf(referenced);
          published.addAll(referenced.keySet());
        });
  }

  /**
   * Requires that the store has no other objects but those of snapshots, and that every replica has
   * only segments of the store. The latest versions must have the present records. No client may
   * write. Returns the result for people.
   */
  String requireSettled(List<Member> members) {
    awaitSuccess(
        "the store and the replicas agree",
        () -> {
          members.forEach(StoreAudit::flush);
          Map<String, List<Replica>> shards = replicas(members);
          Map<UUID, Integer> live = referenced(shards);
          Map<UUID, Integer> stored = new HashMap<>(store.objects());
          pinned(members).stream().filter(job -> !live.containsKey(job)).forEach(stored::remove);
          assertThat(stored).isNotEmpty().isEqualTo(live);
          shards.forEach(StoreAudit::requireAdopted);
        });
    sharedEntries(files(members.get(0)))
        .forEach(entry -> requireVersion(entry.spec().name(), members.get(0)));
    return "%d shared segments seen complete, and only the %d live or pinned ones left in the store"
        .formatted(published.size(), store.objects().size());
  }

  private static void requireVersion(String collection, Member member) {
    try (VectorDatabase database = member.connectPatiently()) {
      VectorCollection standby =
          database
              .attachCollection("standby", "shared:" + collection)
              .reading(ReadOptions.of(ReadLevel.LINEARIZABLE));
      awaitSuccess(
          "the latest version of " + collection + " has its records",
          () ->
              assertThat(Remains.records(standby, member))
                  .isEqualTo(Remains.records(database.collection(collection), member)));
      database.dropCollection("standby");
    }
  }

  private static void requireAdopted(String shard, List<Replica> replicas) {
    for (Replica replica : replicas) {
      assertThat(replica.segments())
          .as("the segments of a replica of " + shard)
          .isSubsetOf(live(replicas).stream().map(SharedSegment::uuid).toList());
    }
  }

  private static void awaitSuccess(String what, ThrowingRunnable check) {
    await(what)
        .pollInSameThread()
        .pollInterval(Duration.ofSeconds(1))
        .atMost(PATIENCE)
        // A node may be electing, or may replace a manifest while it is read.
        .ignoreException(VicinalException.class)
        .untilAsserted(check);
  }

  /** Brings the ledgers in a node's manifests up to date. */
  private static void flush(Member member) {
    try (VectorDatabase database = member.connectPatiently()) {
      for (CatalogEntry entry : sharedEntries(files(member))) {
        database.collection(entry.spec().name()).awaitLatest();
        database.collection(entry.spec().name()).flush();
      }
    }
  }

  private static Map<UUID, Integer> referenced(Map<String, List<Replica>> shards) {
    return shards.values().stream()
        .flatMap(replicas -> live(replicas).stream())
        .collect(Collectors.toMap(StoreAudit::upload, SharedSegment::files, Math::max));
  }

  private static UUID upload(SharedSegment segment) {
    return segment.source().map(JobFolder::job).orElse(segment.job());
  }

  /** The uploads to which the segments of the members' snapshots refer. */
  private static Set<UUID> pinned(List<Member> members) {
    Set<UUID> uploads = new HashSet<>();
    for (Member member : members) {
      StorageDirectory data = files(member);
      for (CatalogEntry entry : sharedEntries(data)) {
        StorageDirectory collection = data.subdirectory(entry.directory());
        collection.subdirectories().stream()
            .map(collection::subdirectory)
            .flatMap(StoreAudit::segmentsOfSnapshots)
            .flatMap(segment -> SegmentReference.find(segment).stream())
            .forEach(reference -> uploads.add(reference.folder().job()));
      }
    }
    return uploads;
  }

  private static Stream<StorageDirectory> segmentsOfSnapshots(StorageDirectory shard) {
    return shard.list().stream()
        .filter(SavedSnapshot::isName)
        .flatMap(file -> SavedSnapshot.read(shard, file).manifest().segments().stream())
        .map(segment -> SegmentDescriptor.directory(segment.id()))
        .filter(shard.subdirectories()::contains)
        .map(shard::subdirectory);
  }

  private static List<SharedSegment> live(List<Replica> replicas) {
    return replicas.stream()
        .map(Replica::manifest)
        .max(Comparator.comparingLong(manifest -> manifest.position().sequenceNumber()))
        .orElseThrow()
        .transactions()
        .ledger()
        .segments();
  }

  /** The replicas of each shard, by the name of the shard. */
  private static Map<String, List<Replica>> replicas(List<Member> members) {
    Map<String, List<Replica>> shards = new TreeMap<>();
    for (Member member : members) {
      StorageDirectory data = files(member);
      for (CatalogEntry entry : sharedEntries(data)) {
        for (int shard = 0; shard < entry.spec().shards(); shard++) {
          if (entry.isOn(member.toString(), shard)) {
            shards
                .computeIfAbsent(entry.spec().name() + ", shard " + shard, any -> new ArrayList<>())
                .add(newest(data.subdirectory(entry.directory()), "shard-" + shard));
          }
        }
      }
    }
    return shards;
  }

  private static Replica newest(StorageDirectory collection, String shard) {
    // Asking for a directory that a repair has removed would create it.
    assertThat(collection.subdirectories()).contains(shard);
    StorageDirectory files = collection.subdirectory(shard);
    List<Long> versions = ManifestStore.versions(files);
    assertThat(versions).as("the manifests in " + files.location()).isNotEmpty();
    Manifest manifest = ManifestStore.read(files, versions.get(versions.size() - 1));
    List<String> folders =
        manifest.segments().stream().map(each -> SegmentDescriptor.directory(each.id())).toList();
    assertThat(files.subdirectories()).containsAll(folders);
    return new Replica(
        manifest, folders.stream().map(files::subdirectory).map(StoreAudit::uuid).toList());
  }

  /** The checksum of a descriptor does not identify a segment, since it covers the local id. */
  private static UUID uuid(StorageDirectory segment) {
    try (ReadableFile file = segment.open(SegmentDescriptor.FILE)) {
      ByteBuffer json = ByteBuffer.allocate((int) file.length());
      file.read(0, json);
      return StoredJson.parse(new String(json.array(), StandardCharsets.UTF_8), file.location())
          .uuid("uuid");
    }
  }

  private static StorageDirectory files(Member member) {
    return member.encryption().inspect(FileSystemDirectory.open(member.data())).files();
  }

  private static List<CatalogEntry> sharedEntries(StorageDirectory data) {
    return Catalog.inspect(data).entries().stream()
        .filter(entry -> SharingRules.isShared(entry.spec().schema()))
        .toList();
  }
}
