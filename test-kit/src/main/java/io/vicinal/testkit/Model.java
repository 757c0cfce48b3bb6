package io.vicinal.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.Condition;
import io.vicinal.api.DenseVector;
import io.vicinal.api.DocumentKey;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.Snapshot;
import io.vicinal.api.SparseField;
import io.vicinal.api.TableColumn;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A collection beside an exact one: does the same to both, and compares what they say. */
final class Model {
  private static final String NAME = "model";
  private static final List<String> WRITERS = List.of("a", "b", "c");

  private final ModelSubject subject;
  private final int keys;
  private final List<Supplier<String>> told;
  private final ExactDatabase exactDatabase = new ExactDatabase();

  /** Handles of both from before each alteration, which go on writing. */
  private final List<List<VectorCollection>> former = new ArrayList<>();

  private VectorCollection actual;
  private ExactCollection exact;
  private double recall;
  private int searches;

  /**
   * Creates the collections.
   *
   * @param keys how many ids there are
   * @param told gets what is done, for people
   */
  Model(ModelSubject subject, CollectionSchema schema, int keys, List<Supplier<String>> told) {
    this.subject = subject;
    this.keys = keys;
    this.told = told;
    CollectionSchema declared = subject.declare(schema);
    this.actual = subject.create(NAME, declared);
    this.exact = exactDatabase.createCollection(CollectionSpec.of(NAME, declared));
  }

  CollectionSchema schema() {
    return exact.schema();
  }

  RecordId id(SplittableRandom random) {
    return RecordGenerator.id(schema(), random.nextInt(keys));
  }

  Projection projection(SplittableRandom random) {
    return switch (random.nextInt(4)) {
      case 0 -> Projection.ALL;
      case 1 -> Projection.ATTRIBUTES;
      case 2 -> Projection.ID_ONLY;
      default -> Projection.of(schema().vectorFields().get(0).name());
    };
  }

  List<Mutation> mutations(int size, SplittableRandom random) {
    List<Mutation> mutations = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      RecordId id = id(random);
      mutations.add(
          random.nextInt(4) == 0
              ? new Mutation.Delete(id)
              : new Mutation.Upsert(RecordGenerator.any(schema(), id, random)));
    }
    return mutations;
  }

  /** Upserts of so many different ids. */
  List<Mutation> upserts(int size, SplittableRandom random) {
    int first = random.nextInt(keys);
    List<Mutation> upserts = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      RecordId id = RecordGenerator.id(schema(), (first + i) % keys);
      upserts.add(new Mutation.Upsert(RecordGenerator.any(schema(), id, random)));
    }
    return upserts;
  }

  /** A patch of some fields, which removes those that a random record lacks. */
  Mutation.Patch patch(SplittableRandom random) {
    VectorRecord whole = RecordGenerator.any(schema(), id(random), random);
    Set<String> fields = new TreeSet<>(schema().fieldNames());
    fields.remove(schema().idColumn());
    fields.removeIf(field -> random.nextInt(3) > 0);
    VectorRecord changes = whole.only(fields);
    fields.removeAll(new Mutation.Patch(changes).fields());
    return new Mutation.Patch(changes, fields, Condition.NONE);
  }

  /** A merge of the required columns and of some others. */
  Mutation.Merge merge(SplittableRandom random) {
    VectorRecord whole = RecordGenerator.any(schema(), id(random), random);
    Set<String> fields = new TreeSet<>();
    for (TableColumn column : schema().columns()) {
      if (!schema().key().names().contains(column.name())
          && (!column.nullable() || random.nextInt(3) == 0)) {
        fields.add(column.name());
      }
    }
    VectorRecord changes = whole.only(fields);
    fields.removeAll(new Mutation.Merge(changes).fields());
    return new Mutation.Merge(changes, fields, Condition.NONE);
  }

  /** Up to three chunks of one version; empty unless the schema is one of chunks. */
  Optional<Mutation> replacement(SplittableRandom random) {
    if (schema().partitionKey().isEmpty()) {
      return Optional.empty();
    }
    DocumentKey key = DocumentKey.of(schema());
    RecordId any = id(random);
    Map<String, Object> shared = RecordGenerator.any(schema(), any, random).attributes();
    List<VectorRecord> chunks = new ArrayList<>();
    for (int number : random.ints(0, keys).distinct().limit(random.nextInt(4)).toArray()) {
      RecordId id = key.chunk(key.document(any), number);
      VectorRecord chunk = RecordGenerator.any(schema(), id, random);
      Map<String, Object> values = new HashMap<>(chunk.attributes());
      schema().versionField().ifPresent(name -> values.compute(name, (n, own) -> shared.get(n)));
      chunks.add(chunk.withAttributes(values));
    }
    return Optional.of(new Mutation.Replace(any, chunks, OptionalLong.empty()));
  }

  /** Changes a record if it is absent, or has the version that it has or another. */
  void writeConditionally(SplittableRandom random) {
    RecordId id = id(random);
    Condition condition = condition(id, random);
    Mutation change =
        random.nextInt(4) == 0
            ? new Mutation.Delete(id, condition)
            : new Mutation.Upsert(RecordGenerator.any(schema(), id, random), condition);
    tell(() -> "write " + change);
    assertThat(outcome(actual, change)).isEqualTo(outcome(exact, change));
  }

  private Condition condition(RecordId id, SplittableRandom random) {
    if (schema().versionField().isEmpty() || random.nextBoolean()) {
      return Condition.ABSENT;
    }
    long version =
        exact.get(List.of(id), Projection.ALL).stream()
            .mapToLong(record -> new ExactWrite(schema(), Map.of(), Map.of()).version(record))
            .findAny()
            .orElse(0);
    return Condition.version(random.nextBoolean() ? version : version + 1);
  }

  /** How many records changed; empty if none was to. */
  private static Optional<Long> outcome(VectorCollection collection, Mutation change) {
    try {
      WriteResult result = collection.write(List.of(change));
      return Optional.of(result.upserted() + result.deleted());
    } catch (VicinalException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.CONDITION_FAILED);
      return Optional.empty();
    }
  }

  SearchRequest nearest(SplittableRandom random) {
    VectorField field = ValueGenerator.oneOf(schema().vectorFields(), random);
    DenseVector query = VectorGenerator.uniform(field.dimension(), random);
    // Such narrow searches walk graphs where others compare all rows, because there are so few.
    return SearchRequest.nearest(field.name(), query, random.nextInt(1, 21))
        .withEf(random.nextInt(1, 41))
        .offset(random.nextInt(3) == 0 ? random.nextInt(30) : 0)
        .returning(projection(random));
  }

  void write(List<Mutation> mutations) {
    tell(() -> "write " + mutations);
    checkResult(actual.write(mutations), exact.write(mutations));
  }

  private static void checkResult(WriteResult result, WriteResult expected) {
    assertThat(result.replayed()).as("replayed").isEqualTo(expected.replayed());
    assertThat(result.upserted()).as("upserted").isEqualTo(expected.upserted());
    assertThat(result.deleted()).as("deleted").isEqualTo(expected.deleted());
  }

  void commit(SplittableRandom random) {

    String writer = ValueGenerator.oneOf(WRITERS, random);
    long last = exact.lastCommitted(writer);
    TransactionId id = new TransactionId(writer, Math.max(1, last + random.nextInt(-1, 4)));
    List<Mutation> mutations = mutations(random.nextInt(5), random);
    if (random.nextInt(4) == 0) {
      mutations.add(merge(random));
    }
    tell(() -> "commit " + id + " " + mutations);
    assertThat(actual.lastCommitted(writer)).as("last committed").isEqualTo(last);
    checkResult(actual.commit(id, mutations), exact.commit(id, mutations));
  }

  void get(List<RecordId> ids, Projection projection) {
    tell(() -> "get " + ids + " with " + projection);
    assertThat(actual.get(ids, projection)).isEqualTo(exact.get(ids, projection));
  }

  /** The records that both found, by id. */
  List<VectorRecord> scan(Filter filter, Projection projection) {
    tell(() -> "scan where " + FilterText.toSql(filter) + " with " + projection);
    ScanRequest request = ScanRequest.ALL.where(filter).returning(projection);
    List<VectorRecord> found = sorted(actual, request);
    assertThat(found).isEqualTo(sorted(exact, request));
    return found;
  }

  void search(SearchRequest request) {
    tell(request::toString);
    SearchResult result = actual.search(request);
    if (request.mode() == SearchMode.EXACT) {
      SearchAgreement.checkExact(result, request, exact, "search");
    } else {
      recall += SearchAgreement.checkApproximate(result, request, exact, "search");
      searches++;
    }
  }

  /** An exact search for several queries at once. */
  void searchEach(SearchRequest request, SplittableRandom random) {
    List<DenseVector> queries =
        Stream.generate(() -> VectorGenerator.uniform(request.vector().dimension(), random))
            .limit(3)
            .toList();
    tell(() -> request + " for each of " + queries);
    List<SearchResult> results = actual.searchEach(request, queries);
    for (int i = 0; i < queries.size(); i++) {
      SearchAgreement.checkExact(results.get(i), request.withQuery(queries.get(i)), exact, "batch");
    }
  }

  void searchGroups(SearchRequest request, SplittableRandom random) {
    for (Attribute attribute : schema().attributes()) {
      if (attribute.type().isOrdered() || attribute.type() == ScalarType.BINARY) {
        SearchRequest groups = request.groupBy(attribute.name(), random.nextInt(1, 4));
        tell(groups::toString);
        SearchAgreement.checkGroups(actual.search(groups), groups, exact, "groups");
      }
    }
  }

  void searchSparse(SplittableRandom random) {
    for (SparseField field : schema().sparseFields()) {
      SearchRequest request =
          SearchRequest.nearest(field.name(), VectorGenerator.sparse(random), random.nextInt(1, 21))
              .returning(projection(random));
      SearchRequest few = request.where(FilterGenerator.any(schema(), random));
      for (SearchRequest each : List.of(request, few)) {
        tell(each::toString);
        assertThat(actual.search(each).neighbors()).isEqualTo(exact.search(each).neighbors());
      }
    }
  }

  void count() {
    tell(() -> "count");
    assertThat(actual.statistics().records()).isEqualTo(exact.statistics().records());
  }

  void flush() {
    tell(() -> "flush");
    actual.flush();
  }

  void compact() {
    tell(() -> "compact");
    subject.compact(NAME);
  }

  void snapshot(String name) {
    tell(() -> "snapshot " + name);
    if (hasSnapshot(name)) {
      actual.deleteSnapshot(name);
      exact.deleteSnapshot(name);
    }
    actual.createSnapshot(name, Optional.empty());
    exact.createSnapshot(name, Optional.empty());
  }

  void restore(String name) {
    if (hasSnapshot(name)) {
      tell(() -> "restore " + name);
      former.clear();
      actual = subject.database().restoreCollection(NAME + "@" + name, NAME, Existing.REPLACED);
      exact = exactDatabase.restoreCollection(NAME + "@" + name, NAME, Existing.REPLACED);
    }
  }

  private boolean hasSnapshot(String name) {
    return exact.snapshots().stream().anyMatch(each -> each.name().equals(name));
  }

  /** Adds a column, unless there is one of its name. */
  void add(TableColumn column) {
    if (!schema().layout().order().contains(column.name())) {
      tell(() -> "add " + column);
      former.add(List.of(actual, exact));
      CollectionSchema wider = schema().withColumns(List.of(column));
      actual = subject.database().alterCollection(NAME, wider);
      exact = exactDatabase.alterCollection(NAME, present -> wider);
    }
  }

  void alter(List<SchemaChange> changes) {
    tell(() -> "alter " + changes);
    former.add(List.of(actual, exact));
    actual = subject.database().updateSchema(NAME, changes);
    exact = (ExactCollection) exactDatabase.updateSchema(NAME, changes);
    assertThat(actual.schema()).isEqualTo(exact.schema());
  }

  /** Has a writer that knows only an earlier schema do something, if there is one. */
  void asFormerWriter(SplittableRandom random, Runnable writes) {
    if (!former.isEmpty()) {
      List<VectorCollection> present = List.of(actual, exact);
      use(ValueGenerator.oneOf(former, random));
      int schemaId = exact.schemaId();
      tell(() -> "in schema " + schemaId + ":");
      writes.run();
      use(present);
    }
  }

  private void use(List<VectorCollection> handles) {
    actual = handles.get(0);
    exact = (ExactCollection) handles.get(1);
  }

  void reopen() {
    tell(() -> "reopen");
    former.clear();
    subject.reopen();
    actual = subject.database().collection(NAME);
  }

  /** Compares all records, and those of the snapshots. */
  void checkAll() {
    tell(() -> "compare everything");
    subject.settle(NAME);
    assertThat(actual.schema()).isEqualTo(exact.schema());
    count();
    checkRecords(actual, exact);
    for (Snapshot snapshot : exact.snapshots()) {
      String name = NAME + "@" + snapshot.name();
      checkRecords(subject.database().collection(name), exactDatabase.collection(name));
    }
    assertThat(actual.snapshots()).hasSameSizeAs(exact.snapshots());
  }

  private static void checkRecords(VectorCollection found, VectorCollection expected) {
    assertThat(found.schema()).as("schema of %s", expected.name()).isEqualTo(expected.schema());
    assertThat(DatabaseUnderTest.records(found))
        .as("records of %s", expected.name())
        .isEqualTo(DatabaseUnderTest.records(expected));
    for (String writer : WRITERS) {
      assertThat(found.lastCommitted(writer))
          .as("writer %s of %s", writer, expected.name())
          .isEqualTo(expected.lastCommitted(writer));
    }
  }

  private static List<VectorRecord> sorted(VectorCollection collection, ScanRequest request) {
    return DatabaseUnderTest.all(collection.scan(request)).stream()
        .sorted(Comparator.comparing(VectorRecord::id))
        .toList();
  }

  /** The sum of the recalls of approximate searches. */
  double recall() {
    return recall;
  }

  /** How many approximate searches there were. */
  int searches() {
    return searches;
  }

  private void tell(Supplier<String> what) {
    told.add(what);
  }
}
