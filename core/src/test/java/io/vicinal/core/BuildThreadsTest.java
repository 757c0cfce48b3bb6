package io.vicinal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.Storage;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.core.encryption.TestKeys;
import io.vicinal.core.engine.growing.IndexBuilders;
import io.vicinal.core.memory.MemoryLimits;
import io.vicinal.core.vector.ClusteredVectors;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Seals and merges run on the build threads of a database. */
class BuildThreadsTest {
  private static final int DIMENSION = 16;
  private static final int SEGMENTS = 8;
  private static final int ROWS = 1200;

  @ParameterizedTest
  @CsvSource({"128, 1", "192, 2", "3072, 17", "65536, 64"})
  void aSmallHeapLimitsTheThreads(long mebibytes, int threads) {
    MemoryLimits memory = new MemoryLimits(mebibytes << 20, mebibytes << 20);

    assertThat(new IndexBuilders(Runnable::run, 64).forSegments(memory, () -> false).threads())
        .isEqualTo(threads);
  }

  @ParameterizedTest
  @CsvSource({"HNSW, false", "HNSW, true", "IVF, true"})
  void threadsReadMappedAndEncryptedRowsTogether(
      IndexType type, boolean isEncrypted, @TempDir Path path) {
    DatabaseOptions plain = DatabaseOptions.DEFAULT.withBuildThreads(8);
    DatabaseOptions options =
        isEncrypted
            ? ScarceMemory.forDecryptedRows(plain.withEncryption(TestKeys.under(1)))
            : plain;
    VectorField field =
        new VectorField("v", DIMENSION, Metric.COSINE, HnswParameters.of(8, 40, 40))
            .with(type)
            .with(Storage.MAPPED);
    float[][] rows = ClusteredVectors.of(3, DIMENSION, 20).next(SEGMENTS * ROWS);
    try (EmbeddedDatabase database = EmbeddedDatabase.open(path, options)) {
      EmbeddedCollection collection =
          database.createCollection(
              CollectionSpec.of(
                  "c", new CollectionSchema(IdType.INT64, List.of(field), List.of())));
      for (int first = 0; first < rows.length; first += ROWS) {
        collection.upsert(
            IntStream.range(first, first + ROWS)
                .mapToObj(row -> VectorRecord.of(RecordId.of(row), "v", DenseVector.of(rows[row])))
                .toList());
        collection.flush();
      }
      collection.compact();

      assertThat(collection.statistics().segments()).isLessThan(SEGMENTS / 2);
      assertThat(
              IntStream.range(0, 100).map(i -> i * 95).filter(row -> finds(collection, rows, row)))
          .hasSizeGreaterThan(94);
    }
  }

  private static boolean finds(EmbeddedCollection collection, float[][] rows, int row) {
    return collection
        .search(SearchRequest.nearest("v", DenseVector.of(rows[row]), 1))
        .neighbors()
        .get(0)
        .record()
        .id()
        .equals(RecordId.of(row));
  }
}
