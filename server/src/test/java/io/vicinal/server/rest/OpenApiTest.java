package io.vicinal.server.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.ClusterAdmin;
import io.vicinal.cluster.admission.Admission;
import io.vicinal.cluster.metadata.ApiKeys;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.protocol.CountRequest;
import io.vicinal.protocol.EmbedRequest;
import io.vicinal.protocol.FacetCountsRequest;
import io.vicinal.protocol.RestSearchRequest;
import io.vicinal.protocol.ScanOptions;
import io.vicinal.protocol.SortKey;
import io.vicinal.protocol.access.CreatedKey;
import io.vicinal.protocol.access.KeyList;
import io.vicinal.protocol.access.KeyReference;
import io.vicinal.protocol.access.KeyResponse;
import io.vicinal.protocol.access.KeyRotation;
import io.vicinal.protocol.access.KeyUpdate;
import io.vicinal.protocol.access.NewKey;
import io.vicinal.protocol.backfill.BackfillEstimate;
import io.vicinal.protocol.backfill.BackfillRequest;
import io.vicinal.protocol.backfill.BackfillResult;
import io.vicinal.protocol.backup.BackupDetails;
import io.vicinal.protocol.backup.BackupList;
import io.vicinal.protocol.backup.BackupReference;
import io.vicinal.protocol.backup.BackupResponse;
import io.vicinal.protocol.backup.ClusterBackupResponse;
import io.vicinal.protocol.backup.RestoreTarget;
import io.vicinal.protocol.backup.StoreReference;
import io.vicinal.protocol.backup.UnreadableBackup;
import io.vicinal.protocol.cluster.ClusterResponse;
import io.vicinal.protocol.cluster.JobResponse;
import io.vicinal.protocol.cluster.MoveRequest;
import io.vicinal.protocol.cluster.MovesResponse;
import io.vicinal.protocol.cluster.NewNode;
import io.vicinal.protocol.cluster.NodeReference;
import io.vicinal.protocol.cluster.NodeResponse;
import io.vicinal.protocol.cluster.ReplicasRequest;
import io.vicinal.protocol.cluster.ScrubResponse;
import io.vicinal.protocol.cluster.SplitRequest;
import io.vicinal.protocol.cluster.VersionsResponse;
import io.vicinal.protocol.collection.AliasJson;
import io.vicinal.protocol.collection.AlterationRequest;
import io.vicinal.protocol.collection.AttachRequest;
import io.vicinal.protocol.collection.AttachmentJson;
import io.vicinal.protocol.collection.CollectionDefinition;
import io.vicinal.protocol.collection.CollectionDescription;
import io.vicinal.protocol.collection.CollectionJson;
import io.vicinal.protocol.collection.CompactionResponse;
import io.vicinal.protocol.collection.DroppedCollectionJson;
import io.vicinal.protocol.collection.FederationMemberJson;
import io.vicinal.protocol.collection.FederationRequest;
import io.vicinal.protocol.collection.ModelChangeReport;
import io.vicinal.protocol.collection.ModelChangeRequest;
import io.vicinal.protocol.collection.PurgeDocument;
import io.vicinal.protocol.collection.SplitterJson;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.records.ChangeJson;
import io.vicinal.protocol.records.DeleteRequest;
import io.vicinal.protocol.records.GetRequest;
import io.vicinal.protocol.records.PatchRequest;
import io.vicinal.protocol.records.ReplaceRequest;
import io.vicinal.protocol.records.SampleRequest;
import io.vicinal.protocol.records.SparseVectorJson;
import io.vicinal.protocol.records.UpsertRequest;
import io.vicinal.protocol.records.VectorsRequest;
import io.vicinal.protocol.records.WriteRequest;
import io.vicinal.protocol.search.ExamplesJson;
import io.vicinal.protocol.search.HybridAnswer;
import io.vicinal.protocol.search.HybridSearchRequest;
import io.vicinal.protocol.search.MmrJson;
import io.vicinal.protocol.search.ReadReportJson;
import io.vicinal.protocol.search.SearchAnswer;
import io.vicinal.protocol.snapshot.NewSnapshot;
import io.vicinal.protocol.snapshot.RestoreRequest;
import io.vicinal.protocol.snapshot.SnapshotList;
import io.vicinal.protocol.snapshot.SnapshotResponse;
import io.vicinal.protocol.transaction.LastCommitResponse;
import io.vicinal.protocol.transaction.TransactionReference;
import io.vicinal.protocol.transaction.WritersResponse;
import io.vicinal.protocol.transport.Problem;
import io.vicinal.server.access.Caller;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.config.NodeVersion;
import io.vicinal.server.health.Readiness;
import io.vicinal.server.metrics.NodeMetrics;
import io.vicinal.server.text.DocumentModels;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** That the description for programs says what the routes and documents are. */
class OpenApiTest {
  private static final Map<String, Class<? extends Record>> DOCUMENTS =
      Map.ofEntries(
          Map.entry("Collection", CollectionJson.class),
          Map.entry("Alteration", AlterationRequest.class),
          Map.entry("VectorField", CollectionJson.VectorFieldJson.class),
          Map.entry("Splitter", SplitterJson.class),
          Map.entry("Hnsw", CollectionJson.HnswJson.class),
          Map.entry("CollectionDescription", CollectionDescription.class),
          Map.entry("Federation", FederationRequest.class),
          Map.entry("FederationMember", FederationMemberJson.class),
          Map.entry("Attach", AttachRequest.class),
          Map.entry("Attachment", AttachmentJson.class),
          Map.entry("CollectionDefinition", CollectionDefinition.class),
          Map.entry("Upsert", UpsertRequest.class),
          Map.entry("Ids", GetRequest.class),
          Map.entry("Delete", DeleteRequest.class),
          Map.entry("Write", WriteRequest.class),
          Map.entry("Transaction", TransactionReference.class),
          Map.entry("LastCommit", LastCommitResponse.class),
          Map.entry("Change", ChangeJson.class),
          Map.entry("Replace", ReplaceRequest.class),
          Map.entry("Versions", VersionsResponse.class),
          Map.entry("Node", NodeResponse.class),
          Map.entry("Cluster", ClusterResponse.class),
          Map.entry("Move", MoveRequest.class),
          Map.entry("Moves", MovesResponse.class),
          Map.entry("Split", SplitRequest.class),
          Map.entry("Replicas", ReplicasRequest.class),
          Map.entry("NewNode", NewNode.class),
          Map.entry("NodeReference", NodeReference.class),
          Map.entry("ClusterMember", ClusterResponse.MemberJson.class),
          Map.entry("ClusterLog", ClusterResponse.LogJson.class),
          Map.entry("ClusterShard", ClusterResponse.ShardJson.class),
          Map.entry("NewSnapshot", NewSnapshot.class),
          Map.entry("Snapshot", SnapshotResponse.class),
          Map.entry("SnapshotList", SnapshotList.class),
          Map.entry("Restore", RestoreRequest.class),
          Map.entry("Backup", BackupResponse.class),
          Map.entry("ClusterBackup", ClusterBackupResponse.class),
          Map.entry("ClusterBackupReference", ClusterBackupResponse.Reference.class),
          Map.entry("ClusterBackupListing", ClusterBackupResponse.Listing.class),
          Map.entry("ClusterBackupRestore", ClusterBackupResponse.Restore.class),
          Map.entry("ClusterBackupRestored", ClusterBackupResponse.Restored.class),
          Map.entry("Compaction", CompactionResponse.class),
          Map.entry("BackfillRequest", BackfillRequest.class),
          Map.entry("BackfillEstimate", BackfillEstimate.class),
          Map.entry("BackfillResult", BackfillResult.class),
          Map.entry("Purge", PurgeDocument.class),
          Map.entry("StoredBackup", PurgeDocument.StoredBackup.class),
          Map.entry("ModelChangeRequest", ModelChangeRequest.class),
          Map.entry("ModelChangeReport", ModelChangeReport.class),
          Map.entry("Dropped", DroppedCollectionJson.class),
          Map.entry("DroppedListing", DroppedCollectionJson.Listing.class),
          Map.entry("DroppedReference", DroppedCollectionJson.Reference.class),
          Map.entry("Undrop", DroppedCollectionJson.Undrop.class),
          Map.entry("Scrub", ScrubResponse.class),
          Map.entry("ScrubPass", ScrubResponse.Pass.class),
          Map.entry("Job", JobResponse.class),
          Map.entry("JobProgress", JobResponse.Progress.class),
          Map.entry("JobFailure", JobResponse.Failure.class),
          Map.entry("JobListing", JobResponse.Listing.class),
          Map.entry("StoreReference", StoreReference.class),
          Map.entry("BackupList", BackupList.class),
          Map.entry("BackupDetails", BackupDetails.class),
          Map.entry("UnreadableBackup", UnreadableBackup.class),
          Map.entry("BackupReference", BackupReference.class),
          Map.entry("RestoreTarget", RestoreTarget.class),
          Map.entry("Sample", SampleRequest.class),
          Map.entry("SampleAnswer", SampleRequest.Answer.class),
          Map.entry("Vectors", VectorsRequest.class),
          Map.entry("Writers", WritersResponse.class),
          Map.entry("DeletedWriters", WritersResponse.Deleted.class),
          Map.entry("Key", KeyResponse.class),
          Map.entry("Alias", AliasJson.class),
          Map.entry("AliasListing", AliasJson.Listing.class),
          Map.entry("KeyList", KeyList.class),
          Map.entry("KeyReference", KeyReference.class),
          Map.entry("NewKey", NewKey.class),
          Map.entry("KeyRotation", KeyRotation.class),
          Map.entry("KeyUpdate", KeyUpdate.class),
          Map.entry("CreatedKey", CreatedKey.class),
          Map.entry("SortKey", SortKey.class),
          Map.entry("Patch", PatchRequest.class),
          Map.entry("Count", CountRequest.class),
          Map.entry("CountAnswer", CountRequest.Answer.class),
          Map.entry("Facets", FacetCountsRequest.class),
          Map.entry("FacetsAnswer", FacetCountsRequest.Answer.class),
          Map.entry("Facet", FacetCountsRequest.FacetPart.class),
          Map.entry("Scan", ScanOptions.class),
          Map.entry("Search", RestSearchRequest.class),
          Map.entry("Embed", EmbedRequest.class),
          Map.entry("EmbedAnswer", EmbedRequest.Answer.class),
          Map.entry("Mmr", MmrJson.class),
          Map.entry("Examples", ExamplesJson.class),
          Map.entry("SearchAnswer", SearchAnswer.class),
          Map.entry("QueryAnswer", SearchAnswer.QueryAnswer.class),
          Map.entry("ReadReport", ReadReportJson.class),
          Map.entry("ShardReport", ReadReportJson.ShardPart.class),
          Map.entry("FusedSearch", HybridSearchRequest.class),
          Map.entry("FusedBranch", HybridSearchRequest.BranchJson.class),
          Map.entry("FusedAnswer", HybridAnswer.class),
          Map.entry("FusedGroup", HybridAnswer.GroupAnswer.class),
          Map.entry("SparseField", CollectionJson.SparseFieldJson.class),
          Map.entry("SparseVector", SparseVectorJson.class),
          Map.entry("Problem", Problem.class));

  private final JsonNode description = Json.readTree(OpenApi.document(), "description");

  @Test
  void listsExactlyTheRoutes() {
    List<String> described = new ArrayList<>();
    description
        .at("/paths")
        .properties()
        .forEach(path ->
            path.getValue()
                .fieldNames()
                .forEachRemaining(method ->
                    described.add(method.toUpperCase(Locale.ROOT) + " " + path.getKey())));

    List<String> served =
        RestService.routes(
                new NodeConfiguration.Rest("127.0.0.1", 0, 1, 1),
                new Served(
                    request -> Caller.anybody(),
                    caller -> noDatabase(),
                    OpenApiTest::noBackups,
                    OpenApiTest::noKeys,
                    level -> new ClusterResponse(null, List.of(), List.of()),
                    OpenApiTest::noCluster,
                    () -> 1,
                    new Admission(MemoryBudget.shared()),
                    DocumentModels.NONE,
                    name -> Optional.empty(),
                    () -> {
                      throw new AssertionError("no backfill is expected");
                    },
                    () -> {
                      throw new AssertionError("no backfill is expected");
                    }),
                new Readiness(),
                NodeMetrics.create("0", Optional::empty, List::of))
            .stream()
            .filter(route -> !route.path().startsWith("/console"))
            .map(route -> route.method().name() + " " + route.path())
            .toList();

    assertThat(described).containsExactlyInAnyOrderElementsOf(served);
  }

  @Test
  void describesTheKeysOfEachDocument() {
    DOCUMENTS.forEach((schema, type) ->
        assertThat(keys("/components/schemas/" + schema + "/properties"))
            .as(schema)
            .containsExactlyInAnyOrderElementsOf(
                Arrays.stream(type.getRecordComponents()).map(RecordComponent::getName).toList()));
  }

  @Test
  void refersToSchemasThatExist() {
    Set<String> schemas = Set.copyOf(keys("/components/schemas"));

    assertThat(description.findValuesAsText("$ref"))
        .isNotEmpty()
        .allSatisfy(reference ->
            assertThat(schemas).contains(reference.replace("#/components/schemas/", "")));
  }

  @Test
  void namesTheReleaseThatRuns() {
    assertThat(description.at("/info/version").textValue()).isEqualTo(NodeVersion.current());
  }

  private List<String> keys(String pointer) {
    List<String> keys = new ArrayList<>();
    description.at(pointer).fieldNames().forEachRemaining(keys::add);
    return keys;
  }

  private static ClusterAdmin noCluster() {
    throw new IllegalStateException("no cluster");
  }

  private static ApiKeys noKeys() {
    throw new VicinalException(ErrorCode.INVALID_ARGUMENT, "there are none");
  }

  private static BackupService noBackups() {
    throw new VicinalException(ErrorCode.INVALID_ARGUMENT, "there are none");
  }

  private static VectorDatabase noDatabase() {
    throw new VicinalException(ErrorCode.UNAVAILABLE, "there is none");
  }
}
