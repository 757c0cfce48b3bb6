package io.vicinal.client;

import io.vicinal.api.Attachment;
import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CollectionStatistics;
import io.vicinal.api.CommitSummary;
import io.vicinal.api.Condition;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.FacetRequest;
import io.vicinal.api.FacetResult;
import io.vicinal.api.FederationMember;
import io.vicinal.api.FusedBranch;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.FusedResult;
import io.vicinal.api.Mutation;
import io.vicinal.api.PageRequest;
import io.vicinal.api.Projection;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.RecordPage;
import io.vicinal.api.RecordPatch;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.Snapshot;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.TextQuery;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterText;
import io.vicinal.api.internal.error.AfterFailure;
import io.vicinal.api.internal.request.WriteAttempt;
import io.vicinal.api.internal.rules.FieldSuccession;
import io.vicinal.api.internal.scan.Counting;
import io.vicinal.api.internal.scan.ForwardingPage;
import io.vicinal.api.internal.schema.ColumnIds;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.client.RemoteErrors.Effect;
import io.vicinal.client.RetryPolicy.UnknownOutcome;
import io.vicinal.protocol.Actions;
import io.vicinal.protocol.AggregateJson;
import io.vicinal.protocol.CollectionCall;
import io.vicinal.protocol.CountRequest;
import io.vicinal.protocol.DigestJson;
import io.vicinal.protocol.DoGetRequest;
import io.vicinal.protocol.DoGetRequest.RecordsRequest;
import io.vicinal.protocol.EmbedRequest;
import io.vicinal.protocol.FacetCountsRequest;
import io.vicinal.protocol.FlightCommand;
import io.vicinal.protocol.FlightCommand.NearestRequest;
import io.vicinal.protocol.FlightPageRequest;
import io.vicinal.protocol.FlightScanRequest;
import io.vicinal.protocol.KeywordOptions;
import io.vicinal.protocol.NearestColumns;
import io.vicinal.protocol.NearestQuery;
import io.vicinal.protocol.PutCommand;
import io.vicinal.protocol.SearchOptions;
import io.vicinal.protocol.ShardList;
import io.vicinal.protocol.ShardList.ShardDescription;
import io.vicinal.protocol.SortKey;
import io.vicinal.protocol.WriterName;
import io.vicinal.protocol.backfill.BackfillEstimate;
import io.vicinal.protocol.backfill.BackfillRequest;
import io.vicinal.protocol.backfill.BackfillResult;
import io.vicinal.protocol.backfill.FillRequest;
import io.vicinal.protocol.collection.AttachmentJson;
import io.vicinal.protocol.collection.AttributeAddition;
import io.vicinal.protocol.collection.CollectionDefinition;
import io.vicinal.protocol.collection.CollectionDescription;
import io.vicinal.protocol.collection.CollectionReference;
import io.vicinal.protocol.collection.CollectionUuid;
import io.vicinal.protocol.collection.CompactionResponse;
import io.vicinal.protocol.collection.FederationMemberJson;
import io.vicinal.protocol.collection.ModelChangeReport;
import io.vicinal.protocol.collection.ModelChangeRequest;
import io.vicinal.protocol.collection.NewAttributes;
import io.vicinal.protocol.collection.PurgeDocument;
import io.vicinal.protocol.collection.ReadColumns;
import io.vicinal.protocol.collection.SchemaKey;
import io.vicinal.protocol.collection.VersionLease;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.records.DeleteRequest;
import io.vicinal.protocol.records.PatchRequest;
import io.vicinal.protocol.records.ResponseColumns;
import io.vicinal.protocol.records.SourceTexts;
import io.vicinal.protocol.search.HybridBatches;
import io.vicinal.protocol.search.HybridCall;
import io.vicinal.protocol.search.HybridSearchRequest;
import io.vicinal.protocol.search.ReadOptionsJson;
import io.vicinal.protocol.snapshot.NewSnapshot;
import io.vicinal.protocol.snapshot.SnapshotCreation;
import io.vicinal.protocol.snapshot.SnapshotList;
import io.vicinal.protocol.snapshot.SnapshotReference;
import io.vicinal.protocol.snapshot.SnapshotResponse;
import io.vicinal.protocol.transaction.LastCommitResponse;
import io.vicinal.protocol.transaction.TransactionReference;
import io.vicinal.protocol.transaction.WriterEpoch;
import io.vicinal.protocol.transaction.WriterReference;
import io.vicinal.protocol.transport.WarningHeader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.function.Supplier;
import org.apache.arrow.flight.FlightDescriptor;
import org.apache.arrow.flight.FlightInfo;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A collection on a node. Thread safe.
 *
 * <p>Beside the records of {@link VectorCollection} it moves Arrow batches, for connectors: {@link
 * #openWriter}, {@link #planScan} and {@link #nearest}.
 */
public final class RemoteCollection implements VectorCollection {
  private static final Logger logger = LoggerFactory.getLogger(RemoteCollection.class);

  private final Connection connection;

  /** The connection for writes, which names this handle's schema. */
  private final Connection writing;

  /** The connection for reads, which go by the present names unless {@link Definition#isReadIn}. */
  private final Connection reading;

  private final Definition definition;
  private final String name;

  private final WriteBatches writes;
  private final @Nullable ReadOptionsJson read;
  private final Map<String, String> models;

  /**
   * What the node has said of the collection.
   *
   * @param key none for a federation, and from a node before release 0.3.0
   * @param isReadIn whether reads name the schema, as those of a snapshot do after {@link
   *     #atSchema}
   */
  private record Definition(
      CollectionSpec spec,
      List<FederationMember> members,
      Optional<SchemaKey> key,
      List<Integer> columnIds,
      boolean isReadIn) {
    static Definition of(CollectionDefinition document, boolean isReadIn) {
      return new Definition(
          document.collection().toSpec(),
          FederationMemberJson.toMembers(document.members()),
          document.schemaKey(),
          Objects.requireNonNullElse(document.columnIds(), List.of()),
          isReadIn);
    }
  }

  private RemoteCollection(
      Connection connection,
      String name,
      Definition definition,
      @Nullable ReadOptionsJson read,
      Map<String, String> models) {
    this.models = Map.copyOf(models);
    this.connection = connection;
    this.writing = definition.key().map(connection::inSchema).orElse(connection);
    this.reading = definition.isReadIn() ? writing : connection;
    this.definition = definition;
    this.name = name;
    this.read = read;
    this.writes = WriteBatches.of(definition.spec().schema());
  }

  /** The collection, or the snapshot, of that name. */
  static RemoteCollection of(
      Connection connection, String name, CollectionDescription description) {
    return of(connection, name, description.definition());
  }

  static RemoteCollection of(Connection connection, String name, CollectionDefinition definition) {
    return new RemoteCollection(connection, name, Definition.of(definition, false), null, Map.of());
  }

  @Override
  public RemoteCollection reading(ReadOptions options) {
    return new RemoteCollection(connection, name, definition, ReadOptionsJson.of(options), models);
  }

  /**
   * A handle whose writes say which model has made their vectors of their texts. A field with a
   * {@linkplain io.vicinal.api.EmbeddingSource source} then stores them in place of embedding the
   * texts, and a field of another model refuses them. It needs nodes of release 0.4.0, and does not
   * apply to {@link #patchWhere}.
   *
   * @param models the name of the model, by vector field
   */
  public RemoteCollection withModels(Map<String, String> models) {
    return new RemoteCollection(connection, name, definition, read, models);
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public CollectionSpec spec() {
    return definition.spec();
  }

  @Override
  public int schemaId() {
    return definition.key().map(SchemaKey::id).orElse(0);
  }

  /**
   * The UUID of the collection that this handle was made of, to which its {@link #schemaId}
   * belongs. No node is asked. Once another collection has the name, writes go to that one's
   * columns by name.
   *
   * @return none for a federation, and from a node before release 0.3.0
   */
  public Optional<UUID> knownUuid() {
    return definition.key().map(SchemaKey::uuid);
  }

  /**
   * {@inheritDoc}
   *
   * <p>Only a snapshot is read in that schema. A collection is read by name in its present one.
   *
   * @throws VicinalException also {@link ErrorCode#UNKNOWN_COLLECTION} if another collection has
   *     taken the name since this handle was made
   */
  @Override
  public RemoteCollection atSchema(int id) {
    if (definition.key().isEmpty() || id < 0) {
      return (RemoteCollection) VectorCollection.super.atSchema(id);
    }
    SchemaKey wanted = new SchemaKey(definition.key().get().uuid(), id);
    CollectionDefinition found = definition(connection.inSchema(wanted));
    if (!wanted.uuid().equals(found.uuid())) {
      throw new VicinalException(
          ErrorCode.UNKNOWN_COLLECTION,
          "Cannot find schema %d of '%s': the collection was replaced; open it again"
              .formatted(id, name));
    }
    boolean isSnapshot = SnapshotAddress.parse(name).isPresent();
    Definition known = Definition.of(found.with(wanted), isSnapshot);
    return new RemoteCollection(connection, name, known, read, models);
  }

  /**
   * The ids of this handle's columns and of their fields, by path. No node is asked. A column keeps
   * its id when it is renamed, and a collection gives no id twice.
   *
   * @return in the order of storage; empty where there is no {@link #knownUuid}
   */
  public Map<List<String>, Integer> columnIds() {
    Map<List<String>, Integer> ids = new LinkedHashMap<>();
    if (!definition.columnIds().isEmpty()) {
      ColumnIds.paths(schema())
          .forEach(path -> ids.put(path, definition.columnIds().get(ids.size())));
    }
    return Collections.unmodifiableMap(ids);
  }

  /** Asks for a handle of the collection that has this name now, in its present schema. */
  public RemoteCollection reopen() {
    return new RemoteCollection(
        connection, name, Definition.of(definition(connection), false), read, models);
  }

  /**
   * A column of this handle whose name, or that of one of its fields, is another's in a later one.
   */
  public Optional<String> nameReusedIn(RemoteCollection later) {
    Map<List<String>, Integer> laterIds = later.columnIds();
    return columnIds().entrySet().stream()
        .filter(own -> !laterIds.getOrDefault(own.getKey(), own.getValue()).equals(own.getValue()))
        .map(own -> own.getKey().get(0))
        .findFirst();
  }

  /**
   * The connection for reading records, which the caller may write back to the columns it knows.
   */
  private Connection returning(Projection projection) {
    return definition
        .key()
        .filter(key -> !definition.isReadIn())
        .map(
            key -> reading.byNamesOf(ReadColumns.of(key, schema(), projection.allFields(schema()))))
        .orElse(reading);
  }

  private CollectionDefinition definition(Connection via) {
    byte[] body = Json.write(new CollectionReference(name));
    byte[] answer = via.attempt(Effect.NONE, () -> via.action(Actions.COLLECTION_DEFINITION, body));
    return Json.readResponse(answer, CollectionDefinition.class);
  }

  @Override
  public List<FederationMember> members() {
    return definition.members();
  }

  @Override
  public WriteResult write(List<Mutation> mutations) {
    mutations.forEach(mutation -> mutation.check(schema()));
    if (mutations.stream().allMatch(each -> each.condition().equals(Condition.NONE))) {
      return connection.attempt(Effect.WRITE, () -> writeOnce(mutations, Optional.empty()));
    }
    // Were it tried again after it had an effect, its condition would fail.
    RetryPolicy careful = connection.options().retry().on(UnknownOutcome.FAIL);
    return connection.attempt(Effect.WRITE, careful, () -> writeOnce(mutations, Optional.empty()));
  }

  @Override
  public WriteResult commit(TransactionId transaction, List<Mutation> mutations) {
    mutations.forEach(mutation -> mutation.check(schema()));
    // Also with conditions: those of a replay are not looked at.
    return connection.attempt(Effect.WRITE, () -> writeOnce(mutations, Optional.of(transaction)));
  }

  @Override
  public WriteResult deleteWhere(Filter filter) {
    return writeWhere(Actions.DELETE_WHERE, new DeleteRequest(null, FilterText.toSql(filter)));
  }

  @Override
  public WriteResult patchWhere(Filter filter, RecordPatch patch) {
    patch.check(schema());
    return writeWhere(Actions.PATCH_WHERE, PatchRequest.of(filter, patch, schema()));
  }

  @Override
  public long lastCommitted(String writer) {
    byte[] answer =
        action(Effect.NONE, Actions.LAST_COMMITTED, new WriterReference(name(), writer));
    return Json.readResponse(answer, TransactionReference.class).number();
  }

  @Override
  public CommitSummary lastCommit(String writer) {
    return describeCommit(writer)
        .map(LastCommitResponse::toSummary)
        .orElseGet(() -> CommitSummary.of(lastCommitted(writer)));
  }

  @Override
  public boolean keepsCommitProperties() {
    return describeCommit("any").map(LastCommitResponse::properties).isPresent();
  }

  /**
   * Whether the nodes double {@link TransactionId#MAX_COLLECTION_PROPERTY_CHARACTERS} when writers
   * need the room. They do once they use format version 17.
   */
  public boolean raisesPropertyLimit() {
    return describeCommit("any").map(LastCommitResponse::raisesPropertyLimit).orElse(false);
  }

  /**
   * Whether the nodes write inverted files with cells, so that staged segments may have them too.
   */
  public boolean usesIvfCells() {
    // Both begin with format version 17.
    return raisesPropertyLimit();
  }

  /** Empty from an older node. It is asked each time: once upgraded, it may have properties. */
  private Optional<LastCommitResponse> describeCommit(String writer) {
    return connection
        .readIfKnown(Actions.LAST_COMMIT, Json.write(new WriterReference(name(), writer)))
        .map(answer -> Json.readResponse(answer, LastCommitResponse.class));
  }

  @Override
  public List<VectorRecord> get(List<RecordId> ids, Projection projection) {
    RecordBatches layout = RecordBatches.of(schema(), projection);
    ids.forEach(schema()::checkId);
    String ticket = Json.writeString(DoGetRequest.of(RecordsRequest.of(name(), ids, projection)));
    return connection.attempt(
        Effect.NONE,
        () -> {
          List<VectorRecord> records = new ArrayList<>();
          try (BatchStream batches = BatchStream.open(returning(projection), ticket, layout)) {
            while (batches.loadNext()) {
              for (int row = 0; row < batches.root().getRowCount(); row++) {
                records.add(layout.read(batches.root(), row));
              }
            }
          }
          return records;
        });
  }

  @Override
  public SearchResult search(SearchRequest request) {
    request.check(schema());
    return new SearchCall(returning(request.projection()), name(), schema(), request, read).run();
  }

  /**
   * {@inheritDoc}
   *
   * <p>All go over one stream. Unless the request is to be explained, the statistics of a result
   * are the average of the queries that were answered with it, and may have no plan.
   */
  @Override
  public List<SearchResult> searchEach(SearchRequest request, List<DenseVector> queries) {
    return searchEachFiltered(
        request, queries.stream().map(query -> new NearestQuery(query, null)).toList());
  }

  /** As {@link #searchEach}, for queries that may each have a filter beside the request's. */
  public List<SearchResult> searchEachFiltered(SearchRequest request, List<NearestQuery> queries) {
    if (queries.isEmpty()) {
      return List.of();
    }
    queries.forEach(query -> request.withQuery(query.vector()).check(schema()));
    SearchRequest first = request.withQuery(queries.get(0).vector());
    return new SearchCall(returning(request.projection()), name(), schema(), first, read)
        .runEach(queries);
  }

  @Override
  public FusedResult searchFused(FusedRequest request) {
    request.check(schema());
    HybridBatches layout = HybridBatches.of(schema(), request);
    try {
      return fuse(request, layout);
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.INVALID_ARGUMENT) {
        throw e;
      }
      // A node may be unable to choose: it is of an earlier release, or another field was added.
      FusedRequest named =
          request.withBranches(request.branches().stream().map(this::withNamedField).toList());
      if (named.equals(request)) {
        throw e;
      }
      return fuse(named, layout);
    }
  }

  private FusedBranch withNamedField(FusedBranch branch) {
    if (!(branch.query() instanceof TextQuery query) || !query.followsSwitch()) {
      return branch;
    }
    String field =
        FieldSuccession.of(currentSchema(), branch.vectorField())
            .map(FieldSuccession::active)
            .orElse(branch.vectorField());
    return new FusedBranch(
        field,
        new TextQuery(query.text()),
        branch.candidates(),
        branch.weight(),
        branch.effort(),
        branch.maxDistance());
  }

  private FusedResult fuse(FusedRequest request, HybridBatches layout) {
    HybridCall call = new HybridCall(name(), HybridSearchRequest.of(request), read);
    String ticket = Json.writeString(DoGetRequest.of(call));
    return connection.attempt(
        Effect.NONE,
        () -> {
          try (BatchStream batches = BatchStream.open(returning(request.projection()), ticket)) {
            return HybridRows.read(batches, layout);
          }
        });
  }

  @Override
  public void awaitLatest() {
    action(Effect.NONE, Actions.AWAIT_LATEST);
  }

  @Override
  public List<DenseVector> embed(String vectorField, List<TextQuery> texts) {
    EmbedRequest wanted =
        new EmbedRequest(vectorField, texts.stream().map(TextQuery::text).toList());
    return read(Actions.EMBED, wanted, EmbedRequest.Answer.class).vectors().stream()
        .map(DenseVector::of)
        .toList();
  }

  @Override
  public RecordCursor scan(ScanRequest request) {
    RecordBatches layout = RecordBatches.of(schema(), request.projection());
    DoGetRequest ticket = DoGetRequest.of(FlightScanRequest.of(name(), request).reading(read));
    return new BatchCursor(
        BatchStream.open(returning(request.projection()), Json.writeString(ticket), layout),
        layout);
  }

  /** {@inheritDoc} A node of release 0.1.0 sends all matches for each page. */
  @Override
  public RecordPage page(PageRequest request) {
    RecordBatches layout = RecordBatches.of(schema(), request.projection());
    String ticket = Json.writeString(DoGetRequest.of(FlightPageRequest.of(name(), request, read)));
    try {
      BatchStream batches = BatchStream.open(returning(request.projection()), ticket, layout);
      String next = batches.schema().getCustomMetadata().get(FlightPageRequest.NEXT);
      return new ForwardingPage(new BatchCursor(batches, layout), () -> Optional.ofNullable(next));
    } catch (VicinalException e) {
      if (!String.valueOf(e.getMessage()).contains("unknown key 'page'")) {
        throw e;
      }
      return VectorCollection.super.page(request);
    }
  }

  @Override
  public long count(Optional<Filter> filter) {
    CountRequest wanted = new CountRequest(filter.map(FilterText::toSql).orElse(null));
    return readIfKnown(Actions.COUNT, wanted, CountRequest.Answer.class)
        .map(CountRequest.Answer::count)
        .orElseGet(() -> VectorCollection.super.count(filter));
  }

  @Override
  public FacetResult facets(FacetRequest request) {
    return readIfKnown(
            Actions.FACETS, FacetCountsRequest.of(request), FacetCountsRequest.Answer.class)
        .map(answer -> answer.toResult(checkedSchema(request)))
        .orElseGet(() -> VectorCollection.super.facets(request));
  }

  /** This handle's schema, if it has the types of the facets: their JSON does not tell them. */
  private CollectionSchema checkedSchema(FacetRequest request) {
    if (definition.key().isPresent() && !definition.isReadIn()) {
      CollectionSchema current = currentSchema();
      for (String field : request.fields()) {
        if (!Counting.facetType(current, field).equals(Counting.facetType(schema(), field))) {
          throw ResponseColumns.changedType(field);
        }
      }
    }
    return schema();
  }

  @Override
  public CollectionStatistics statistics() {
    return describeNow().statistics();
  }

  @Override
  public Optional<Attachment> attachment() {
    return Optional.ofNullable(describeNow().attachment()).map(AttachmentJson::toAttachment);
  }

  private CollectionDescription describeNow() {
    byte[] answer = action(Effect.NONE, Actions.DESCRIBE_COLLECTION);
    return Json.readResponse(answer, CollectionDescription.class);
  }

  @Override
  public void flush() {
    action(Effect.NONE, Actions.FLUSH);
  }

  @Override
  public Snapshot createSnapshot(String snapshot, Optional<Duration> keepFor) {
    SnapshotCreation wanted = new SnapshotCreation(name(), NewSnapshot.of(snapshot, keepFor));
    byte[] answer = action(Effect.WRITE, Actions.CREATE_SNAPSHOT, wanted);
    return Json.readResponse(answer, SnapshotResponse.class).toSnapshot();
  }

  @Override
  public List<Snapshot> snapshots() {
    byte[] answer = action(Effect.NONE, Actions.LIST_SNAPSHOTS);
    return Json.readResponse(answer, SnapshotList.class).snapshots().stream()
        .map(SnapshotResponse::toSnapshot)
        .toList();
  }

  @Override
  public void verifySnapshot(String snapshot) {
    byte[] body = Json.write(new SnapshotReference(name(), snapshot));
    byte[] unused =
        connection.attempt(Effect.NONE, () -> connection.longAction(Actions.VERIFY_SNAPSHOT, body));
  }

  @Override
  public void deleteSnapshot(String snapshot) {
    action(Effect.WRITE, Actions.DELETE_SNAPSHOT, new SnapshotReference(name(), snapshot));
  }

  /**
   * The shards, in the order of their numbers, each with the segments of one replica.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} of a federation
   */
  public List<ShardDescription> shards() {
    return Json.readResponse(action(Effect.NONE, Actions.LIST_SHARDS), ShardList.class).shards();
  }

  /**
   * Merges small segments and those with many deleted rows, however long it takes. Of each shard
   * one replica does so now, that of the node if it has one; the others merge in the background,
   * and less.
   *
   * @return how many merges were made
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} of a snapshot or a federation
   */
  public int compact() {
    byte[] body = Json.write(new CollectionReference(name()));
    byte[] answer =
        connection.attempt(Effect.NONE, () -> connection.longAction(Actions.COMPACT, body));
    return Json.readResponse(answer, CompactionResponse.class).merges();
  }

  /**
   * Removes deleted and replaced values and dropped columns from the files of every replica, and
   * waits for that. It needs a key that administers all collections.
   *
   * @return what may still hold such values
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} of a snapshot or a federation
   */
  public PurgeDocument purge() {
    byte[] body = Json.write(new CollectionReference(name()));
    byte[] answer =
        connection.attempt(Effect.NONE, () -> connection.longAction(Actions.PURGE, body));
    return Json.readResponse(answer, PurgeDocument.class);
  }

  /**
   * Has a shared collection publish a version with every write that was acknowledged before, for a
   * reader of its store. It waits for the uploads.
   *
   * @param keepHours for how long the version stays, unless the collection is purged or dropped
   */
  public VersionLease leaseVersion(int keepHours) {
    byte[] body = Json.write(new VersionLease.Request(name(), keepHours));
    byte[] answer =
        connection.attempt(Effect.NONE, () -> connection.longAction(Actions.LEASE_VERSION, body));
    return Json.readResponse(answer, VersionLease.class);
  }

  /**
   * Has the nodes embed the stored texts that lack the vector of a field, and waits for that. If a
   * backfill of the field is running, this call waits for that one.
   *
   * @param field a vector field with a source
   */
  public BackfillResult backfill(String field) {
    return backfill(new BackfillRequest(field, null, null), BackfillResult.class);
  }

  /** As {@link #backfill(String)}, at a limited rate instead of the default pacing. */
  public BackfillResult backfill(String field, long recordsPerSecond) {
    return backfill(new BackfillRequest(field, recordsPerSecond, null), BackfillResult.class);
  }

  private <T> T backfill(BackfillRequest request, Class<T> answer) {
    byte[] body = new CollectionCall<>(name(), null, request).encode();
    return Json.readResponse(
        connection.attempt(Effect.NONE, () -> connection.longAction(Actions.BACKFILL, body)),
        answer);
  }

  /** How much {@link #backfill(String)} would embed. This call runs no model. */
  public BackfillEstimate estimateBackfill(String field) {
    return backfill(new BackfillRequest(field, null, true), BackfillEstimate.class);
  }

  /** Has the node embed texts for a segment. Empty from a node before release 0.4.0. */
  public Optional<SourceTexts.Answer> embedSource(SourceTexts texts) {
    String type = Actions.EMBED_SOURCE;
    byte[] body = new CollectionCall<>(name(), null, texts).encode();
    return ifKnown(
            type, () -> connection.attempt(Effect.NONE, () -> writing.longAction(type, body)))
        .map(answer -> Json.readResponse(answer, SourceTexts.Answer.class));
  }

  /** Gives each record its vector, if it still has the text and no vector. This is idempotent. */
  public WriteResult fillVectors(FillRequest vectors) {
    return writeWhere(Actions.FILL_VECTORS, vectors);
  }

  /** As {@link RemoteDatabase#addAttributes}; this handle keeps its schema. */
  public RemoteCollection addAttributes(List<Attribute> attributes) {
    return addAttributes(connection, name, attributes);
  }

  static RemoteCollection addAttributes(Connection to, String name, List<Attribute> attributes) {
    byte[] body =
        Json.write(new AttributeAddition(name, NewAttributes.of(attributes).attributes()));
    byte[] answer = to.attempt(Effect.WRITE, () -> to.longAction(Actions.ADD_ATTRIBUTES, body));
    return of(to, name, Json.readResponse(answer, CollectionDescription.class));
  }

  /**
   * The UUID of the collection that has this name now. It changes when the collection is created
   * anew, replaced or rolled back, or when its alias is switched. Splits and schema changes keep
   * it.
   *
   * @return none for a federation, and from a node before release 0.3.0
   */
  public Optional<UUID> uuid() {
    return ifKnown(Actions.COLLECTION_UUID, () -> action(Effect.NONE, Actions.COLLECTION_UUID))
        .map(answer -> Json.readResponse(answer, CollectionUuid.class).uuid());
  }

  /**
   * Asks for the schema of the collection that has this name now. {@link #schema} is the one that
   * it had when this object was made.
   */
  public CollectionSchema currentSchema() {
    return reopen().schema();
  }

  /**
   * Has a node change the embedding model, and waits for its job. If the node fails, the call is
   * repeated, which continues the change. This handle keeps its schema.
   */
  public ModelChangeReport changeModel(ModelChangeRequest request) {
    byte[] body = new CollectionCall<>(name(), null, request).encode();
    byte[] answer =
        connection.attempt(Effect.NONE, () -> connection.longAction(Actions.CHANGE_MODEL, body));
    return Json.readResponse(answer, ModelChangeReport.class);
  }

  /** Transactions in two phases, and bulk commits of segments. */
  public RemoteStaging staging() {
    return new RemoteStaging(writing, name, schema(), models);
  }

  /** What has changed from one snapshot to another. */
  public RemoteChanges changes() {
    return new RemoteChanges(connection, this);
  }

  /** Opens a stream of writes. */
  public BatchWriter openWriter() {
    return openWriter(writes.schema());
  }

  private BatchWriter openWriter(Schema columns) {
    return BatchWriter.open(writing, writeTarget(null), writes, columns, Optional.empty());
  }

  /**
   * Opens a stream of writes of a named writer, which takes the place of that writer's former
   * stream: before the first batch of this one is applied, the former is over, and batches of it
   * that are still on their way are refused with {@link io.vicinal.api.ErrorCode#WRITER_REPLACED}.
   * So nothing is overtaken by what a writer sends again after its connection broke, on whichever
   * node.
   *
   * <p>Opening asks the first shard for an epoch, within the connection's timeout and retries. If
   * that fails, it logs a warning, and the stream fences only those on its own node. Every call
   * takes the name anew. To reconnect without taking it from a successor, use a {@link
   * NamedWriter}.
   *
   * @param writer unique among those who write at the same time
   */
  public BatchWriter openWriter(String writer) {
    return openWriter(WriterName.alone(writer));
  }

  /**
   * As {@link #openWriter(String)}, for one of several writers that share a task. Its stream also
   * takes the place of those of its group that were opened when the group had another number of
   * members.
   *
   * @param writer unique among those who write at the same time
   */
  public BatchWriter openWriter(WriterName writer) {
    return openWriter(writer, writes.schema());
  }

  /** As {@link #openWriter(WriterName)}, for batches of one of {@link WriteBatches#schemas}. */
  public BatchWriter openWriter(WriterName writer, Schema columns) {
    return openWriter(writer, columns, NamedWriter.tryFirstAttempt(writer, this));
  }

  BatchWriter openWriter(WriterName writer, Optional<WriteAttempt> attempt) {
    return openWriter(writer, writes.schema(), attempt);
  }

  private BatchWriter openWriter(
      WriterName writer, Schema columns, Optional<WriteAttempt> attempt) {
    FlightDescriptor target = writeTarget(writer.toString());
    return BatchWriter.open(writing, target, writes, columns, attempt);
  }

  private FlightDescriptor writeTarget(@Nullable String writer) {
    if (!models.isEmpty()) {
      return FlightDescriptor.command(Json.write(new PutCommand(name, writer, null, null, models)));
    }
    return writer == null ? FlightDescriptor.path(name) : FlightDescriptor.path(name, writer);
  }

  /** Empty if the node is too old to grant epochs. */
  Optional<WriterEpoch> nextWriterEpoch() {
    byte[] body = Json.write(new CollectionReference(name));
    return knownUuid()
        .flatMap(any -> connection.readIfKnown(Actions.NEXT_WRITER_EPOCH, body))
        .map(answer -> Json.readResponse(answer, WriterEpoch.class));
  }

  /**
   * Opens a stream of writes for a task whose scheduler numbers its attempts. A shard that has a
   * batch of this attempt refuses the earlier attempts with {@link ErrorCode#WRITER_REPLACED},
   * whichever process made them.
   *
   * @param task a name that no other task ever has
   * @param attempt 0 for the first, and higher for each later one
   */
  public BatchWriter openTaskWriter(String task, long attempt) {
    WriteAttempt own = WriteAttempt.exclusive(WriteAttempt.Writer.alone(idOf(task)), attempt);
    return BatchWriter.open(writing, writeTarget(null), writes, writes.schema(), Optional.of(own));
  }

  static UUID idOf(String writer) {
    return UUID.nameUUIDFromBytes(writer.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Plans a scan that several processes can read in parallel, one endpoint each.
   *
   * <p>A limit holds for each endpoint: who reads several stops at the limit himself. Each endpoint
   * shows its shard as of the moment it is opened.
   */
  public List<ScanEndpoint> planScan(ScanRequest request) {
    request.projection().check(schema());
    return plan(FlightScanRequest.of(name(), request));
  }

  /**
   * Plans a parallel scan in which each endpoint returns its first records in the given order.
   *
   * @param request has a limit of 1 to {@value FlightScanRequest#MAX_ORDERED}
   */
  public List<ScanEndpoint> planScan(ScanRequest request, List<SortKey> order) {
    return plan(FlightScanRequest.of(name(), request).orderedBy(order));
  }

  /**
   * Plans a parallel scan in which each endpoint returns one row, which holds the aggregates of its
   * records that pass the filter.
   */
  public List<ScanEndpoint> planAggregates(Optional<Filter> filter, List<AggregateJson> wanted) {
    return plan(FlightScanRequest.of(name(), filter, wanted));
  }

  /**
   * Plans a parallel scan that returns digests instead of records. Nodes before release 0.4.0
   * refuse it.
   */
  public List<ScanEndpoint> planDigests(DigestJson wanted) {
    return plan(FlightScanRequest.of(name(), wanted));
  }

  private List<ScanEndpoint> plan(FlightScanRequest scan) {
    FlightDescriptor command =
        FlightDescriptor.command(Json.write(FlightCommand.of(scan.reading(read))));
    FlightInfo info =
        connection.attempt(
            Effect.NONE, () -> reading.client().getInfo(command, reading.requestOptions()));
    return info.getEndpoints().stream().map(each -> endpoint(each.getTicket().getBytes())).toList();
  }

  /** The ticket names the schema itself, as any connection may open it. */
  private ScanEndpoint endpoint(byte[] ticket) {
    String text =
        definition.isReadIn()
            ? Json.writeString(DoGetRequest.parse(ticket).in(definition.key().orElseThrow()))
            : new String(ticket, StandardCharsets.UTF_8);
    return new ScanEndpoint(connection.options().uri().toString(), text);
  }

  /** Opens an endpoint of {@link #planScan} or of {@link #changes} on this connection. */
  public BatchStream openScan(ScanEndpoint endpoint) {
    return BatchStream.open(connection, endpoint.ticket());
  }

  /**
   * Opens a stream of searches.
   *
   * @throws VicinalException if the options do not fit the schema, or have a query in place of the
   *     query vectors to come, which {@link #search} takes
   */
  public NeighborStream nearest(SearchOptions options) {
    return nearest(NearestRequest.of(name(), options, read));
  }

  /**
   * As {@link #nearest}, for queries that each have a condition in SQL, or null, in the column
   * {@value NearestColumns#FILTER}. Their neighbours pass that beside the filter of the options.
   */
  public NeighborStream nearestFiltered(SearchOptions options) {
    return nearest(new NearestRequest(name(), options, read, NearestColumns.FILTER, null));
  }

  /**
   * As {@link #nearestFiltered}, for keyword or hybrid searches: each query has a text in the
   * column {@value NearestColumns#MATCH}. A null text or vector finds nothing.
   */
  public NeighborStream nearestMatching(SearchOptions options, KeywordOptions keywords) {
    keywords.template(options, schema());
    OptionalInt dimension =
        keywords.hybrid() == null
            ? OptionalInt.empty()
            : OptionalInt.of(options.vectorField(schema()).dimension());
    return NeighborStream.open(
        reading,
        new NearestRequest(name(), options, read, NearestColumns.FILTER, keywords),
        NearestColumns.textQueries(dimension));
  }

  /**
   * As {@link #nearestFiltered}, for options that rerank without a query. The neighbors of each
   * vector are scored against the text in the column {@value NearestColumns#MATCH}.
   */
  public NeighborStream nearestReranked(SearchOptions options) {
    options.toRequest(schema(), DenseVector.of());
    return NeighborStream.open(
        reading,
        new NearestRequest(name(), options, read, NearestColumns.FILTER, null),
        NearestColumns.textQueries(OptionalInt.of(options.vectorField(schema()).dimension())));
  }

  private NeighborStream nearest(NearestRequest command) {
    SearchOptions options = command.search();
    if (options.query(schema()).isPresent()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "a stream of query vectors with the key 'match', 'recommend', 'sparse' or 'text';"
              + " expected none");
    }
    options.toRequest(schema(), DenseVector.of());
    int dimension = options.vectorField(schema()).dimension();
    return NeighborStream.open(reading, command, dimension);
  }

  /** The allocator that batches of this collection live in. */
  public BufferAllocator allocator() {
    return connection.allocator();
  }

  private WriteResult writeOnce(List<Mutation> mutations, Optional<TransactionId> transaction) {
    BatchWriter writer = openWriter(writes.compactSchema(mutations));
    WriteResult written;
    try {
      written = writer.await(writer.send(mutations, transaction));
    } catch (RuntimeException e) {
      AfterFailure.cleanUp(e, writer);
      throw e;
    }
    try {
      writer.close();
    } catch (VicinalException e) {
      // It is written. A node that stops ends the stream with an error that says it had no effect.
      logger.debug("a stream failed after its only write was acknowledged", e);
    }
    return written;
  }

  private WriteResult writeWhere(String type, Record document) {
    byte[] body = new CollectionCall<>(name(), null, document).encode();
    byte[] answer = connection.attempt(Effect.WRITE, () -> writing.writeAction(type, body));
    NodeWarnings.log(Json.readTree(answer, "response").path(WarningHeader.KEY).textValue());
    return Json.readResponse(answer, WriteResult.class);
  }

  private <T> T read(String type, Record document, Class<T> answer) {
    byte[] body = new CollectionCall<>(name(), read, document).encode();
    return Json.readResponse(
        connection.attempt(Effect.NONE, () -> reading.action(type, body)), answer);
  }

  private <T> Optional<T> readIfKnown(String type, Record document, Class<T> answer) {
    return ifKnown(type, () -> read(type, document, answer));
  }

  /** Empty if the node is too old for the action. */
  private <T> Optional<T> ifKnown(String type, Supplier<T> call) {
    try {
      return Optional.of(call.get());
    } catch (VicinalException e) {
      if (!connection.learnsUnknown(type, e)) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private byte[] action(Effect effect, String type) {
    return action(effect, type, new CollectionReference(name()));
  }

  private byte[] action(Effect effect, String type, Object document) {
    byte[] body = Json.write(document);
    return connection.attempt(effect, () -> connection.action(type, body));
  }
}
