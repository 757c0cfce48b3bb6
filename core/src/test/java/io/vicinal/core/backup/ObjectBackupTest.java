package io.vicinal.core.backup;

import static io.vicinal.testkit.Refusal.assertRefused;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Snapshot;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.encryption.TestKeys;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.GoldenFile;
import io.vicinal.core.io.ObjectStore;
import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Backups in an object store that fails, and that several nodes use at once. */
class ObjectBackupTest {
  private static final CollectionSpec SPEC =
      CollectionSpec.of(
          "c",
          new CollectionSchema(
              IdType.INT64, List.of(VectorField.of("v", 1, Metric.DOT)), List.of()));
  private static final Instant MUCH_LATER = Instant.EPOCH.plus(ObjectRepository.ABANDONED_AFTER);

  private final SplittableRandom random = Seed.ofRun().random();
  private final MemoryObjectStore bucket = new MemoryObjectStore();
  private final BackupStore store = open(bucket);

  @ParameterizedTest
  @EnumSource(Compression.class)
  void restoresFilesOfNoChunkAndOfSeveral(Compression compression) {
    BackupStore compressing =
        BackupStore.of(bucket, compression, Encryption.NONE, Runnable::run, () -> Instant.EPOCH);
    String[] files = {"", "x", "y".repeat(ObjectLayout.CHUNK_BYTES) + "z"};
    Progress progress = new Progress();

    Backup backup = create(compressing.reportingTo(progress), "monday", files);

    assertRestores(store, "monday", files);
    assertThat(bucket.keys("chunks/")).hasSize(3);
    assertThat(progress.doneBytes()).isEqualTo(progress.totalBytes()).isEqualTo(backup.bytes());
    assertThat(progress.sentBytes() < 1000).isEqualTo(compression == Compression.ZSTD);
  }

  @Test
  @Tag("slow") // Hashes 15 GiB.
  void takesAFileBeyondTheLargestUploadOfS3(@TempDir Path folder) throws IOException {
    try (RandomAccessFile sparse = new RandomAccessFile(folder.resolve("rows").toFile(), "rw")) {
      sparse.seek(5L << 30);
      sparse.write(1);
    }
    store.create(SPEC, snapshot("large"), () -> FileSystemDirectory.open(folder));

    Backup backup = open(bucket).find(address("large"));
    store.verify(backup);
    // By OpenSSL.
    assertThat(backup.files().get(0).sha256())
        .isEqualTo("3aa13845e2905026f75b6a23c3644b1ed802b35d268cfe5f25451d9cffa54f72");
  }

  @Test
  void storesCommonContentOnceAndFreesItWithItsLastBackup() {
    List<String> foreign =
        Stream.of("chunks/d", "running-uploads/c", "retired-chunks/c", "keys")
            .map(folder -> folder + "/cat.jpg")
            .toList();
    foreign.forEach(key -> bucket.put(key, ByteBuffer.allocate(1)));
    create(store, "monday", "same", "old");
    assertThat(create(open(bucket), "tuesday", "new", "same").addedBytes()).isEqualTo(3);
    assertRefused(ErrorCode.SNAPSHOT_EXISTS, () -> create(store, "monday", "x"), "c@monday");

    prune(store, "monday");
    assertThat(bucket.keys("chunks/c")).hasSize(2);
    assertRestores(store, "tuesday", "new", "same");

    prune(open(bucket, Encryption.NONE, MUCH_LATER), "tuesday");
    assertThat(bucket.keys("")).containsAll(foreign).hasSize(foreign.size() + 1);
    assertRefused(ErrorCode.UNKNOWN_SNAPSHOT, () -> prune(store, "../../store"), "no backup");
  }

  @Test
  void resumesAndCleansUpWhereverTheStoreGoesAway() {
    for (int requests = 0; ; requests++) {
      bucket.objects().clear();
      create(store, "monday", "a", "b");
      BackupStore failing = open(bucket.with(failingAfter(requests)));
      if (succeeds(() -> create(failing, "tuesday", "b", "c", "d"))
          && succeeds(() -> prune(failing, "monday"))) {
        assertThat(requests).isGreaterThan(30);
        return;
      }
      store.list().forEach(each -> store.verify(each.orThrow()));
      if (bucket.keys("backups/c/tuesday").isEmpty()) {
        int missing = 4 - bucket.keys("chunks/").size();
        assertThat(create(store, "tuesday", "b", "c", "d").addedBytes()).isEqualTo(missing);
      }
      assertRestores(store, "tuesday", "b", "c", "d");
      store.list().forEach(each -> store.delete(each.address()));
      open(bucket, Encryption.NONE, MUCH_LATER).collectGarbage(Set.of());
      assertThat(bucket.keys("")).containsExactly("store.json");
    }
  }

  /** In every other trial, the clock of the pruning node takes any upload for abandoned. */
  @Test
  void noOrderOfRequestsLetsAPruneDamageABackup() {
    int refused = 0;
    for (int trial = 0; trial < Sample.of(200, 10_000); trial++) {
      bucket.objects().clear();
      create(store, "monday", "a", "b");
      Instant now = trial % 2 == 0 ? Instant.EPOCH : MUCH_LATER;
      AtomicBoolean made = new AtomicBoolean();
      interleave(
          client -> made.set(succeeds(() -> create(open(client), "tuesday", "b", "c"))),
          client -> prune(open(client, Encryption.NONE, now), "monday"));
      if (made.get()) {
        assertRestores(store, "tuesday", "b", "c");
      } else {
        assertThat(now).as("%s", Seed.ofRun()).isEqualTo(MUCH_LATER);
        assertThat(store.list()).isEmpty();
        refused++;
      }
    }
    assertThat(refused).isPositive();
  }

  @Test
  void keepsTheChunksOfACancelledBackupForTheNextAttempt() {
    Progress progress = new Progress();
    BackupStore cancelling =
        open(bucket.with(key -> bucket.keys("chunks/").forEach(first -> progress.cancel())));

    assertThatThrownBy(() -> create(cancelling.reportingTo(progress), "monday", "a", "b"))
        .isInstanceOf(CancellationException.class);

    assertThat(store.list()).isEmpty();
    assertThat(bucket.keys("running-uploads/")).isEmpty();
    assertThat(store.unfinished("c"::equals)).containsExactly("c");
    assertThat(store.unfinished("d"::equals)).isEmpty();
    create(store, "other", "x");
    prune(store, "other");
    assertThat(create(store, "monday", "a", "b").addedBytes()).isEqualTo(1);
    assertThat(store.unfinished("c"::equals)).isEmpty();
    bucket.put("running-uploads/c/0123456789abcdef", ByteBuffer.allocate(1));
    assertThat(store.unfinished("c"::equals)).containsExactly("c");
  }

  @Test
  void uploadsAfreshWhatVerificationFoundDamaged() {
    Backup backup = create(store, "monday", "a", "b", "c", "d");
    List<String> chunks = bucket.keys("chunks/");
    bucket.put(chunks.get(0), UTF_8.encode("?"));
    bucket.put(chunks.get(1), UTF_8.encode(""));
    bucket.delete(chunks.get(2));

    assertRefused(ErrorCode.DAMAGED_FILE, () -> store.verify(backup), "memory");

    assertThat(create(store, "tuesday", "a", "b", "c", "d").addedBytes()).isEqualTo(3);
    prune(store, "monday");
    assertRestores(store, "tuesday", "a", "b", "c", "d");
    assertThat(bucket.keys("retired-chunks/")).isEmpty();
  }

  @Test
  void reusesNoChunkThatADamagedListMayHaveRetired() {
    Backup backup = create(store, "monday", "a", "b");
    bucket.put(bucket.keys("chunks/").get(0), UTF_8.encode("?"));
    assertRefused(ErrorCode.DAMAGED_FILE, () -> store.verify(backup), "memory");
    bucket.put(bucket.keys("retired-chunks/").get(0), UTF_8.encode("?"));

    assertThat(create(store, "tuesday", "a", "b").addedBytes()).isEqualTo(2);
    prune(store, "monday");
    assertRestores(store, "tuesday", "a", "b");

    prune(open(bucket, Encryption.NONE, MUCH_LATER), "tuesday");
    assertThat(bucket.keys("retired-chunks/")).isEmpty();
  }

  @Test
  void deletesNoChunkWhileADocumentCannotBeRead() {
    create(store, "monday", "a");
    create(store, "tuesday", "b");
    bucket.put("backups/c/tuesday.json", UTF_8.encode("{}"));

    prune(store, "monday");
    assertThat(bucket.keys("chunks/")).hasSize(2);
    prune(open(bucket, Encryption.NONE, MUCH_LATER), "tuesday");
    assertThat(bucket.keys("chunks/")).isEmpty();
  }

  @Test
  void revealsNeitherContentNorItsHashAndNeedsItsKey() {
    Backup backup = create(under(bucket, 1), "monday", "confidential");

    bucket
        .objects()
        .forEach((key, bytes) ->
            assertThat(key + UTF_8.decode(bytes.duplicate()))
                .doesNotContain("confidential", "vectorFields", backup.files().get(0).sha256()));
    for (BackupStore other : List.of(store, under(bucket, 2))) {
      List.<Runnable>of(
              other::list,
              () -> create(other, "tuesday", "x"),
              () -> other.delete(address("monday")))
          .forEach(use ->
              assertRefused(ErrorCode.INVALID_CONFIGURATION, use::run, TestKeys.key(1).id()));
    }
    bucket.objects().clear();
    create(store, "plain", "x");
    assertRefused(ErrorCode.INVALID_CONFIGURATION, under(bucket, 1)::list, "is not encrypted");
  }

  @Test
  void staysWholeAndIncrementalWhenTwoNodesRotateTheKeyAtOnce() {
    for (int trial = 0; trial < Sample.of(20, 500); trial++) {
      bucket.objects().clear();
      create(under(bucket, 1), "monday", "a");
      Function<String, Consumer<ObjectStore>> rotation =
          name ->
              client -> {
                BackupStore node = under(client, 1);
                node.changeKey(TestKeys.key(2));
                assertThat(create(node, name, "a", name).addedBytes()).isEqualTo(name.length());
              };
      interleave(rotation.apply("one"), rotation.apply("two"));

      assertRestores(under(bucket, 2), "monday", "a");
      assertRestores(under(bucket, 2), "one", "a", "one");
      assertRestores(under(bucket, 2), "two", "a", "two");
      assertRefused(ErrorCode.INVALID_CONFIGURATION, under(bucket, 1)::list, "encrypted under");
    }
  }

  @Test
  void survivesDamageToEitherCopyOfAKey() {
    for (int copy = 0; copy < 2; copy++) {
      bucket.objects().clear();
      create(under(bucket, 1), "monday", "a");
      bucket.put(bucket.keys("keys/").get(copy), UTF_8.encode("?"));
      assertRestores(under(bucket, 1), "monday", "a");
    }
  }

  /** The golden file has a line for each object: its key, and its content in base64. */
  @Test
  void readsAndExtendsAStoreOfTheFirstVersion() {
    new String(GoldenFile.read("backup/v1/objects.txt"), UTF_8)
        .lines()
        .map(line -> line.split(" ", 2))
        .forEach(
            words -> bucket.put(words[0], ByteBuffer.wrap(Base64.getDecoder().decode(words[1]))));

    assertRestores(under(bucket, 1), "monday", "hello");
    assertThat(create(under(bucket, 1), "tuesday", "hello").addedBytes()).isZero();
  }

  /** Runs two clients, one request at a time, in an order that the seed determines. */
  private void interleave(Consumer<ObjectStore> first, Consumer<ObjectStore> second) {
    Semaphore[] turns = {new Semaphore(0), new Semaphore(0)};
    AtomicBoolean alone = new AtomicBoolean();
    int meanRun = random.nextInt(2, 20);
    turns[random.nextInt(2)].release();
    List<CompletableFuture<Void>> clients = new ArrayList<>();
    for (Consumer<ObjectStore> client : List.of(first, second)) {
      Semaphore own = turns[clients.size()];
      Semaphore other = turns[1 - clients.size()];
      Consumer<String> mayYield =
          key -> {
            if (!alone.get() && random.nextInt(meanRun) == 0) {
              other.release();
              own.acquireUninterruptibly();
            }
          };
      Runnable life =
          () -> {
            own.acquireUninterruptibly();
            try {
              client.accept(bucket.with(mayYield));
            } finally {
              alone.set(true);
              other.release();
            }
          };
      clients.add(CompletableFuture.runAsync(life, task -> new Thread(task).start()));
    }
    clients.forEach(CompletableFuture::join);
  }

  private static Consumer<String> failingAfter(int requests) {
    AtomicInteger left = new AtomicInteger(requests);
    return key -> {
      if (left.getAndDecrement() <= 0) {
        throw new VicinalException(ErrorCode.UNAVAILABLE, "the store is away");
      }
    };
  }

  private static boolean succeeds(Runnable work) {
    try {
      work.run();
      return true;
    } catch (VicinalException e) {
      assertThat(e.code()).as("%s", e).isIn(ErrorCode.UNAVAILABLE, ErrorCode.UNKNOWN_OUTCOME);
      return false;
    }
  }

  private static BackupStore open(ObjectStore objects) {
    return open(objects, Encryption.NONE, Instant.EPOCH);
  }

  private static BackupStore open(ObjectStore objects, Encryption encryption, Instant now) {
    return BackupStore.of(objects, Compression.NONE, encryption, Runnable::run, () -> now);
  }

  private static BackupStore under(ObjectStore objects, int key) {
    return open(objects, TestKeys.under(key), Instant.EPOCH);
  }

  private static SnapshotAddress address(String name) {
    return new SnapshotAddress("c", name);
  }

  private static Snapshot snapshot(String name) {
    return new Snapshot(name, Instant.EPOCH, Optional.empty(), 1, 1);
  }

  private static Backup create(BackupStore store, String name, String... files) {
    FaultyDirectory source = FaultyDirectory.create();
    for (int i = 0; i < files.length; i++) {
      source.subdirectory("shard-0").writeAtomically("file-" + i, UTF_8.encode(files[i]));
    }
    return store.create(SPEC, snapshot(name), () -> source);
  }

  private static void prune(BackupStore store, String name) {
    store.delete(address(name));
    store.collectGarbage(Set.of());
  }

  private static void assertRestores(BackupStore store, String name, String... files) {
    FaultyDirectory target = FaultyDirectory.create();
    Seed.ofRun().run(unused -> store.restore(store.find(address(name)), target));
    FaultyDirectory shard = target.subdirectory("shard-0");
    assertThat(shard.list().stream().map(file -> new String(shard.bytes(file), UTF_8)))
        .containsExactly(files);
  }
}
