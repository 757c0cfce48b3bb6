package io.vicinal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.ChangeRange;
import io.vicinal.api.ChangeSelection;
import io.vicinal.api.ChangeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitMode;
import io.vicinal.api.Condition;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SparseField;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.WriterClaim;
import io.vicinal.api.filter.FieldReference;
import io.vicinal.api.filter.Filter;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.backup.Compression;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.key.Keys;
import io.vicinal.testkit.ExactCollection;
import io.vicinal.testkit.ExactDatabase;
import io.vicinal.testkit.FilterGenerator;
import io.vicinal.testkit.RecordChange;
import io.vicinal.testkit.RecordGenerator;
import io.vicinal.testkit.SearchAgreement;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A collection with a partition key beside an exact one: does the same to both, and compares. */
final class PartitionModel {
  private static final String NAME = "points";
  private static final String TENANT = "tenant";
  private static final int IDS = 24;
  private static final Duration HOUR = Duration.ofHours(1);

  private final Supplier<ShardedDatabase> nodes;
  private final Runnable restart;
  private final Path folder;
  private final SplittableRandom random;
  private final ExactDatabase exactDatabase = new ExactDatabase();
  private final List<Object> tenants = new ArrayList<>();
  private final List<String> snapshots = new ArrayList<>();
  private int counter;

  enum Event {
    WRITE,
    CONDITION,
    TRANSACTION,
    STAGED,
    SEGMENTS,
    REPLACEMENT,
    SNAPSHOT,
    COMPACTION,
    RESTART,
    SPLIT,
    NEW_COLUMN,
    RESTORE,
    BACKUP
  }

  /** With a node for each call, and a way to restart them. */
  PartitionModel(
      Supplier<ShardedDatabase> nodes, Runnable restart, Path folder, SplittableRandom random) {
    this.nodes = nodes;
    this.restart = restart;
    this.folder = folder;
    this.random = random;
  }

  /** A table with a partition key of that type, and with that primary key. */
  static CollectionSchema schema(AttributeType tenant, String... key) {
    return CollectionSchema.ofTable(
            List.of(
                VectorField.of("v", 3, Metric.EUCLIDEAN),
                new Attribute(TENANT, tenant),
                new Attribute("doc", ScalarType.STRING),
                new Attribute("id", ScalarType.INT64),
                VectorField.of("w", 2, Metric.DOT).asNullable(),
                new SparseField("words")),
            List.of(key))
        .withPartitionKey(TENANT);
  }

  /**
   * Lets each of some events happen, in a random order, among so many rounds of all kinds of
   * writes.
   */
  void run(CollectionSchema schema, int shards, Set<Event> once, int rounds) {
    nodes.get().createCollection(new CollectionSpec(NAME, schema, shards));
    exactDatabase.createCollection(CollectionSpec.of(NAME, schema));
    while (tenants.size() < 8) {
      Optional.ofNullable(record(id()).attributes().get(TENANT)).ifPresent(tenants::add);
    }
    List<Event> events = new ArrayList<>(once);
    for (int round = 0; round < rounds; round++) {
      events.addAll(EnumSet.range(Event.WRITE, Event.SNAPSHOT));
    }
    Collections.shuffle(events, new Random(random.nextLong()));
    events.addAll(0, List.of(Event.WRITE, Event.SNAPSHOT));
    events.add(Event.SNAPSHOT);
    for (int i = 0; i < events.size(); i++) {
      try {
        let(events.get(i));
        compare(NAME);
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("after " + events.subList(0, i + 1), e);
      }
    }
    snapshots.forEach(name -> compare(NAME + "@" + name));
  }

  private ShardedCollection actual() {
    return nodes.get().collection(NAME);
  }

  private ExactCollection exact() {
    return exactDatabase.collection(NAME);
  }

  private void let(Event event) {
    switch (event) {
      case WRITE -> {
        List<Mutation> changes = changes();
        assertSameOutcome(collection -> collection.write(changes));
      }
      case CONDITION -> writeConditionally();
      case TRANSACTION -> {
        TransactionId transaction = new TransactionId("at-once", ++counter);
        for (List<Mutation> changes : List.of(changes(), changes())) {
          assertSameOutcome(collection -> collection.commit(transaction, changes));
        }
      }
      case STAGED -> commitBatches(CommitMode.APPEND);
      case REPLACEMENT -> commitBatches(CommitMode.REPLACE);
      case SEGMENTS -> commitSegments();
      case SNAPSHOT -> snapshot();
      case COMPACTION -> {
        actual().flush();
        actual().compact();
      }
      case RESTART -> restart.run();
      case SPLIT -> nodes.get().admin().split(NAME, 2 * actual().shards());
      case NEW_COLUMN -> {
        nodes.get().addAttributes(NAME, Points.TAGS);
        exactDatabase.addAttributes(NAME, Points.TAGS);
      }
      case RESTORE -> {
        String snapshot = NAME + "@" + oneOf(snapshots);
        nodes.get().restoreCollection(snapshot, NAME, Existing.REPLACED);
        exactDatabase.restoreCollection(snapshot, NAME, Existing.REPLACED);
      }
      case BACKUP -> backUp();
    }
  }

  private <T> T oneOf(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  private RecordId id() {
    return RecordGenerator.id(exact().schema(), random.nextInt(IDS));
  }

  private VectorRecord record(RecordId id) {
    return RecordGenerator.any(exact().schema(), id, random);
  }

  /** Most records share few tenants; the others have any value, or none. */
  private VectorRecord ofSomeTenant(RecordId id) {
    VectorRecord record = record(id);
    Map<String, Object> values = new HashMap<>(record.attributes());
    if (exact().schema().hasMutablePartitionKey() && random.nextInt(4) > 0) {
      values.put(TENANT, oneOf(tenants));
    }
    return new VectorRecord(id, record.vectors(), record.sparseVectors(), values);
  }

  private List<Mutation> changes() {
    return Stream.generate(() -> change(id(), Condition.NONE)).limit(random.nextInt(40)).toList();
  }

  private Mutation change(RecordId id, Condition condition) {
    return switch (random.nextInt(5)) {
      case 0 -> new Mutation.Delete(id, condition);
      case 1, 2 -> new Mutation.Upsert(ofSomeTenant(id), condition);
      default -> {
        Set<String> fields = new TreeSet<>(exact().schema().layout().order());
        fields.removeIf(
            field -> exact().schema().key().names().contains(field) || random.nextBoolean());
        VectorRecord changed = ofSomeTenant(id).only(fields);
        fields.removeAll(new Mutation.Patch(changed).fields());
        yield new Mutation.Patch(changed, fields, condition);
      }
    };
  }

  private void writeConditionally() {
    RecordId id = id();
    List<Mutation> changes =
        new ArrayList<>(
            List.of(
                change(id, Condition.ABSENT),
                change(id, Condition.NONE),
                change(id, Condition.NONE)));
    Collections.shuffle(changes, new Random(random.nextLong()));
    assertSameOutcome(collection -> collection.write(changes));
  }

  private void assertSameOutcome(Function<VectorCollection, WriteResult> write) {
    assertThat(outcome(() -> write.apply(actual()))).isEqualTo(outcome(() -> write.apply(exact())));
  }

  /** Without its position; empty if a condition has failed. */
  private static Optional<WriteResult> outcome(Supplier<WriteResult> write) {
    try {
      WriteResult result = write.get();
      return Optional.of(
          new WriteResult(0, result.upserted(), result.deleted(), result.replayed()));
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.CONDITION_FAILED) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private void commitBatches(CommitMode mode) {
    List<List<Mutation>> batches = List.of(changes(), changes(), changes());
    commit(
        batches.stream().map(batch -> actual().staging().stage(batch, HOUR)).toList(),
        batches.stream().flatMap(List::stream).toList(),
        mode);
  }

  /** Those of two tasks, which have some ids in common. */
  private void commitSegments() {
    List<StagedPart> parts = new ArrayList<>();
    List<Mutation> changes = new ArrayList<>();
    for (int task = 0; task < 2; task++) {
      List<VectorRecord> records =
          Stream.generate(this::id).limit(8).distinct().map(this::ofSomeTenant).toList();
      Points.segments(actual().spec(), records, folder)
          .forEach(segment -> parts.add(actual().staging().stageSegment(segment, HOUR)));
      records.forEach(record -> changes.add(new Mutation.Upsert(record)));
    }
    commit(parts, changes, CommitMode.APPEND);
  }

  /** Records move between the staging and the commit. */
  private void commit(List<StagedPart> parts, List<Mutation> changes, CommitMode mode) {
    let(Event.WRITE);
    if (random.nextInt(4) == 0) {
      restart.run();
    }
    List<Mutation> all = new ArrayList<>();
    if (mode == CommitMode.REPLACE) {
      Points.all(exact()).keySet().forEach(id -> all.add(new Mutation.Delete(id)));
    }
    all.addAll(changes);
    Staging staging = actual().staging();
    WriterClaim claim = staging.claim("staged");
    long number = ++counter;
    assertThat(outcome(() -> staging.commit(claim, number, parts, mode)))
        .isEqualTo(outcome(() -> exact().write(all)));
    assertThat(staging.commit(claim, number, parts, mode).replayed()).isTrue();
  }

  private void snapshot() {
    String name = "s" + ++counter;
    actual().createSnapshot(name, Optional.empty());
    exact().createSnapshot(name, Optional.empty());
    if (!snapshots.isEmpty()) {
      compareChanges(oneOf(snapshots), name);
    }
    snapshots.add(name);
  }

  private void compareChanges(String from, String to) {
    List<RecordChange> expected =
        RecordChange.between(
            Points.all(exactDatabase.collection(NAME + "@" + from)), Points.all(exact()));
    ChangeRange range = new ChangeRange(Optional.of(from), to);
    List<RecordChange> found = Points.changes(nodes.get(), range, random.nextInt(1, 5));
    assertThat(found).containsExactlyInAnyOrderElementsOf(expected);
    for (int i = 0; i < found.size(); i++) {
      if (found.get(i).type() == ChangeType.UPDATE_PREIMAGE) {
        assertThat(found.get(i + 1).record().id()).isEqualTo(found.get(i).record().id());
      }
    }
    ChangeType type = oneOf(List.of(ChangeType.values()));
    ChangeSelection few = ChangeSelection.ALL.only(Set.of(type)).returning(Projection.ID_ONLY);
    assertThat(Points.changes(nodes.get(), range, few, 1))
        .map(each -> each.record().id())
        .containsExactlyInAnyOrderElementsOf(
            expected.stream()
                .filter(each -> each.type() == type)
                .map(each -> each.record().id())
                .toList());
  }

  private void backUp() {
    String snapshot = NAME + "@" + oneOf(snapshots);
    try (BackupStore backups =
        BackupStore.open(FaultyDirectory.create(), Compression.NONE, Encryption.NONE)) {
      nodes
          .get()
          .restoreBackup(
              backups,
              nodes.get().backUp(snapshot, backups).address().toString(),
              "copy",
              RestoreOptions.of(Existing.KEPT));
    }
    exactDatabase.restoreCollection(snapshot, "copy", Existing.KEPT);
    compare("copy");
  }

  private void compare(String name) {
    ShardedDatabase node = nodes.get();
    node.collection(NAME).awaitLatest();
    ShardedCollection actual = node.collection(name);
    ExactCollection exact = exactDatabase.collection(name);
    Map<RecordId, VectorRecord> records = Points.all(exact);
    assertThat(actual.schema().partitionKey()).contains(TENANT);
    assertThat(Points.all(actual)).isEqualTo(records);
    assertThat(
            IntStream.range(0, actual.shards())
                .boxed()
                .flatMap(shard -> ids(node, actual, shard).stream()))
        .containsExactlyInAnyOrderElementsOf(records.keySet());
    List<RecordId> ids = List.of(id(), id(), id());
    assertThat(actual.get(ids, Projection.ALL)).isEqualTo(exact.get(ids, Projection.ALL));
    compareFiltered(actual, exact, FilterGenerator.any(exact.schema(), random));
    records.values().stream()
        .flatMap(record -> Stream.ofNullable(record.attributes().get(TENANT)))
        .distinct()
        .forEach(tenant ->
            compareFiltered(
                actual,
                exact,
                new Filter.Comparison(FieldReference.of(TENANT), Filter.Operator.EQUAL, tenant)));
  }

  private static void compareFiltered(
      VectorCollection actual, ExactCollection exact, Filter filter) {
    SearchRequest request =
        SearchRequest.nearest("v", DenseVector.of(0, 0, 0), IDS).in(SearchMode.EXACT).where(filter);
    SearchAgreement.checkExact(actual.search(request), request, exact, filter.toString());
    try (RecordCursor found = actual.scan(ScanRequest.ALL.where(filter))) {
      assertThat(found)
          .toIterable()
          .map(VectorRecord::id)
          .containsExactlyInAnyOrderElementsOf(SearchAgreement.ids(exact.search(request)));
    }
  }

  /** What the scan of one shard finds. */
  static List<RecordId> ids(ShardedDatabase node, ShardedCollection collection, int shard) {
    List<RecordId> ids = new ArrayList<>();
    try (BatchScan scan = collection.scanBatches(shard, ScanRequest.ALL, node.allocator())) {
      while (scan.loadNext()) {
        for (int row = 0; row < scan.root().getRowCount(); row++) {
          ids.add(Keys.id(scan.root().getVector(0), row));
        }
      }
    }
    return ids;
  }
}
