package io.vicinal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.filter.Filter;
import io.vicinal.core.engine.StorageOptions;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.testkit.ExactDatabase;
import io.vicinal.testkit.FilterGenerator;
import io.vicinal.testkit.RecordGenerator;
import io.vicinal.testkit.Sample;
import io.vicinal.testkit.SchemaGenerator;
import io.vicinal.testkit.Seed;
import io.vicinal.testkit.VectorGenerator;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The contract's collections are too small for indexes of attributes; these are not. */
class IndexedFiltersTest {
  private static final int IDS = 400;
  private static final int STORED_ROWS = 4100;
  private static final int FILTERS = Sample.of(15, 200);

  private final Path folder;

  IndexedFiltersTest(@TempDir Path folder) {
    this.folder = folder;
  }

  @Test
  void filtersFindWhatTheExactDatabaseFindsWhileRecordsChange() {
    Seed.ofRun()
        .run(random -> {
          compare(SchemaGenerator.everyColumn(), "widest", random);
          for (int i = 0; i < Sample.of(1, 10); i++) {
            compare(SchemaGenerator.any(random), "random-" + i, random);
          }
        });
  }

  @Test
  @Tag("slow") // StoredAttributesTest filters by stored indexes of fewer types.
  void storedIndexesOfEveryTypeFindWhatTheExactDatabaseFinds() {
    Seed.ofRun().run(this::compareSealed);
  }

  private void compareSealed(SplittableRandom random) {
    CollectionSpec spec = CollectionSpec.of("c", SchemaGenerator.everyColumn());
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, DatabaseOptions.DEFAULT);
        ExactDatabase oracle = new ExactDatabase()) {
      EmbeddedCollection actual = database.createCollection(spec);
      VectorCollection expected = oracle.createCollection(spec);
      List<VectorRecord> records =
          IntStream.range(0, STORED_ROWS)
              .mapToObj(i -> RecordGenerator.id(spec.schema(), i))
              .map(id -> RecordGenerator.any(spec.schema(), id, random))
              .toList();
      actual.upsert(records);
      expected.upsert(records);
      actual.flush();
      assertThat(folder.resolve("collection-1/data/segment-1/attributes.idx")).exists();
      for (int i = 0; i < FILTERS; i++) {
        Filter filter = FilterGenerator.any(spec.schema(), random);
        ScanRequest scan = ScanRequest.ALL.where(filter).returning(Projection.ID_ONLY);
        assertThat(scanned(actual, scan)).as("%s", filter).isEqualTo(scanned(expected, scan));
      }
    }
  }

  private void compare(CollectionSchema schema, String name, SplittableRandom random) {
    MemoryBudget budget = MemoryBudget.ofHeap(1L << 30);
    DatabaseOptions options = DatabaseOptions.DEFAULT.withStorage(StorageOptions.within(budget));
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder.resolve(name), options);
        ExactDatabase oracle = new ExactDatabase()) {
      Pair pair =
          new Pair(
              database.createCollection(CollectionSpec.of("c", schema)),
              oracle.createCollection(CollectionSpec.of("c", schema)));
      pair.write(200, random);
      pair.compare(random);
      pair.write(160, random);
      pair.compare(random);
      assertThat(budget.used(MemoryPart.ATTRIBUTES)).isPositive();
      pair.actual().createSnapshot("then", Optional.empty());
      pair.expected().createSnapshot("then", Optional.empty());
      pair.write(40, random);
      pair.compare(random);
      new Pair(database.collection("c@then"), oracle.collection("c@then")).compare(random);
    }
    assertThat(budget.used(MemoryPart.ATTRIBUTES)).isZero();
  }

  private record Pair(VectorCollection actual, VectorCollection expected) {
    void write(int count, SplittableRandom random) {
      List<Mutation> mutations = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        RecordId id = RecordGenerator.id(actual.schema(), random.nextInt(IDS));
        mutations.add(
            random.nextInt(10) == 0
                ? new Mutation.Delete(id)
                : new Mutation.Upsert(RecordGenerator.any(actual.schema(), id, random)));
      }
      actual.write(mutations);
      expected.write(mutations);
    }

    void compare(SplittableRandom random) {
      VectorField field = actual.schema().vectorFields().get(0);
      for (int i = 0; i < FILTERS; i++) {
        Filter filter = FilterGenerator.any(actual.schema(), random);
        ScanRequest scan = ScanRequest.ALL.where(filter).returning(Projection.ID_ONLY);
        List<RecordId> passing = scanned(expected, scan);
        // Enough scans for every field of the filter to be indexed.
        for (int again = 0; again < 4; again++) {
          assertThat(scanned(actual, scan)).as("%s", filter).isEqualTo(passing);
        }
        assertThat(scanned(actual, scan.limit(3)))
            .hasSize(Math.min(3, passing.size()))
            .allMatch(passing::contains);
        DenseVector query = VectorGenerator.uniform(field.dimension(), random);
        SearchRequest all =
            SearchRequest.nearest(field.name(), query, IDS)
                .where(filter)
                .in(SearchMode.EXACT)
                .returning(Projection.ID_ONLY);
        // Eight queries are scanned together.
        List<DenseVector> queries = Collections.nCopies(i % 8 == 0 ? 8 : 1, query);
        assertThat(found(actual.searchEach(all, queries).get(0)))
            .as("%s", filter)
            .isEqualTo(found(expected.search(all)));
      }
    }
  }

  private static List<RecordId> scanned(VectorCollection collection, ScanRequest request) {
    List<RecordId> ids = new ArrayList<>();
    try (RecordCursor cursor = collection.scan(request)) {
      cursor.forEachRemaining(record -> ids.add(record.id()));
    }
    Collections.sort(ids);
    return ids;
  }

  private static List<RecordId> found(SearchResult result) {
    return result.neighbors().stream().map(each -> each.record().id()).sorted().toList();
  }
}
