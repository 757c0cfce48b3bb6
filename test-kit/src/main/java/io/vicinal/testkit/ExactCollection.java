package io.vicinal.testkit;

import io.vicinal.api.BranchRank;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CollectionStatistics;
import io.vicinal.api.CommitSummary;
import io.vicinal.api.Condition;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Example;
import io.vicinal.api.Examples;
import io.vicinal.api.Existing;
import io.vicinal.api.FieldStatistics;
import io.vicinal.api.FusedNeighbor;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.FusedResult;
import io.vicinal.api.Grouping;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.Neighbor;
import io.vicinal.api.NeighborGroup;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SearchExplanation;
import io.vicinal.api.SearchExplanation.Way;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.SearchStatistics;
import io.vicinal.api.Selection;
import io.vicinal.api.Snapshot;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.SparseVector;
import io.vicinal.api.TextQuery;
import io.vicinal.api.Timestamps;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.internal.address.LastWrite;
import io.vicinal.api.internal.address.PresentAddress;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.api.internal.search.RerankGuard;
import io.vicinal.api.internal.search.ValuePath;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** A sorted map of records. Every search is exact, whatever its mode. Thread safe. */
public final class ExactCollection implements VectorCollection {
  private static final Comparator<Neighbor> NEAREST =
      Comparator.comparingDouble(Neighbor::distance)
          .thenComparing(neighbor -> neighbor.record().id());

  private final CollectionSpec spec;
  private final SchemaHistory schemas;
  private final AtomicInteger openScans;
  private final Map<RecordId, VectorRecord> records = new TreeMap<>();
  private final Map<String, ExactSnapshot> snapshots = new TreeMap<>();
  private final Map<String, CommitSummary> writers = new TreeMap<>();
  private final Map<RecordId, ExactWrite.Tombstone> tombstones = new TreeMap<>();
  private Optional<SnapshotAddress> address = Optional.empty();
  private Optional<Successor> successor = Optional.empty();
  private long sequence;
  private Instant lastWrite = Instant.now();
  private boolean closed;
  private boolean dropped;

  /** The collection after an alteration, which takes the writes of this handle. */
  private record Successor(ExactCollection collection, List<ExactChange> changes) {
    List<Mutation> map(List<Mutation> mutations) {
      List<Mutation> mapped = new ArrayList<>(mutations);
      changes.forEach(change -> mapped.replaceAll(change::apply));
      return mapped;
    }
  }

  ExactCollection(CollectionSpec spec, SchemaHistory schemas, AtomicInteger openScans) {
    this.spec = spec.withSchema(schemas.current().schema());
    this.schemas = schemas;
    this.openScans = openScans;
  }

  @Override
  public CollectionSpec spec() {
    return spec;
  }

  @Override
  public int schemaId() {
    return schemas.current().id();
  }

  SchemaVersion version() {
    return schemas.current();
  }

  @Override
  public String name() {
    return address.map(SnapshotAddress::toString).orElse(spec.name());
  }

  @Override
  public synchronized WriteResult write(List<Mutation> mutations) {
    if (successor.isPresent()) {
      mutations.forEach(mutation -> mutation.check(schema()));
      return successor.get().collection().write(successor.get().map(mutations));
    }
    requireOpen();
    requireChangeable();
    mutations.forEach(mutation -> mutation.check(schema()));
    sequence += mutations.isEmpty() ? 0 : 1;
    lastWrite = Instant.now().truncatedTo(ChronoUnit.MICROS);
    if (mutations.stream().allMatch(each -> each.condition().equals(Condition.NONE))) {
      return new ExactWrite(schema(), records, tombstones).apply(mutations, sequence);
    }
    // All or nothing.
    Map<RecordId, VectorRecord> changed = new TreeMap<>(records);
    Map<RecordId, ExactWrite.Tombstone> remembered = new TreeMap<>(tombstones);
    WriteResult result = new ExactWrite(schema(), changed, remembered).apply(mutations, sequence);
    tombstones.putAll(remembered);
    records.clear();
    records.putAll(changed);
    return result;
  }

  @Override
  public synchronized WriteResult commit(TransactionId transaction, List<Mutation> mutations) {
    if (successor.isPresent()) {
      mutations.forEach(mutation -> mutation.check(schema()));
      return successor.get().collection().commit(transaction, successor.get().map(mutations));
    }
    requireOpen();
    requireChangeable();
    mutations.forEach(mutation -> mutation.check(schema()));

    String writer = transaction.writer();
    if (transaction.number() <= lastCommitted(writer)) {
      return WriteResult.ofReplay(++sequence);
    }
    if (writers.size() == TransactionId.MAX_WRITERS && !writers.containsKey(writer)) {
      throw new VicinalException(
          ErrorCode.TOO_LARGE,
          "writer '" + writer + "'; expected one of the " + writers.size() + " that there are");
    }
    sequence += mutations.isEmpty() ? 1 : 0;
    WriteResult result = write(mutations);
    writers.put(
        writer,
        new CommitSummary(transaction.number(), Optional.of(lastWrite), transaction.properties()));
    return result;
  }

  @Override
  public long lastCommitted(String writer) {
    return lastCommit(writer).number();
  }

  @Override
  public boolean keepsCommitProperties() {
    return true;
  }

  @Override
  public synchronized CommitSummary lastCommit(String writer) {
    requireOpen();
    TransactionId.checkWriter(writer);
    return writers.getOrDefault(writer, CommitSummary.NONE);
  }

  @Override
  public synchronized List<VectorRecord> get(List<RecordId> ids, Projection projection) {
    requireOpen();
    projection.check(schema());
    ids.forEach(schema()::checkId);
    return ids.stream()
        .map(records::get)
        .filter(Objects::nonNull)
        .map(record -> project(record, projection))
        .toList();
  }

  @Override
  public synchronized SearchResult search(SearchRequest request) {
    requireOpen();
    request.check(schema());
    RerankGuard.requireAbsent(request.selection().rerank());
    if (request.query() instanceof MatchQuery || request.query() instanceof TextQuery) {
      throw FilterOracle.withoutAnalyzers("search by a text");
    }
    if (request.query() instanceof SparseVector sparse) {
      return searchSparse(request, sparse);
    }
    VectorField field = schema().vectorField(request.vectorField());
    DenseVector query =
        request.query() instanceof Examples examples ? average(examples, field) : request.vector();
    field.check(query, "the average of the examples");
    Set<RecordId> excluded =
        request.query() instanceof Examples examples ? examples.ids() : Set.of();
    Selection selection = request.selection();
    List<Neighbor> all =
        passing(request.filter())
            .filter(record -> !excluded.contains(record.id()) && isCandidate(record, request))
            .map(record -> neighbor(record, field, query))
            .filter(neighbor -> isWithin(neighbor, selection))
            .sorted(NEAREST)
            .toList();
    SearchStatistics statistics = statistics(request, all.size(), Way.EXACT_SCAN);
    if (selection.mmr().isPresent()) {
      List<Neighbor> chosen =
          ExactMmr.diverse(all, selection.mmr().get(), selection.depth(), field);
      return new SearchResult(page(chosen, request), statistics);
    }
    return selection.grouping().isEmpty()
        ? new SearchResult(page(all, request), statistics)
        : SearchResult.ofGroups(groups(all, selection.grouping().get(), request), statistics);
  }

  private SearchResult searchSparse(SearchRequest request, SparseVector query) {
    List<Neighbor> all = new ArrayList<>();
    passing(request.filter())
        .forEach(record -> {
          SparseVector vector = record.sparseVectors().get(request.vectorField());
          if (vector != null) {
            ExactDistance.of(vector, query)
                .ifPresent(distance -> all.add(new Neighbor(record, (float) distance)));
          }
        });
    List<Neighbor> nearest =
        all.stream()
            .filter(neighbor -> isWithin(neighbor, request.selection()))
            .sorted(NEAREST)
            .toList();
    SearchStatistics statistics = statistics(request, all.size(), Way.POSTINGS);
    return request.selection().grouping().isEmpty()
        ? new SearchResult(page(nearest, request), statistics)
        : SearchResult.ofGroups(
            groups(nearest, request.selection().grouping().get(), request), statistics);
  }

  private SearchStatistics statistics(SearchRequest request, long distances, Way way) {
    if (!request.explained()) {
      return new SearchStatistics(distances, "every record");
    }
    long matching =
        passing(request.filter()).filter(record -> isCandidate(record, request)).count();
    SearchExplanation.Segment all =
        new SearchExplanation.Segment(
            0,
            0,
            records.size(),
            matching,
            new SearchExplanation.Plan(
                matching == 0 ? Way.NOTHING : way, List.of(), Optional.empty(), Optional.empty()),
            new SearchExplanation.Work(distances, distances, Duration.ZERO, Duration.ZERO));
    List<SearchExplanation.Segment> segments = records.isEmpty() ? List.of() : List.of(all);
    return new SearchStatistics(
        distances, "every record", Optional.of(new SearchExplanation(1, segments)));
  }

  private List<NeighborGroup> groups(List<Neighbor> all, Grouping grouping, SearchRequest request) {
    Map<Optional<Object>, List<Neighbor>> groups = new LinkedHashMap<>();
    ValuePath path = ValuePath.of(schema(), grouping.attribute());
    for (Neighbor neighbor : all) {
      Object value =
          path.group(neighbor.record().attributes().get(path.attribute().name())).orElse(null);
      groups
          .computeIfAbsent(
              Optional.ofNullable(value).map(ExactCollection::unsigned), key -> new ArrayList<>())
          .add(neighbor);
    }
    return groups.entrySet().stream()
        .skip(request.selection().offset())
        .limit(request.k())
        .map(group ->
            new NeighborGroup(
                group.getKey(),
                group.getValue().stream()
                    .limit(grouping.size())
                    .map(neighbor -> project(neighbor, request.projection()))
                    .toList()))
        .toList();
  }

  /** Zero has one sign. */
  private static Object unsigned(Object value) {
    if (value.equals(-0f)) {
      return 0f;
    }
    return value.equals(-0.0) ? (Object) 0.0 : value;
  }

  private List<Neighbor> page(List<Neighbor> all, SearchRequest request) {
    return all.stream()
        .skip(request.selection().offset())
        .limit(request.k())
        .map(neighbor -> project(neighbor, request.projection()))
        .toList();
  }

  @Override
  public synchronized FusedResult searchFused(FusedRequest request) {
    RerankGuard.requireAbsent(request.rerank());
    request.check(schema());
    List<SearchResult> results = request.searches().stream().map(this::search).toList();
    Comparator<Neighbor> nearest =
        Comparator.comparingDouble(Neighbor::distance).thenComparing(each -> each.record().id());
    List<List<Neighbor>> branches =
        results.stream().map(each -> each.neighbors().stream().sorted(nearest).toList()).toList();
    Set<RecordId> found = new TreeSet<>();
    branches.forEach(each -> each.forEach(neighbor -> found.add(neighbor.record().id())));
    // A sort keeps the order of equals, which is that of ids.
    List<FusedNeighbor> all =
        found.stream()
            .map(id -> fused(id, request, branches))
            .sorted(Comparator.comparingDouble(FusedNeighbor::score).reversed())
            .toList();
    SearchStatistics statistics = new SearchStatistics(records.size(), "every record");
    if (request.grouping().isPresent()) {
      return FusedResult.ofGroups(ExactFusion.groups(request, results, all), statistics);
    }
    return new FusedResult(
        all.stream().skip(request.offset()).limit(request.k()).toList(), statistics);
  }

  private FusedNeighbor fused(RecordId id, FusedRequest request, List<List<Neighbor>> branches) {
    double score = 0;
    List<Optional<BranchRank>> places = new ArrayList<>();
    for (int b = 0; b < branches.size(); b++) {
      List<Neighbor> branch = branches.get(b);
      List<RecordId> ids = branch.stream().map(each -> each.record().id()).toList();
      int place = ids.indexOf(id);
      if (place < 0) {
        places.add(Optional.empty());
      } else {
        double weight = request.branches().get(b).weight();
        score += weight * ExactFusion.score(place, branch, request.fusion());
        places.add(Optional.of(new BranchRank(place + 1, branch.get(place).distance())));
      }
    }
    VectorRecord record = Objects.requireNonNull(records.get(id));
    return new FusedNeighbor(project(record, request.projection()), score, places);
  }

  @Override
  public synchronized RecordCursor scan(ScanRequest request) {
    requireOpen();
    request.projection().check(schema());
    List<VectorRecord> found =
        passing(request.filter())
            .limit(request.limit().orElse(Long.MAX_VALUE))
            .map(record -> project(record, request.projection()))
            .toList();
    openScans.incrementAndGet();
    return new ListCursor(found, openScans::decrementAndGet);
  }

  @Override
  public synchronized CollectionStatistics statistics() {
    requireOpen();
    Map<String, FieldStatistics> noIndex = new LinkedHashMap<>();
    schema().vectorFields().forEach(field -> noIndex.put(field.name(), FieldStatistics.NONE));
    return new CollectionStatistics(records.size(), 0, 1, 0, sequence, noIndex);
  }

  @Override
  public void awaitLatest() {}

  @Override
  public synchronized void flush() {
    requireOpen();
    requireChangeable();
  }

  @Override
  public synchronized Snapshot createSnapshot(String snapshot, Optional<Duration> keepFor) {
    requireOpen();
    requireChangeable();
    Instant now = Instant.now().truncatedTo(ChronoUnit.MILLIS);
    Snapshot created =
        new Snapshot(
            snapshot,
            now,
            Snapshot.expiry(now, keepFor),
            records.size(),
            sequence,
            schemaId(),
            Optional.of(spec.schema().layout().properties()));
    snapshots().stream()
        .filter(each -> each.name().equals(snapshot))
        .forEach(each -> {
          throw new VicinalException(
              ErrorCode.SNAPSHOT_EXISTS, "snapshot '" + snapshot + "' exists already");
        });
    snapshots.put(
        snapshot,
        new ExactSnapshot(
            created, Map.copyOf(records), Map.copyOf(writers), Map.copyOf(tombstones)));
    return created;
  }

  @Override
  public synchronized List<Snapshot> snapshots() {
    requireOpen();
    return snapshots.values().stream()
        .map(ExactSnapshot::description)
        .filter(each -> !each.isExpired(Instant.now()))
        .sorted(Snapshot.OLDEST_FIRST)
        .toList();
  }

  @Override
  public synchronized void verifySnapshot(String snapshot) {
    requireOpen();
    requireChangeable();
    // It is in memory; there is none, or it is sound.
    Snapshot unused = new SnapshotAddress(spec.name(), snapshot).choose(snapshots());
  }

  @Override
  public synchronized void deleteSnapshot(String snapshot) {
    requireOpen();
    requireChangeable();
    snapshots.remove(new SnapshotAddress(spec.name(), snapshot).choose(snapshots()).name());
  }

  /** A snapshot, which stays what it is. */
  synchronized ExactCollection at(SnapshotAddress wanted) {
    LastWrite last = new LastWrite(Timestamps.micros(lastWrite), sequence, false);
    Optional<PresentAddress> present =
        PresentAddress.meantBy(wanted, this::snapshots, () -> Optional.of(last));
    if (present.isPresent()) {
      ExactCollection copy = new ExactCollection(spec, schemas, openScans);
      copy.records.putAll(records);
      copy.writers.putAll(writers);
      copy.sequence = sequence;
      copy.address = Optional.of(present.get().address());
      return copy;
    }
    String chosen = wanted.choose(snapshots()).name();
    ExactCollection frozen = restored(wanted, spec.name(), RestoreOptions.of(Existing.KEPT));
    frozen.snapshots.clear();
    frozen.address = Optional.of(new SnapshotAddress(spec.name(), chosen));
    return frozen;
  }

  /** A collection with the records of a snapshot; with all snapshots, if it has the same name. */
  synchronized ExactCollection restored(
      SnapshotAddress wanted, String name, RestoreOptions options) {
    ExactSnapshot chosen = Objects.requireNonNull(snapshots.get(wanted.choose(snapshots()).name()));
    ExactCollection copy =
        new ExactCollection(
            spec.named(name),
            schemas.restoredTo(chosen.description()).restoredWith(options),
            openScans);
    copy.records.putAll(chosen.records());
    copy.writers.putAll(chosen.writers());
    copy.tombstones.putAll(chosen.tombstones());
    copy.sequence = chosen.description().sequenceNumber();
    if (name.equals(spec.name())) {
      copy.snapshots.putAll(snapshots);
    }
    return copy;
  }

  /** The same with another name or schema. This one passes writes on to it, and refuses reads. */
  synchronized ExactCollection successor(
      String name, SchemaVersion version, List<SchemaChange> changes) {
    ExactCollection next = new ExactCollection(spec.named(name), schemas.with(version), openScans);
    successor = Optional.of(new Successor(next, ExactChange.all(schema(), changes)));
    next.records.putAll(records);
    successor
        .get()
        .changes()
        .forEach(change -> next.records.replaceAll((id, record) -> change.apply(record)));
    next.writers.putAll(writers);
    next.tombstones.putAll(tombstones);
    next.snapshots.putAll(snapshots);
    next.sequence = sequence;
    close();
    return next;
  }

  private record ExactSnapshot(
      Snapshot description,
      Map<RecordId, VectorRecord> records,
      Map<String, CommitSummary> writers,
      Map<RecordId, ExactWrite.Tombstone> tombstones) {}

  private void requireChangeable() {
    SnapshotAddress.requireCollection(name());
  }

  /** The distance of a record that exists to a query, in double precision. */
  public synchronized double distance(RecordId id, String vectorField, DenseVector query) {
    VectorField field = schema().vectorField(vectorField);
    VectorRecord record = Objects.requireNonNull(records.get(id), "no record " + id);
    return ExactDistance.of(field.metric(), vector(record, field), query);
  }

  synchronized void close() {
    closed = true;
  }

  synchronized void drop() {
    dropped = true;
  }

  private Stream<VectorRecord> passing(Optional<Filter> filter) {
    if (filter.isEmpty()) {
      return records.values().stream();
    }
    FilterOracle oracle = FilterOracle.of(filter.get(), schema());
    return records.values().stream().filter(oracle::passes);
  }

  private DenseVector average(Examples examples, VectorField field) {
    float[] average = new float[field.dimension()];
    for (int i = 0; i < average.length; i++) {
      double wanted = mean(examples.positives(), field, i);
      double unwanted =
          examples.negatives().isEmpty() ? wanted : mean(examples.negatives(), field, i);
      average[i] = (float) (wanted + (wanted - unwanted));
    }
    return DenseVector.of(average);
  }

  private double mean(List<Example> examples, VectorField field, int component) {
    double sum = 0;
    for (Example example : examples) {
      DenseVector vector =
          example instanceof RecordId id ? exampleVector(id, field) : (DenseVector) example;
      double squares = -ExactDistance.of(Metric.DOT, vector, vector);
      double length = field.metric() == Metric.COSINE ? Math.sqrt(squares) : 1;
      sum += vector.component(component) / length;
    }
    return sum / examples.size();
  }

  private DenseVector exampleVector(RecordId id, VectorField field) {
    VectorRecord record = records.get(id);
    if (record == null) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, "no record " + id + ", which is an example; it must exist");
    }
    if (!record.vectors().containsKey(field.name())) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, "record " + id + ", an example, has no vector; it needs one");
    }
    return vector(record, field);
  }

  /** A search of a dense field considers only the records that have a vector in it. */
  private static boolean isCandidate(VectorRecord record, SearchRequest request) {
    return request.query() instanceof SparseVector
        || record.vectors().containsKey(request.vectorField());
  }

  private static Neighbor neighbor(VectorRecord record, VectorField field, DenseVector query) {
    double distance = ExactDistance.of(field.metric(), vector(record, field), query);
    return new Neighbor(record, (float) distance);
  }

  private static boolean isWithin(Neighbor neighbor, Selection selection) {
    return neighbor.distance() <= selection.maxDistance().orElse(Float.POSITIVE_INFINITY);
  }

  private Neighbor project(Neighbor neighbor, Projection projection) {
    return new Neighbor(project(neighbor.record(), projection), neighbor.distance());
  }

  private VectorRecord project(VectorRecord record, Projection projection) {
    Map<String, DenseVector> vectors = new TreeMap<>(record.vectors());
    vectors.keySet().retainAll(projection.vectorFields(schema()));
    Map<String, SparseVector> sparse = new TreeMap<>(record.sparseVectors());
    sparse.keySet().retainAll(projection.sparseFields(schema()));
    Map<String, Object> attributes = new TreeMap<>(record.attributes());
    attributes.keySet().retainAll(projection.attributes(schema()));
    return new VectorRecord(record.id(), vectors, sparse, attributes);
  }

  private void requireOpen() {
    if (dropped) {
      throw new VicinalException(
          ErrorCode.UNKNOWN_COLLECTION, "collection '" + name() + "' was dropped");
    }
    if (closed) {
      throw new VicinalException(ErrorCode.UNAVAILABLE, "collection '" + name() + "' is closed");
    }
  }

  static DenseVector vector(VectorRecord record, VectorField field) {
    return Objects.requireNonNull(record.vectors().get(field.name()));
  }
}
