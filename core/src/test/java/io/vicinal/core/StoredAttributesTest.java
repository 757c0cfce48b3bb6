package io.vicinal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.IdType;
import io.vicinal.api.ListType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.core.check.EmbeddedCheck;
import io.vicinal.core.check.Examination;
import io.vicinal.core.check.Finding;
import io.vicinal.core.check.ForgedSegment;
import io.vicinal.core.check.RecordedCheck;
import io.vicinal.core.encryption.TestKeys;
import io.vicinal.core.engine.StorageOptions;
import io.vicinal.core.engine.snapshot.DamageMark;
import io.vicinal.core.io.BlockChecksums;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Filters a segment that is large enough to store the indexes of its attributes. */
class StoredAttributesTest {
  private static final int COUNT = 6000;
  private static final String DATA = "collection-1/data";
  private static final String FILE = "attributes.idx";
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.INT64,
          List.of(new VectorField("v", 2, Metric.EUCLIDEAN, HnswParameters.of(2, 4, 4))),
          List.of(
              new Attribute("a", ScalarType.INT32),
              new Attribute("b", ScalarType.INT32),
              new Attribute("tags", new ListType(ScalarType.INT32)),
              new Attribute("name", ScalarType.STRING)));

  private static Path written;

  private final Path folder;
  private final MemoryBudget budget = MemoryBudget.ofHeap(1L << 30);

  StoredAttributesTest(@TempDir Path folder) throws IOException {
    this.folder = folder.resolve("copy");
    try (Stream<Path> tree = Files.walk(written)) {
      for (Path each : tree.toList()) {
        Files.copy(each, this.folder.resolve(written.relativize(each)));
      }
    }
  }

  @BeforeAll
  static void write(@TempDir Path folder) {
    written = folder;
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, DatabaseOptions.DEFAULT)) {
      fill(database);
    }
  }

  private static EmbeddedCollection fill(EmbeddedDatabase database) {
    EmbeddedCollection rows = database.createCollection(CollectionSpec.of("c", SCHEMA));
    rows.upsert(IntStream.range(0, COUNT).mapToObj(StoredAttributesTest::record).toList());
    rows.flush();
    return rows;
  }

  private static VectorRecord record(int id) {
    return new VectorRecord(
        RecordId.of(id),
        Map.of("v", DenseVector.of(id, id % 71)),
        Map.of("a", id % 100, "b", id % 50, "tags", List.of(-1, id % 10), "name", "name-" + id));
  }

  @Test
  void theFirstFilterOpensThemAndNoneBuildsAnother() {
    try (EmbeddedDatabase database = open()) {
      EmbeddedCollection rows = database.collection("c");
      assertStored(rows, "a = 7", 60);
      assertStored(rows, "ARRAY_CONTAINS(tags, 3) AND b < 10", 120);
      assertStored(rows, "name LIKE 'name-49%' OR a IS NULL", 111);
      assertBuilt(rows, "tags IS NULL", 0);
    }
    assertThat(budget.used(MemoryPart.SEALED)).isZero();
  }

  @Test
  void areWrittenFromEncryptedRowsThatDoNotFitMemory(@TempDir Path other) {
    DatabaseOptions options =
        ScarceMemory.forDecryptedRows(DatabaseOptions.DEFAULT.withEncryption(TestKeys.under(1)));
    try (EmbeddedDatabase database = EmbeddedDatabase.open(other, options)) {
      EmbeddedCollection rows = fill(database);

      assertThat(other.resolve(DATA).resolve("segment-1").resolve(FILE)).exists();
      assertThat(count(rows, "ARRAY_CONTAINS(tags, 3) AND b < 10")).isEqualTo(120);
      assertThat(count(rows, "name LIKE 'name-49%'")).isEqualTo(111);
    }
  }

  @Test
  void renamedColumnsKeepTheirIndexesEvenIfTheySwapNames() {
    try (EmbeddedDatabase database = open()) {
      VectorCollection rows =
          database.updateSchema(
              "c",
              List.of(
                  new SchemaChange.Rename("a", "spare"),
                  new SchemaChange.Rename("b", "a"),
                  new SchemaChange.Rename("spare", "b"),
                  new SchemaChange.Rename("tags", "labels")));

      assertStored(rows, "a = 7", 120);
      assertStored(rows, "b = 7", 60);
      assertStored(rows, "ARRAY_CONTAINS(labels, 3)", 600);
    }
  }

  @Test
  void widenedAndReaddedColumnsGetNewIndexesWhichAMergeStores() {
    try (EmbeddedDatabase database = open()) {
      database.updateSchema(
          "c",
          List.of(
              new SchemaChange.Widen("a", ScalarType.FLOAT64),
              new SchemaChange.Widen("tags", new ListType(ScalarType.FLOAT64)),
              new SchemaChange.Drop("b"),
              new SchemaChange.Add(new Attribute("b", ScalarType.INT32))));
      EmbeddedCollection rows = database.collection("c");

      assertStored(rows, "name = 'name-7'", 1);
      assertBuilt(rows, "a = 7", 60);
      assertBuilt(rows, "ARRAY_CONTAINS(tags, 3)", 600);
      assertBuilt(rows, "b = 7", 0);

      rows.delete(IntStream.range(0, 1600).mapToObj(RecordId::of).toList());
      rows.flush();
      rows.compact();
    }
    try (EmbeddedDatabase database = open()) {
      assertStored(database.collection("c"), "a = 7", 44);
      assertStored(database.collection("c"), "ARRAY_CONTAINS(tags, 3)", 440);
    }
  }

  @Test
  void aFlippedBitInAnyBlockIsFoundByTheCheckAndByFiltersThatNeedIt() throws IOException {
    Path file = folder.resolve(DATA).resolve("segment-1").resolve(FILE);
    byte[] sound = Files.readAllBytes(file);
    int refused = 0;
    for (int at = 100; at < sound.length; at += BlockChecksums.BLOCK_BYTES) {
      byte[] flipped = sound.clone();
      flipped[at] ^= 1;
      Files.write(file, flipped);
      try (EmbeddedDatabase database = open()) {
        // Opening reads nothing of the file.
        EmbeddedCollection rows = database.collection("c");
        try {
          assertThat(count(rows, "a >= 1")).isEqualTo(COUNT - 60);
          assertThat(count(rows, "ARRAY_CONTAINS(tags, 3)")).isEqualTo(600);
          assertThat(count(rows, "name LIKE 'name-49%' AND b >= 0")).isEqualTo(111);
        } catch (VicinalException e) {
          assertThat(e).hasMessageContaining(FILE);
          refused++;
        }
      }
      Files.deleteIfExists(folder.resolve(DATA).resolve(DamageMark.FILE));
    }
    assertThat(refused).isPositive();
    assertThat(problems()).singleElement().asString().contains(FILE);
  }

  @Test
  void theCheckFindsAnIndexThatWasWrittenWrongly() throws IOException {
    assertThat(problems()).isEmpty();
    ForgedSegment.forge(folder.resolve(DATA), FILE, bytes -> bytes.putInt(2000, 4999));

    assertThat(problems()).singleElement().asString().contains(FILE, "the index of 'a'");
  }

  private List<Finding> problems() {
    List<Finding> findings = new ArrayList<>();
    try (BufferAllocator allocator = new RootAllocator()) {
      EmbeddedCheck.run(
          new Examination(new RecordedCheck(findings::add, part -> {})),
          FileSystemDirectory.openReadOnly(folder),
          allocator);
    }
    return findings;
  }

  private EmbeddedDatabase open() {
    return EmbeddedDatabase.open(
        folder, DatabaseOptions.DEFAULT.withStorage(StorageOptions.within(budget)));
  }

  private void assertStored(VectorCollection rows, String filter, int expected) {
    assertThat(bytesBuilt(rows, filter, expected)).as(filter).isZero();
  }

  private void assertBuilt(VectorCollection rows, String filter, int expected) {
    assertThat(bytesBuilt(rows, filter, expected)).as(filter).isPositive();
  }

  /** Counts more often than an index on the heap waits for. */
  private long bytesBuilt(VectorCollection rows, String filter, int expected) {
    long before = budget.used(MemoryPart.ATTRIBUTES);
    for (int i = 0; i < 6; i++) {
      assertThat(count(rows, filter)).as(filter).isEqualTo(expected);
    }
    return budget.used(MemoryPart.ATTRIBUTES) - before;
  }

  private static long count(VectorCollection rows, String filter) {
    return rows.count(Optional.of(FilterParser.parse(filter)));
  }
}
