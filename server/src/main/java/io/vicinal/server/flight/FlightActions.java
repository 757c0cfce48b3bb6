package io.vicinal.server.flight;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.Attribute;
import io.vicinal.api.ChangeCounts;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.PartOwner;
import io.vicinal.api.RecordPatch;
import io.vicinal.api.StagedPart;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriterClaim;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.cluster.admission.Remedy;
import io.vicinal.protocol.Actions;
import io.vicinal.protocol.CollectionCall;
import io.vicinal.protocol.CountRequest;
import io.vicinal.protocol.EmbedRequest;
import io.vicinal.protocol.FacetCountsRequest;
import io.vicinal.protocol.backfill.BackfillRequest;
import io.vicinal.protocol.backfill.FillRequest;
import io.vicinal.protocol.collection.AliasJson;
import io.vicinal.protocol.collection.AlterationRequest;
import io.vicinal.protocol.collection.AttachRequest;
import io.vicinal.protocol.collection.AttributeAddition;
import io.vicinal.protocol.collection.CollectionDefinition;
import io.vicinal.protocol.collection.CollectionDescription;
import io.vicinal.protocol.collection.CollectionJson;
import io.vicinal.protocol.collection.CollectionList;
import io.vicinal.protocol.collection.CollectionPublication;
import io.vicinal.protocol.collection.CollectionReference;
import io.vicinal.protocol.collection.CollectionStaging;
import io.vicinal.protocol.collection.CollectionUuid;
import io.vicinal.protocol.collection.CompactionResponse;
import io.vicinal.protocol.collection.DroppedCollectionJson;
import io.vicinal.protocol.collection.EmbeddingCheckpointRequest;
import io.vicinal.protocol.collection.FederationRequest;
import io.vicinal.protocol.collection.ModelChangeReport;
import io.vicinal.protocol.collection.ModelChangeRequest;
import io.vicinal.protocol.collection.NewAttributes;
import io.vicinal.protocol.collection.NewName;
import io.vicinal.protocol.collection.PurgeDocument;
import io.vicinal.protocol.collection.SchemaUpdate;
import io.vicinal.protocol.collection.VersionLease;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.records.DeleteRequest;
import io.vicinal.protocol.records.PatchRequest;
import io.vicinal.protocol.records.PutAcknowledgement;
import io.vicinal.protocol.records.SourceTexts;
import io.vicinal.protocol.snapshot.ChangeCountRequest;
import io.vicinal.protocol.snapshot.RestoreRequest;
import io.vicinal.protocol.snapshot.SnapshotCreation;
import io.vicinal.protocol.snapshot.SnapshotList;
import io.vicinal.protocol.snapshot.SnapshotReference;
import io.vicinal.protocol.snapshot.SnapshotResponse;
import io.vicinal.protocol.transaction.CommitRequest;
import io.vicinal.protocol.transaction.LastCommitResponse;
import io.vicinal.protocol.transaction.OwnerReference;
import io.vicinal.protocol.transaction.PartsReference;
import io.vicinal.protocol.transaction.TransactionReference;
import io.vicinal.protocol.transaction.UploadRequest;
import io.vicinal.protocol.transaction.UploadTicket;
import io.vicinal.protocol.transaction.WriterEpoch;
import io.vicinal.protocol.transaction.WriterReference;
import io.vicinal.protocol.transport.ProtocolVersion;
import io.vicinal.protocol.transport.WarningHeader;
import io.vicinal.server.flight.call.CallMemory;
import io.vicinal.server.flight.call.Limits;
import io.vicinal.server.flight.collection.BatchCollection;
import io.vicinal.server.flight.collection.BatchDatabase;
import io.vicinal.server.flight.collection.FlightAccess;
import io.vicinal.server.text.DocumentModels;
import io.vicinal.server.text.TextInput;
import io.vicinal.server.text.TextIntake;
import io.vicinal.server.text.WriteUpgrade;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import org.apache.arrow.flight.ActionType;
import org.apache.arrow.memory.BufferAllocator;

/** Administration over Flight: {@link Actions}. */
final class FlightActions {
  private static final List<ActionType> TYPES =
      List.of(
          new ActionType(Actions.CREATE_COLLECTION, "Creates an empty collection."),
          new ActionType(Actions.CREATE_FEDERATION, "Creates a view over other clusters."),
          new ActionType(Actions.ATTACH_COLLECTION, "Serves an index directory, read-only."),
          new ActionType(Actions.DROP_COLLECTION, "Removes a collection and its records."),
          new ActionType(Actions.DROP_PERMANENTLY, "Removes one, whatever the retention."),
          new ActionType(Actions.LIST_DROPPED, "Lists the dropped collections that are retained."),
          new ActionType(Actions.UNDROP_COLLECTION, "Brings a dropped collection back."),
          new ActionType(Actions.DELETE_DROPPED, "Deletes a dropped collection now."),
          new ActionType(Actions.ADD_ATTRIBUTES, "Adds attributes to a collection."),
          new ActionType(Actions.ALTER_COLLECTION, "Gives a collection a new schema."),
          new ActionType(Actions.UPDATE_SCHEMA, "Adds, drops, renames or widens columns."),
          new ActionType(Actions.CHANGE_MODEL, "Moves a collection to another embedding model."),
          new ActionType(Actions.RENAME_COLLECTION, "Gives a collection another name."),
          new ActionType(Actions.LIST_ALIASES, "Lists the aliases."),
          new ActionType(Actions.SET_ALIAS, "Creates an alias, or switches it."),
          new ActionType(Actions.DROP_ALIAS, "Removes an alias, and keeps its collection."),
          new ActionType(Actions.REVERT_ALTERATION, "Takes unused new columns back."),
          new ActionType(Actions.STAGE_COLLECTION, "Creates a collection to publish later."),
          new ActionType(Actions.PUBLISH_COLLECTION, "Gives a staged collection its name."),
          new ActionType(Actions.OPEN_EMBEDDING_CHECKPOINT, "Keeps embeddings until a commit."),
          new ActionType(Actions.DROP_EMBEDDING_CHECKPOINT, "Deletes those embeddings."),
          new ActionType(Actions.LIST_COLLECTIONS, "Lists the collections."),
          new ActionType(Actions.DESCRIBE_COLLECTION, "Shows schema and counts of a collection."),
          new ActionType(Actions.COLLECTION_DEFINITION, "Shows a collection without its counts."),
          new ActionType(Actions.COLLECTION_UUID, "Tells a collection from others of its name."),
          new ActionType(Actions.AWAIT_LATEST, "Waits for what any node has acknowledged."),
          new ActionType(Actions.LAST_COMMITTED, "Shows the last transaction of a writer."),
          new ActionType(Actions.LAST_COMMIT, "Shows that with its time and properties."),
          new ActionType(Actions.RESOLVE_ADDRESS, "Names the state that a moment reads."),
          new ActionType(Actions.CLAIM_WRITER, "Takes the id of a writer over."),
          new ActionType(Actions.NEXT_WRITER_EPOCH, "Numbers a new stream of a named writer."),
          new ActionType(Actions.COMMIT_PARTS, "Commits staged batches atomically."),
          new ActionType(Actions.BEGIN_UPLOAD, "Names a folder of the shared store for a segment."),
          new ActionType(Actions.STAGE_UPLOAD, "Stages the segment in such a folder."),
          new ActionType(Actions.LIST_PARTS, "Shows the staged batches of an owner."),
          new ActionType(Actions.DISCARD_PARTS, "Discards staged batches."),
          new ActionType(Actions.SEARCH, "Finds the neighbours of one query."),
          new ActionType(Actions.SEARCH_TABLE, "Finds the same, as an Arrow table."),
          new ActionType(Actions.EMBED, "Turns texts into vectors with the model of a field."),
          new ActionType(Actions.EMBED_SOURCE, "Embeds texts for a writer of segments."),
          new ActionType(Actions.COUNT, "Counts the records that pass a filter."),
          new ActionType(Actions.FACETS, "Counts records by the values of attributes."),
          new ActionType(Actions.DELETE_WHERE, "Deletes the records that pass a filter."),
          new ActionType(Actions.PATCH_WHERE, "Patches the records that pass a filter."),
          new ActionType(Actions.FLUSH, "Seals what a collection has in memory."),
          new ActionType(Actions.COMPACT, "Merges small segments, and drops deleted rows."),
          new ActionType(Actions.PURGE, "Removes deleted values from every replica's files."),
          new ActionType(Actions.LEASE_VERSION, "Brings all records into the shared store."),
          new ActionType(Actions.BACKFILL, "Embeds the stored texts that lack a vector."),
          new ActionType(Actions.FILL_VECTORS, "Writes the vectors of unchanged texts."),
          new ActionType(Actions.LIST_SHARDS, "Shows the shards of a collection, with segments."),
          new ActionType(Actions.CREATE_SNAPSHOT, "Keeps the records of a collection as they are."),
          new ActionType(Actions.LIST_SNAPSHOTS, "Shows the snapshots of a collection."),
          new ActionType(Actions.VERIFY_SNAPSHOT, "Reads every file of a snapshot."),
          new ActionType(Actions.DELETE_SNAPSHOT, "Deletes a snapshot of a collection."),
          new ActionType(Actions.RESTORE_COLLECTION, "Makes a collection of a snapshot."),
          new ActionType(Actions.COUNT_CHANGES, "Counts the changes between two snapshots."));

  private final BatchDatabase batches;
  private final VectorDatabase database;
  private final ProtocolVersion version;
  private final boolean tellsSchemaIds;
  private final BufferAllocator allocator;
  private final DocumentModels models;
  private final Runnable requireSharedStore;

  FlightActions(
      BatchDatabase batches,
      ProtocolVersion version,
      BufferAllocator allocator,
      FlightAccess node) {
    this.models = node.models();
    this.requireSharedStore = node::requireSharedStore;
    this.version = version;
    this.tellsSchemaIds = version.isAtLeast(ProtocolVersion.SCHEMA_IDS);
    this.batches = batches;
    this.database = batches.database();
    this.allocator = allocator;
  }

  static List<ActionType> types() {
    return TYPES;
  }

  /** The result of an action other than a search. */
  byte[] run(String type, byte[] body) {
    return switch (type) {
      case Actions.EMBED -> call(body, Remedy.ANY, EmbedRequest.class, EmbedRequest::applyTo);
      case Actions.EMBED_SOURCE -> Json.write(embedSource(body));
      case Actions.COUNT -> call(body, Remedy.COUNT, CountRequest.class, CountRequest::applyTo);
      case Actions.FACETS ->
          call(body, Remedy.FACETS, FacetCountsRequest.class, FacetCountsRequest::applyTo);
      case Actions.FILL_VECTORS -> fillVectors(CollectionCall.parse(body, FillRequest.class));
      case Actions.DELETE_WHERE ->
          call(body, Remedy.WRITE, DeleteRequest.class, DeleteRequest::applyTo);
      case Actions.PATCH_WHERE -> Json.write(patch(body));
      default ->
          batches
              .permit()
              .audited(() -> Json.readTree(body, "body"), () -> Json.write(document(type, body)));
    };
  }

  private <T> byte[] call(
      byte[] body, Remedy remedy, Class<T> type, BiFunction<T, VectorCollection, Record> action) {
    CallMemory.current().account().advise(remedy);
    CollectionCall<T> call = CollectionCall.parse(body, type);
    return Json.write(action.apply(call.document(), call.collectionIn(batches::records)));
  }

  private SourceTexts.Answer embedSource(byte[] body) {
    CollectionCall<SourceTexts> call = CollectionCall.parse(body, SourceTexts.class);
    BatchCollection opened = batches.collection(call.collection());
    opened.requireWritable();
    Limits.checkRows(call.document().records().size(), SourceTexts.MAX_RECORDS);
    VectorCollection known = opened.collection();
    return new TextIntake(
            known,
            // Stored vectors are read by the present names, which an earlier schema may not have.
            () -> opened.schemas().filter(all -> all.current().id() == known.schemaId()),
            TextInput.NONE,
            field -> models.of(database, known, field),
            RequestMeter.current()::requireWanted)
        .vectorsOf(call.document());
  }

  private JsonNode patch(byte[] body) {
    CallMemory.current().account().advise(Remedy.WRITE);
    CollectionCall<PatchRequest> call = CollectionCall.parse(body, PatchRequest.class);
    BatchCollection opened = batches.collection(call.collection());
    VectorCollection known = call.collectionIn(name -> opened.collection());
    Filter filter = call.document().toFilter();
    RecordPatch patch = call.document().toPatch(known.schema());
    Optional<WriteUpgrade> upgrade =
        opened.schemas().flatMap(all -> WriteUpgrade.of(all, known.schemaId(), TextInput.NONE));
    Optional<Filter> laterFilter = upgrade.flatMap(each -> each.apply(filter));
    Optional<RecordPatch> laterPatch = upgrade.flatMap(each -> each.apply(patch, allocator));
    return laterFilter.isPresent() && laterPatch.isPresent()
        ? patch(
            known.atSchema(upgrade.orElseThrow().schemaId()),
            upgrade.orElseThrow().input(),
            laterFilter.get(),
            laterPatch.get())
        : patch(known, TextInput.NONE, filter, patch);
  }

  private JsonNode patch(
      VectorCollection collection, TextInput input, Filter filter, RecordPatch patch) {
    TextIntake intake =
        new TextIntake(
            collection,
            Optional::empty,
            input,
            field -> {
              // The write would refuse a reader too, but only after the model has run.
              batches.collection(collection.name()).requireWritable();
              return models.of(database, collection, field);
            },
            RequestMeter.current()::requireWanted);
    ObjectNode result =
        (ObjectNode) Json.writeTree(collection.patchWhere(filter, intake.complete(patch)));
    if (version.isAtLeast(ProtocolVersion.EXTENSIBLE)) {
      intake.takeWarning().ifPresent(warning -> result.put(WarningHeader.KEY, warning));
    }
    return result;
  }

  private CollectionDescription create(byte[] body) {
    CollectionJson wanted = Json.readRequest(body, CollectionJson.class, "collection");
    return describe(database.createCollection(wanted.toSpec(requireSharedStore)));
  }

  private Object document(String type, byte[] body) {
    return switch (type) {
      case Actions.CREATE_COLLECTION -> create(body);
      case Actions.CREATE_FEDERATION ->
          shown(Json.readRequest(body, FederationRequest.class, "federation").createIn(database));
      case Actions.ATTACH_COLLECTION -> attach(Json.readRequest(body, AttachRequest.class, "body"));
      case Actions.DROP_COLLECTION -> drop(reference(body));
      case Actions.DROP_PERMANENTLY -> dropPermanently(reference(body));
      case Actions.LIST_DROPPED -> DroppedCollectionJson.Listing.of(database.droppedCollections());
      case Actions.UNDROP_COLLECTION -> undrop(body);
      case Actions.DELETE_DROPPED -> deleteDropped(body);
      case Actions.ADD_ATTRIBUTES -> add(Json.readRequest(body, AttributeAddition.class, "body"));
      case Actions.ALTER_COLLECTION ->
          describe(alteration(body).applyTo(database, requireSharedStore));
      case Actions.UPDATE_SCHEMA -> update(CollectionCall.parse(body, SchemaUpdate.class));
      case Actions.CHANGE_MODEL ->
          changeModel(CollectionCall.parse(body, ModelChangeRequest.class));
      case Actions.RENAME_COLLECTION -> rename(CollectionCall.parse(body, NewName.class));
      case Actions.LIST_ALIASES -> batches.aliases().list();
      case Actions.SET_ALIAS -> setAlias(Json.readRequest(body, AliasJson.class, "body"));
      case Actions.DROP_ALIAS -> dropAlias(body);
      case Actions.REVERT_ALTERATION -> revert(alteration(body));
      case Actions.STAGE_COLLECTION -> stage(body);
      case Actions.OPEN_EMBEDDING_CHECKPOINT -> openCheckpoint(body);
      case Actions.DROP_EMBEDDING_CHECKPOINT -> dropCheckpoint(reference(body));
      case Actions.PUBLISH_COLLECTION ->
          publish(Json.readRequest(body, CollectionPublication.class, "body"));
      case Actions.LIST_COLLECTIONS -> new CollectionList(database.collectionNames());
      case Actions.DESCRIBE_COLLECTION -> describe(batches(body));
      case Actions.COLLECTION_DEFINITION -> define(batches(body));
      case Actions.COLLECTION_UUID -> new CollectionUuid(batches(body).uuid().orElse(null));
      case Actions.AWAIT_LATEST -> awaitLatest(reference(body));
      case Actions.LAST_COMMITTED ->
          lastCommitted(Json.readRequest(body, WriterReference.class, "body"));
      case Actions.CLAIM_WRITER -> claim(Json.readRequest(body, WriterReference.class, "body"));
      case Actions.NEXT_WRITER_EPOCH -> nextWriterEpoch(batches(body));
      case Actions.LAST_COMMIT -> lastCommit(Json.readRequest(body, WriterReference.class, "body"));
      case Actions.RESOLVE_ADDRESS ->
          resolve(Json.readRequest(body, CollectionReference.class, "body"));
      case Actions.COMMIT_PARTS -> commit(Json.readRequest(body, CommitRequest.class, "body"));
      case Actions.BEGIN_UPLOAD -> beginUpload(Json.readRequest(body, UploadRequest.class, "body"));
      case Actions.STAGE_UPLOAD -> stageUpload(Json.readRequest(body, UploadRequest.class, "body"));
      case Actions.LIST_PARTS -> parts(Json.readRequest(body, OwnerReference.class, "body"));
      case Actions.DISCARD_PARTS -> discard(Json.readRequest(body, PartsReference.class, "body"));
      case Actions.FLUSH -> flush(reference(body));
      case Actions.COMPACT -> new CompactionResponse(batches(body).compact());
      case Actions.PURGE -> purge(reference(body).collection());
      case Actions.LEASE_VERSION -> lease(body);
      case Actions.BACKFILL -> backfill(CollectionCall.parse(body, BackfillRequest.class));
      case Actions.LIST_SHARDS -> batches(body).describeShards();
      case Actions.CREATE_SNAPSHOT ->
          createSnapshot(Json.readRequest(body, SnapshotCreation.class, "body"));
      case Actions.LIST_SNAPSHOTS -> snapshots(reference(body));
      case Actions.VERIFY_SNAPSHOT -> onSnapshot(body, VectorCollection::verifySnapshot);
      case Actions.DELETE_SNAPSHOT -> onSnapshot(body, VectorCollection::deleteSnapshot);
      case Actions.RESTORE_COLLECTION ->
          restore(Json.readRequest(body, RestoreRequest.class, "body"));
      case Actions.COUNT_CHANGES -> count(Json.readRequest(body, ChangeCountRequest.class, "body"));
      default ->
          throw new VicinalException(
              ErrorCode.INVALID_ARGUMENT,
              "action '"
                  + type
                  + "'; expected one of "
                  + TYPES.stream().map(ActionType::getType).toList());
    };
  }

  private JsonNode setAlias(AliasJson alias) {
    ObjectNode result = (ObjectNode) Json.writeTree(alias);
    batches.aliases().set(alias).ifPresent(warning -> result.put(WarningHeader.KEY, warning));
    return result;
  }

  private AliasJson.Listing dropAlias(byte[] body) {
    batches.aliases().drop(Json.readRequest(body, AliasJson.Name.class, "body").alias());
    return batches.aliases().list();
  }

  private CollectionDescription attach(AttachRequest wanted) {
    return CollectionDescription.of(wanted.attachIn(database));
  }

  private CollectionReference flush(CollectionReference reference) {
    database.collection(reference.collection()).flush();
    return reference;
  }

  private CollectionReference drop(CollectionReference reference) {
    database.dropCollection(reference.collection());
    return reference;
  }

  private CollectionReference dropPermanently(CollectionReference reference) {
    database.dropCollectionPermanently(reference.collection());
    return reference;
  }

  private CollectionDescription undrop(byte[] body) {
    CollectionCall<DroppedCollectionJson.Undrop> call =
        CollectionCall.parse(body, DroppedCollectionJson.Undrop.class);
    return describe(call.document().applyTo(database, call.collection()));
  }

  private DroppedCollectionJson.Reference deleteDropped(byte[] body) {
    DroppedCollectionJson.Reference wanted =
        Json.readRequest(body, DroppedCollectionJson.Reference.class, "body");
    database.deleteDroppedCollection(wanted.collection(), wanted.id());
    return wanted;
  }

  private SnapshotReference onSnapshot(byte[] body, BiConsumer<VectorCollection, String> action) {
    SnapshotReference wanted = Json.readRequest(body, SnapshotReference.class, "body");
    action.accept(database.collection(wanted.collection()), wanted.snapshot());
    return wanted;
  }

  private CollectionDescription add(AttributeAddition wanted) {
    List<Attribute> attributes = new NewAttributes(wanted.attributes()).toAttributes();
    return describe(database.addAttributes(wanted.collection(), attributes));
  }

  private CollectionDescription update(CollectionCall<SchemaUpdate> call) {
    return describe(call.document().applyTo(database, call.collection()));
  }

  private ModelChangeReport changeModel(CollectionCall<ModelChangeRequest> call) {
    return batches.collection(call.collection()).changeModel(call.document());
  }

  private CollectionDescription rename(CollectionCall<NewName> call) {
    return describe(database.renameCollection(call.collection(), call.document().name()));
  }

  /** Of a collection that this call has made or altered. */
  private CollectionDescription describe(VectorCollection made) {
    CollectionDescription description = CollectionDescription.of(made);
    return tellsSchemaIds
        ? identify(description, batches.collection(made.name()).atSchema(made.schemaId()))
        : description.withoutNewSettings();
  }

  private CollectionDescription describe(BatchCollection found) {
    CollectionDescription description = CollectionDescription.of(found.collection());
    return tellsSchemaIds
        ? identify(description, found)
        : description.withoutNewSettings().withoutAttachment();
  }

  private static CollectionDescription identify(
      CollectionDescription description, BatchCollection found) {
    return found
        .schemaKey()
        .map(key -> description.with(key).withColumnIds(found.columnIds()))
        .orElse(description);
  }

  private CollectionDefinition define(BatchCollection found) {
    CollectionDefinition definition =
        shown(CollectionDefinition.of(found.collection())).withFilledFields(filledFields(found));
    return found
        .schemaKey()
        .filter(key -> tellsSchemaIds)
        .map(key -> definition.with(key).withColumnIds(found.columnIds()))
        .orElse(definition);
  }

  private List<String> filledFields(BatchCollection found) {
    if (!version.isAtLeast(ProtocolVersion.EXTENSIBLE)) {
      return List.of();
    }
    return SourceProperties.lenient(found.collection().schema()).stream()
        .filter(models::has)
        .map(EmbeddingSource::field)
        .toList();
  }

  private CollectionDefinition shown(CollectionDefinition definition) {
    return tellsSchemaIds ? definition : definition.withoutNewSettings();
  }

  private SnapshotList snapshots(CollectionReference asked) {
    return SnapshotList.of(database.collection(asked.collection()).snapshots(), version);
  }

  private CollectionDescription revert(AlterationRequest made) {
    return describe(made.revertIn(database));
  }

  /** A caller that is shown no index or precision does not change them by leaving them out. */
  private AlterationRequest alteration(byte[] body) {
    AlterationRequest sent = AlterationRequest.read(Json.readRequest(body, JsonNode.class, "body"));
    if (tellsSchemaIds) {
      return sent;
    }
    CollectionSchema present = database.collection(sent.to().name()).schema();
    CollectionJson from = sent.from();
    return new AlterationRequest(
        from == null ? null : from.withNewSettingsOf(present),
        sent.to().withNewSettingsOf(present));
  }

  private CollectionDescription stage(byte[] body) {
    CollectionStaging wanted = Json.readRequest(body, CollectionStaging.class, "body");
    CollectionSpec spec = wanted.collection().toSpec(requireSharedStore);
    return describe(database.stageCollection(spec, wanted.keep()));
  }

  private CollectionReference openCheckpoint(byte[] body) {
    EmbeddingCheckpointRequest wanted =
        Json.readRequest(body, EmbeddingCheckpointRequest.class, "body");
    return new CollectionReference(
        batches
            .embeddingCheckpoint(wanted.collection())
            .open(wanted.shards(), Duration.ofSeconds(wanted.keepSeconds())));
  }

  private CollectionReference dropCheckpoint(CollectionReference reference) {
    batches.embeddingCheckpoint(reference.collection()).drop();
    return reference;
  }

  private CollectionDescription publish(CollectionPublication wanted) {
    return describe(
        database.publishCollection(wanted.staged(), wanted.collection(), wanted.existing()));
  }

  private CollectionDescription restore(RestoreRequest wanted) {
    return describe(
        database.restoreCollection(wanted.snapshot(), wanted.collection(), wanted.options()));
  }

  private TransactionReference lastCommitted(WriterReference asked) {
    long number = database.collection(asked.collection()).lastCommitted(asked.writer());
    return new TransactionReference(asked.writer(), number);
  }

  private LastCommitResponse lastCommit(WriterReference asked) {
    BatchCollection found = batches.collection(asked.collection());
    LastCommitResponse last = LastCommitResponse.of(found.collection(), asked.writer());
    return version.isAtLeast(ProtocolVersion.EXTENSIBLE) && found.raisesPropertyLimit()
        ? last.raisingPropertyLimit()
        : last;
  }

  private CollectionReference resolve(CollectionReference asked) {
    return new CollectionReference(database.collection(asked.collection()).name());
  }

  private WriterClaim claim(WriterReference wanted) {
    return batches.collection(wanted.collection()).staging().claim(wanted.writer());
  }

  private static WriterEpoch nextWriterEpoch(BatchCollection target) {
    target.requireWritable();
    Optional<UUID> uuid = target.uuid();
    OptionalLong epoch =
        uuid.isPresent() ? target.staging().nextWriterEpoch() : OptionalLong.empty();
    return new WriterEpoch(uuid.orElse(null), epoch.isPresent() ? epoch.getAsLong() : null);
  }

  private PutAcknowledgement commit(CommitRequest commit) {
    return PutAcknowledgement.of(0, batches.collection(commit.collection()).commitParts(commit));
  }

  private UploadTicket beginUpload(UploadRequest asked) {
    return batches.collection(asked.collection()).beginUpload(asked);
  }

  private PartsReference stageUpload(UploadRequest asked) {
    StagedPart segment = batches.collection(asked.collection()).stageUpload(asked);
    return new PartsReference(asked.collection(), List.of(segment.id()));
  }

  private PartsReference parts(OwnerReference asked) {
    List<StagedPart> parts =
        batches.collection(asked.collection()).staging().partsOf(new PartOwner(asked.owner()));
    return new PartsReference(asked.collection(), parts.stream().map(StagedPart::id).toList());
  }

  private PartsReference discard(PartsReference wanted) {
    batches.collection(wanted.collection()).staging().discard(wanted.toParts());
    return wanted;
  }

  private SnapshotResponse createSnapshot(SnapshotCreation wanted) {
    return SnapshotResponse.of(
        database
            .collection(wanted.collection())
            .createSnapshot(wanted.snapshot().name(), wanted.snapshot().duration()),
        version);
  }

  private Record backfill(CollectionCall<BackfillRequest> call) {
    return batches.collection(call.collection()).backfill(call.document());
  }

  private byte[] fillVectors(CollectionCall<FillRequest> call) {
    return Json.write(batches.collection(call.collection()).fillVectors(call.document()));
  }

  private PurgeDocument purge(String name) {
    return PurgeDocument.target(database, name, () -> batches.collection(name)).purge();
  }

  private CollectionReference awaitLatest(CollectionReference reference) {
    database.collection(reference.collection()).awaitLatest();
    return reference;
  }

  private VersionLease lease(byte[] body) {
    VersionLease.Request asked = Json.readRequest(body, VersionLease.Request.class, "body");
    if (asked.keepHours() < 1 || asked.keepHours() > VersionLease.MOST_HOURS) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "keepHours is %d; expected 1 to %d"
              .formatted(asked.keepHours(), VersionLease.MOST_HOURS));
    }
    return batches.collection(asked.collection()).leaseVersion(Duration.ofHours(asked.keepHours()));
  }

  private BatchCollection batches(byte[] body) {
    return batches.collection(reference(body).collection());
  }

  private ChangeCounts count(ChangeCountRequest asked) {
    return ChangeCounting.count(batches.collection(asked.collection()), asked.toRange(), allocator);
  }

  private static CollectionReference reference(byte[] body) {
    return Json.readRequest(body, CollectionReference.class, "body");
  }
}
