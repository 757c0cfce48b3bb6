package io.vicinal.cluster.upgrade;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitMode;
import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.raft.SimulatedReplicatedLogs;
import io.vicinal.core.bulk.ShardRows;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.core.io.FaultyDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a standalone node writes segments that the former release cannot open. */
class SegmentVersionTest {
  /** So many make a large file. */
  private static final int COUNT = 600;

  private static final int DIMENSION = 128;
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.INT64, List.of(VectorField.of("v", DIMENSION, Metric.EUCLIDEAN)), List.of());

  private final FaultyDirectory disk = FaultyDirectory.create();

  @Test
  void aNewNodeWritesThemAtOnce() {
    try (ShardedDatabase database = open()) {
      load(database, "a");
    }

    assertThat(versionOf(1)).isEqualTo(Feature.BLOCK_CHECKSUMS.version());
  }

  @Test
  void anUpgradedNodeWritesThemOnceItHasUsedANewFeature() {
    open().close();
    // As the former release leaves a standalone directory.
    disk.delete(MembersFile.FILE);

    try (ShardedDatabase database = open()) {
      ShardedCollection first = load(database, "a");
      assertThat(first.keepsCommitProperties()).isFalse();
      assertThat(database.collection("a@2999-01-01T00:00:00Z").count(Optional.empty()))
          .isEqualTo(COUNT);
      first.merge(List.of(record(0)));
      assertThat(first.keepsCommitProperties()).isTrue();
      load(database, "b");
    }

    assertThat(versionOf(1)).isLessThan(Feature.BLOCK_CHECKSUMS.version());
    assertThat(versionOf(2)).isEqualTo(Feature.BLOCK_CHECKSUMS.version());
    assertRefused(ErrorCode.FORMAT_TOO_NEW, () -> MembersFile.open(disk, 15), "version 16");
  }

  @Test
  void aFieldWithASourceMovesAnUpgradedNodeToVersion17ForGood() {
    open().close();
    disk.delete(MembersFile.FILE);
    MembersFile.create(disk, 16);

    try (ShardedDatabase database = open()) {
      database.createCollection(CollectionSpec.of("a", SCHEMA));
      assertThat(database.admin().features().isInUse(Feature.IVF_CELLS)).isFalse();

      CollectionSchema texts =
          new CollectionSchema(
              IdType.INT64,
              List.of(VectorField.of("v", 384, Metric.COSINE).asNullable()),
              List.of(new Attribute("text", ScalarType.STRING)));
      EmbeddingSource source = new EmbeddingSource("v", "text", EmbeddingSource.BUILT_IN_MODEL);
      database.createCollection(CollectionSpec.of("version17", source.applyTo(texts)));
      database.dropCollection("version17");

      assertThat(database.admin().features().isInUse(Feature.IVF_CELLS)).isTrue();
    }
    assertRefused(ErrorCode.FORMAT_TOO_NEW, () -> MembersFile.open(disk, 16), "version 17");
  }

  @ParameterizedTest
  @CsvSource({"false, 16", "true, 17"})
  void aStagedOrRestoredInvertedFileNeedsVersion17OnlyWithCells(
      boolean hasCells, int version, @TempDir Path folder) {
    CollectionSchema schema =
        new CollectionSchema(
            IdType.INT64, List.of(SCHEMA.vectorField("v").with(IndexType.IVF)), List.of());
    open().close();
    disk.delete(MembersFile.FILE);

    try (ShardedDatabase database = open();
        VectorSchemaRoot batch =
            WriteBatches.of(schema)
                .encode(List.of(new Mutation.Upsert(record(1))), database.allocator())) {
      ShardedCollection collection = database.createCollection(CollectionSpec.of("a", schema));
      Path segment =
          ShardRows.of(collection.spec(), List.of(batch))
              .get(0)
              .seal(
                  folder, IndexRevision.forUpload(schema, () -> hasCells), 1, database.allocator());
      Staging staging = collection.staging();
      StagedPart part = staging.stageSegment(segment, Duration.ofMinutes(5));
      assertThat(database.admin().features().isInUse(Feature.IVF_CELLS)).isEqualTo(hasCells);

      staging.commit(staging.claim("loader"), 1, List.of(part), CommitMode.APPEND);
      collection.upsert(List.of(record(2)));
      collection.flush();
    }

    assertThat(versionOf(1)).isEqualTo(version);
  }

  private ShardedDatabase open() {
    return SimulatedDatabase.open(
        disk, SimulatedDatabase.OPTIONS, SimulatedReplicatedLogs.create());
  }

  private int versionOf(int collection) {
    return RestoredFormats.requiredFeature(
            disk.subdirectory("collection-" + collection), SchemaHistory.of(SCHEMA))
        .version();
  }

  private static ShardedCollection load(ShardedDatabase database, String name) {
    ShardedCollection collection = database.createCollection(CollectionSpec.of(name, SCHEMA));
    collection.upsert(IntStream.range(0, COUNT).mapToObj(SegmentVersionTest::record).toList());
    collection.flush();
    return collection;
  }

  private static VectorRecord record(int id) {
    float[] vector = new float[DIMENSION];
    vector[id % DIMENSION] = id;
    return VectorRecord.of(RecordId.of(id), "v", DenseVector.of(vector));
  }
}
