package io.vicinal.cluster.shared;

import static io.vicinal.cluster.TestCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.VectorCollection;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.shared.store.SharedLocation;
import io.vicinal.core.directory.VersionFolder;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.remote.SegmentStore;
import io.vicinal.core.shared.JobFolder;
import io.vicinal.testkit.ModelRun;
import io.vicinal.testkit.ModelSubject;
import io.vicinal.testkit.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Runs the random operations of the model on shared collections of three nodes. The operations go
 * through a follower, so its reads use the segments that it adopts meanwhile. The caches have room
 * for no file, so every evictable one is read from the store. For one thread.
 */
public final class SharedModel implements AutoCloseable {
  private static final List<String> NODES = List.of("a", "b", "c");

  /** The operations on each collection. */
  private static final int LIFE = 400;

  /** Leaders seal, merge and upload all the time. */
  private static final ShardedOptions OPTIONS =
      ShardedOptions.within(MemoryBudget.ofHeap(1 << 30))
          .withThreads(1, 1)
          .withGrowingLimits(60, 1L << 20);

  private final SegmentStore store;
  private final Path pages;
  private final TestCluster cluster;
  private final ModelRun run;

  /** Starts the nodes in an empty folder. */
  public SharedModel(Path folder, Seed seed) throws IOException {
    this(folder, seed, SegmentStore.of(Files.createDirectory(folder.resolve("bucket"))));
  }

  /** The same with an empty store of any kind. */
  public SharedModel(Path folder, Seed seed, SegmentStore store) {
    this.store = store;
    this.pages = folder.resolve("pages");
    this.cluster =
        new TestCluster(
            folder,
            OPTIONS,
            0,
            NODES,
            (node, logs) -> logs,
            node ->
                Optional.of(new SharedLocation(store, folder.resolve(node), OptionalLong.of(0))));
    this.run = new ModelRun(Subject::new, seed, LIFE);
    NODES.forEach(node -> SharingFixture.awaitFormatVersion(cluster.node(node)));
  }

  /** The run on these nodes. */
  public ModelRun run() {
    return run;
  }

  @Override
  public void close() {
    cluster.close();
  }

  /** One collection. In the end, the store must have none of its objects. */
  private final class Subject implements ModelSubject {
    private String follower = NODES.get(0);

    @Override
    public CollectionSchema declare(CollectionSchema schema) {
      return SharingFixture.shared(schema, "true");
    }

    @Override
    public ShardedDatabase database() {
      return cluster.node(follower);
    }

    @Override
    public VectorCollection create(String name, CollectionSchema schema) {
      database().createCollection(CollectionSpec.of(name, schema));
      String leader = cluster.leader();
      follower = NODES.stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
      return database().collection(name);
    }

    @Override
    public void compact(String collection) {
      replica(cluster.leader(), collection).compact();
      settle(collection);
    }

    /**
     * Waits until every replica has all its rows in the segments of the leader, and checks a
     * version.
     */
    @Override
    public void settle(String collection) {
      for (String node : NODES) {
        cluster.node(node).collection(collection).awaitLatest();
        replica(node, collection).flush();
      }
      await()
          .atMost(PATIENCE)
          .until(() ->
              NODES.stream()
                  .map(node -> replica(node, collection))
                  .allMatch(SharingFixture::followsLedger));
      VersionFolder version =
          database().admin().shared().versions().publish(collection, Duration.ZERO);
      assertThat(SharingFixture.records(database(), version, pages))
          .as("the records of a version")
          .isEqualTo(Points.all(database().collection(collection)));
    }

    private LocalShard replica(String node, String collection) {
      return SharingFixture.replicas(cluster.node(node).collection(collection)).get(0);
    }

    @Override
    public void reopen() {
      cluster.stop(follower);
      cluster.start(follower);
      SharingFixture.awaitFormatVersion(cluster.node(follower));
      cluster.awaitCaughtUp(follower);
    }

    @Override
    public void close() {
      database().collectionNames().forEach(database()::dropCollectionPermanently);
      await().atMost(PATIENCE).until(this::isStoreEmpty);
    }

    /** An upload may arrive after the sweep that follows the drop. */
    private boolean isStoreEmpty() {
      return database().admin().shared().purgeOtherShards()
          && store.list(JobFolder.ALL).isEmpty()
          && store.list(VersionFolder.ALL).isEmpty();
    }
  }
}
