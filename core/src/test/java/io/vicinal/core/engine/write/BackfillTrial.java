package io.vicinal.core.engine.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.ChangeSelection;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.Snapshot;
import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.TextField;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.CollectionReader;
import io.vicinal.core.engine.collection.EngineFixture;
import io.vicinal.core.engine.collection.EngineOptions;
import io.vicinal.core.engine.collection.PinnedState;
import io.vicinal.core.engine.view.StoredRow;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.log.LogPosition;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * Applies the same entries to an engine that uses overlays, and to one that patches as usual
 * because its fields are complete.
 */
final class BackfillTrial implements AutoCloseable {
  private static final int DIMENSION = 8;

  final SplittableRandom random;
  CollectionEngine engine;
  private final CollectionEngine ordinary;
  private final BufferAllocator allocator = new RootAllocator();
  private final EngineOptions options;
  private final List<List<EntryBatch>> log = new ArrayList<>();
  private SchemaHistory schemas;
  private SchemaHistory completeSchemas;

  /** The present name of the first backfilled field. The second is "x". */
  String field = "w";

  BackfillTrial(StorageDirectory disk, EngineOptions options, IndexType index, long seed) {
    this.random = new SplittableRandom(seed);
    this.options = options;
    CollectionSchema schema =
        CollectionSchema.ofTable(
                List.of(
                    new Attribute("id", ScalarType.INT64, false),
                    new Attribute("text", ScalarType.STRING),
                    new Attribute("n", ScalarType.INT64),
                    field("v").with(index)),
                List.of("id"))
            .withTextField(TextField.of("text", TextAnalyzer.WHITESPACE));
    this.schemas = SchemaHistory.of(schema);
    this.completeSchemas = schemas;
    this.engine = CollectionEngine.open(disk, schemas, options, allocator);
    this.ordinary = EngineFixture.open(FaultyDirectory.create(), schema, allocator);
  }

  static VectorField field(String name) {
    return new VectorField(name, DIMENSION, Metric.COSINE, EngineFixture.HNSW);
  }

  void add(VectorField added) {
    List<SchemaChange> changes = new ArrayList<>(List.of(new SchemaChange.Add(added.asNullable())));
    changes.addAll(new EmbeddingSource(added.name(), "text", "model").changes());
    change(changes);
  }

  void rename() {
    change(List.of(new SchemaChange.Rename(List.of(field), field + "w")));
    field += "w";
  }

  void change(List<SchemaChange> changes) {
    schemas =
        schemas.with(
            schemas.current().after(changes).markingIncomplete(schemas.current(), any -> true));
    completeSchemas = completeSchemas.with(completeSchemas.current().after(changes));
    engine.follow(schemas);
    ordinary.follow(completeSchemas);
  }

  DenseVector vector() {
    return EngineFixture.vector(DIMENSION, random);
  }

  EntryBatch upserts(IntStream ids) {
    return batch(
        ids,
        id ->
            new Mutation.Upsert(
                new VectorRecord(
                    id,
                    Map.of("v", vector()),
                    Map.of("text", "text " + id, "n", random.nextLong(9)))));
  }

  EntryBatch patches(IntStream ids, String column, Object value) {
    return batch(
        ids, id -> new Mutation.Patch(new VectorRecord(id, Map.of(), Map.of(column, value))));
  }

  EntryBatch fills(IntStream ids, String name) {
    EntryBatch patches = batch(ids, id -> new Mutation.Patch(VectorRecord.of(id, name, vector())));
    VectorSchemaRoot rows = patches.changes();
    VarCharVector texts = (VarCharVector) rows.getVector("text");
    texts.reset();
    for (int row = 0; row < rows.getRowCount(); row++) {
      texts.setSafe(
          row, ("text " + new StoredRow(rows, row).id()).getBytes(StandardCharsets.UTF_8));
    }
    texts.setValueCount(rows.getRowCount());
    return new EntryBatch(
        rows,
        Optional.empty(),
        Optional.of(WriteGuard.ofBackfill(name, "text")),
        patches.schemaId());
  }

  EntryBatch batch(IntStream ids, Function<RecordId, Mutation> mutation) {
    List<Mutation> mutations = ids.mapToObj(RecordId::of).map(mutation).toList();
    return EntryBatch.of(WriteBatches.of(schemas.current().schema()).encode(mutations, allocator))
        .inSchema(schemas.current().id());
  }

  void apply(EntryBatch... batches) {
    List<EntryBatch> entry = List.of(batches);
    log.add(entry);
    LogPosition position = LogPosition.of(log.size());
    assertThat(ordinary.apply(position, entry)).isEqualTo(engine.apply(position, entry));
  }

  /** Opens the engine on what is left of its disk, and replays the log. */
  void reopen(StorageDirectory disk) {

    engine = CollectionEngine.open(disk, schemas, options, allocator);

    for (int entry = (int) engine.durableSequence(); entry < log.size(); entry++) {
      engine.apply(LogPosition.of(entry + 1L), log.get(entry));
    }
    engine.maintenance().deleteOrphans();
  }

  /** Compares the records after an action, and those that a reader has kept from before it. */
  void compareAround(Runnable action) {
    try (PinnedState found = engine.pin();
        PinnedState expected = ordinary.pin()) {
      action.run();
      compare(found.reader(), expected.reader());
    }
    compare();
  }

  /** Compares a snapshot from before an action, and the changes since. */
  void compareChangesOf(Runnable action) {
    Snapshot wanted = new Snapshot("before", Instant.EPOCH, Optional.empty(), 0, 0);
    Snapshot found = engine.snapshots().create(wanted);
    Snapshot expected = ordinary.snapshots().create(wanted);
    action.run();
    assertThat(changes(engine, found)).isEqualTo(changes(ordinary, expected));
    compare(
        engine.snapshots().reader(found).as(schemas.current()),
        ordinary.snapshots().reader(expected).as(completeSchemas.current()));
    engine.snapshots().delete(wanted.name());
    ordinary.snapshots().delete(wanted.name());
  }

  private List<String> changes(CollectionEngine source, Snapshot since) {
    List<String> lines = new ArrayList<>();
    try (BatchScan scan =
        source.reader().scanChanges(Optional.of(since), since, ChangeSelection.ALL, allocator)) {
      while (scan.loadNext()) {
        scan.root().contentToTSVString().lines().skip(1).forEach(lines::add);
      }
    }
    return lines.stream().sorted().toList();
  }

  /** Compares the records that some other directories have together. */
  void compareWith(List<StorageDirectory> parts) {
    List<VectorRecord> found = new ArrayList<>();
    for (StorageDirectory part : parts) {
      try (CollectionEngine other = CollectionEngine.open(part, schemas, options, allocator)) {
        found.addAll(scan(other.reader(), ScanRequest.ALL));
      }
    }
    found.sort(Comparator.comparing(VectorRecord::id));
    assertThat(found).isEqualTo(scan(ordinary.reader(), ScanRequest.ALL));
  }

  void compare() {
    compare(engine.reader(), ordinary.reader());
  }

  private void compare(CollectionReader found, CollectionReader expected) {
    assertThat(scan(found, ScanRequest.ALL)).isEqualTo(scan(expected, ScanRequest.ALL));
    List<RecordId> ids = random.ints(20, 0, 500).mapToObj(RecordId::of).toList();
    assertThat(found.get(ids, Projection.ALL)).isEqualTo(expected.get(ids, Projection.ALL));
    for (String sql :
        List.of(
            field + " IS NULL", field + " IS NOT NULL AND n < 5", "n >= 0", "text MATCH 'text'")) {
      Filter filter = FilterParser.parse(sql);
      assertThat(found.count(Optional.of(filter)))
          .as(sql)
          .isEqualTo(expected.count(Optional.of(filter)));
      for (String searched : List.of("v", field)) {
        SearchRequest request =
            SearchRequest.nearest(searched, vector(), 5)
                .where(filter)
                .returning(Projection.ALL)
                .in(SearchMode.EXACT);
        assertThat(found.search(request).neighbors())
            .as(sql)
            .isEqualTo(expected.search(request).neighbors());
      }
    }
  }

  private static List<VectorRecord> scan(CollectionReader reader, ScanRequest request) {
    List<VectorRecord> records = new ArrayList<>();
    try (RecordCursor cursor = reader.scan(request)) {
      cursor.forEachRemaining(records::add);
    }
    records.sort(Comparator.comparing(VectorRecord::id));
    return records;
  }

  /** Fails if memory was leaked. */
  @Override
  public void close() {
    engine.close();
    ordinary.close();
    log.forEach(entry -> entry.forEach(batch -> batch.changes().close()));
    allocator.close();
  }
}
