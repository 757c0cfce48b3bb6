package io.vicinal.cluster.search.remote;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.Existing;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.testkit.DatabaseReadContract;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Reads of a database in two shards, which are on two of three nodes, whichever is asked. */
@Tag("slow") // ShardedDatabaseContractIT has this contract, and RemoteSearchTest remote shards.
class RemoteShardsContractIT extends DatabaseReadContract {
  /** Segments are sealed after a few rows. */
  private static final ShardedOptions OPTIONS =
      ShardedOptions.DEFAULT.withThreads(1, 1).withGrowingLimits(5, 1L << 20);

  private static @Nullable TestCluster cluster;

  @BeforeAll
  static void start(@TempDir Path folder) {
    cluster = new TestCluster(folder, OPTIONS, 1);
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Override
  protected VectorDatabase open(Path directory) {
    if (cluster == null) {
      throw new IllegalStateException("the cluster did not start");
    }
    return new Emptied(cluster.node("a"));
  }

  @Override
  protected int shards() {
    return 2;
  }

  /** A database that others use, too, one after the other. Closing it leaves it empty. */
  private record Emptied(VectorDatabase shared) implements VectorDatabase {
    @Override
    public VectorCollection createCollection(CollectionSpec spec) {
      return shared.createCollection(spec);
    }

    @Override
    public VectorCollection collection(String name) {
      return shared.collection(name);
    }

    @Override
    public List<String> collectionNames() {
      return shared.collectionNames();
    }

    @Override
    public VectorCollection addAttributes(String name, List<Attribute> attributes) {
      return shared.addAttributes(name, attributes);
    }

    @Override
    public VectorCollection alterCollection(String name, UnaryOperator<CollectionSchema> change) {
      return shared.alterCollection(name, change);
    }

    @Override
    public VectorCollection updateSchema(
        String name, Function<CollectionSchema, List<SchemaChange>> plan) {
      return shared.updateSchema(name, plan);
    }

    @Override
    public VectorCollection renameCollection(String name, String newName) {
      return shared.renameCollection(name, newName);
    }

    @Override
    public void dropCollection(String name) {
      shared.dropCollection(name);
    }

    @Override
    public VectorCollection restoreCollection(String snapshot, String name, Existing existing) {
      return restoreCollection(snapshot, name, RestoreOptions.of(existing));
    }

    @Override
    public VectorCollection restoreCollection(
        String snapshot, String name, RestoreOptions options) {
      return shared.restoreCollection(snapshot, name, options);
    }

    @Override
    public void close() {
      collectionNames().forEach(this::dropCollection);
    }
  }
}
