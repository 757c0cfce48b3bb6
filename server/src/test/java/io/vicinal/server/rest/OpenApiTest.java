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
import io.vicinal.protocol.CountDocument;
import io.vicinal.protocol.EmbedDocument;
import io.vicinal.protocol.FacetsDocument;
import io.vicinal.protocol.ScanOptions;
import io.vicinal.protocol.SearchDocument;
import io.vicinal.protocol.SortKey;
import io.vicinal.protocol.access.CreatedKey;
import io.vicinal.protocol.access.KeyDocument;
import io.vicinal.protocol.access.KeyList;
import io.vicinal.protocol.access.KeyReference;
import io.vicinal.protocol.access.KeyRotation;
import io.vicinal.protocol.access.KeyUpdate;
import io.vicinal.protocol.access.NewKey;
import io.vicinal.protocol.backfill.BackfillEstimate;
import io.vicinal.protocol.backfill.BackfillRequest;
import io.vicinal.protocol.backfill.BackfillResult;
import io.vicinal.protocol.backup.BackupDetails;
import io.vicinal.protocol.backup.BackupDocument;
import io.vicinal.protocol.backup.BackupList;
import io.vicinal.protocol.backup.BackupReference;
import io.vicinal.protocol.backup.ClusterBackupDocument;
import io.vicinal.protocol.backup.RestoreTarget;
import io.vicinal.protocol.backup.StoreReference;
import io.vicinal.protocol.backup.UnreadableBackup;
import io.vicinal.protocol.cluster.ClusterDocument;
import io.vicinal.protocol.cluster.JobDocument;
import io.vicinal.protocol.cluster.MoveDocument;
import io.vicinal.protocol.cluster.MovesDocument;
import io.vicinal.protocol.cluster.NewNode;
import io.vicinal.protocol.cluster.NodeDocument;
import io.vicinal.protocol.cluster.NodeReference;
import io.vicinal.protocol.cluster.ReplicasDocument;
import io.vicinal.protocol.cluster.ScrubDocument;
import io.vicinal.protocol.cluster.SplitDocument;
import io.vicinal.protocol.cluster.VersionsDocument;
import io.vicinal.protocol.collection.AliasDocument;
import io.vicinal.protocol.collection.AlterationDocument;
import io.vicinal.protocol.collection.AttachDocument;
import io.vicinal.protocol.collection.AttachmentDocument;
import io.vicinal.protocol.collection.CollectionDefinition;
import io.vicinal.protocol.collection.CollectionDescription;
import io.vicinal.protocol.collection.CollectionDocument;
import io.vicinal.protocol.collection.CompactionDocument;
import io.vicinal.protocol.collection.DroppedDocument;
import io.vicinal.protocol.collection.FederationDocument;
import io.vicinal.protocol.collection.FederationMemberDocument;
import io.vicinal.protocol.collection.ModelChangeReport;
import io.vicinal.protocol.collection.ModelChangeRequest;
import io.vicinal.protocol.collection.PurgeDocument;
import io.vicinal.protocol.collection.SplitterDocument;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.records.ChangeDocument;
import io.vicinal.protocol.records.DeleteDocument;
import io.vicinal.protocol.records.IdsDocument;
import io.vicinal.protocol.records.PatchDocument;
import io.vicinal.protocol.records.ReplaceDocument;
import io.vicinal.protocol.records.SampleDocument;
import io.vicinal.protocol.records.SparseDocument;
import io.vicinal.protocol.records.UpsertDocument;
import io.vicinal.protocol.records.VectorsDocument;
import io.vicinal.protocol.records.WriteDocument;
import io.vicinal.protocol.search.ExamplesDocument;
import io.vicinal.protocol.search.FusedAnswer;
import io.vicinal.protocol.search.FusedDocument;
import io.vicinal.protocol.search.MmrDocument;
import io.vicinal.protocol.search.ReportDocument;
import io.vicinal.protocol.search.SearchAnswer;
import io.vicinal.protocol.snapshot.NewSnapshot;
import io.vicinal.protocol.snapshot.RestoreDocument;
import io.vicinal.protocol.snapshot.SnapshotDocument;
import io.vicinal.protocol.snapshot.SnapshotList;
import io.vicinal.protocol.transaction.LastCommitDocument;
import io.vicinal.protocol.transaction.TransactionDocument;
import io.vicinal.protocol.transaction.WritersDocument;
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
          Map.entry("Collection", CollectionDocument.class),
          Map.entry("Alteration", AlterationDocument.class),
          Map.entry("VectorField", CollectionDocument.VectorDocument.class),
          Map.entry("Splitter", SplitterDocument.class),
          Map.entry("Hnsw", CollectionDocument.HnswDocument.class),
          Map.entry("CollectionDescription", CollectionDescription.class),
          Map.entry("Federation", FederationDocument.class),
          Map.entry("FederationMember", FederationMemberDocument.class),
          Map.entry("Attach", AttachDocument.class),
          Map.entry("Attachment", AttachmentDocument.class),
          Map.entry("CollectionDefinition", CollectionDefinition.class),
          Map.entry("Upsert", UpsertDocument.class),
          Map.entry("Ids", IdsDocument.class),
          Map.entry("Delete", DeleteDocument.class),
          Map.entry("Write", WriteDocument.class),
          Map.entry("Transaction", TransactionDocument.class),
          Map.entry("LastCommit", LastCommitDocument.class),
          Map.entry("Change", ChangeDocument.class),
          Map.entry("Replace", ReplaceDocument.class),
          Map.entry("Versions", VersionsDocument.class),
          Map.entry("Node", NodeDocument.class),
          Map.entry("Cluster", ClusterDocument.class),
          Map.entry("Move", MoveDocument.class),
          Map.entry("Moves", MovesDocument.class),
          Map.entry("Split", SplitDocument.class),
          Map.entry("Replicas", ReplicasDocument.class),
          Map.entry("NewNode", NewNode.class),
          Map.entry("NodeReference", NodeReference.class),
          Map.entry("ClusterMember", ClusterDocument.MemberDocument.class),
          Map.entry("ClusterLog", ClusterDocument.LogDocument.class),
          Map.entry("ClusterShard", ClusterDocument.ShardDocument.class),
          Map.entry("NewSnapshot", NewSnapshot.class),
          Map.entry("Snapshot", SnapshotDocument.class),
          Map.entry("SnapshotList", SnapshotList.class),
          Map.entry("Restore", RestoreDocument.class),
          Map.entry("Backup", BackupDocument.class),
          Map.entry("ClusterBackup", ClusterBackupDocument.class),
          Map.entry("ClusterBackupReference", ClusterBackupDocument.Reference.class),
          Map.entry("ClusterBackupListing", ClusterBackupDocument.Listing.class),
          Map.entry("ClusterBackupRestore", ClusterBackupDocument.Restore.class),
          Map.entry("ClusterBackupRestored", ClusterBackupDocument.Restored.class),
          Map.entry("Compaction", CompactionDocument.class),
          Map.entry("BackfillRequest", BackfillRequest.class),
          Map.entry("BackfillEstimate", BackfillEstimate.class),
          Map.entry("BackfillResult", BackfillResult.class),
          Map.entry("Purge", PurgeDocument.class),
          Map.entry("StoredBackup", PurgeDocument.StoredBackup.class),
          Map.entry("ModelChangeRequest", ModelChangeRequest.class),
          Map.entry("ModelChangeReport", ModelChangeReport.class),
          Map.entry("Dropped", DroppedDocument.class),
          Map.entry("DroppedListing", DroppedDocument.Listing.class),
          Map.entry("DroppedReference", DroppedDocument.Reference.class),
          Map.entry("Undrop", DroppedDocument.Undrop.class),
          Map.entry("Scrub", ScrubDocument.class),
          Map.entry("ScrubPass", ScrubDocument.Pass.class),
          Map.entry("Job", JobDocument.class),
          Map.entry("JobProgress", JobDocument.Progress.class),
          Map.entry("JobFailure", JobDocument.Failure.class),
          Map.entry("JobListing", JobDocument.Listing.class),
          Map.entry("StoreReference", StoreReference.class),
          Map.entry("BackupList", BackupList.class),
          Map.entry("BackupDetails", BackupDetails.class),
          Map.entry("UnreadableBackup", UnreadableBackup.class),
          Map.entry("BackupReference", BackupReference.class),
          Map.entry("RestoreTarget", RestoreTarget.class),
          Map.entry("Sample", SampleDocument.class),
          Map.entry("SampleAnswer", SampleDocument.Answer.class),
          Map.entry("Vectors", VectorsDocument.class),
          Map.entry("Writers", WritersDocument.class),
          Map.entry("DeletedWriters", WritersDocument.Deleted.class),
          Map.entry("Key", KeyDocument.class),
          Map.entry("Alias", AliasDocument.class),
          Map.entry("AliasListing", AliasDocument.Listing.class),
          Map.entry("KeyList", KeyList.class),
          Map.entry("KeyReference", KeyReference.class),
          Map.entry("NewKey", NewKey.class),
          Map.entry("KeyRotation", KeyRotation.class),
          Map.entry("KeyUpdate", KeyUpdate.class),
          Map.entry("CreatedKey", CreatedKey.class),
          Map.entry("SortKey", SortKey.class),
          Map.entry("Patch", PatchDocument.class),
          Map.entry("Count", CountDocument.class),
          Map.entry("CountAnswer", CountDocument.Answer.class),
          Map.entry("Facets", FacetsDocument.class),
          Map.entry("FacetsAnswer", FacetsDocument.Answer.class),
          Map.entry("Facet", FacetsDocument.FacetPart.class),
          Map.entry("Scan", ScanOptions.class),
          Map.entry("Search", SearchDocument.class),
          Map.entry("Embed", EmbedDocument.class),
          Map.entry("EmbedAnswer", EmbedDocument.Answer.class),
          Map.entry("Mmr", MmrDocument.class),
          Map.entry("Examples", ExamplesDocument.class),
          Map.entry("SearchAnswer", SearchAnswer.class),
          Map.entry("QueryAnswer", SearchAnswer.QueryAnswer.class),
          Map.entry("ReadReport", ReportDocument.class),
          Map.entry("ShardReport", ReportDocument.ShardPart.class),
          Map.entry("FusedSearch", FusedDocument.class),
          Map.entry("FusedBranch", FusedDocument.BranchDocument.class),
          Map.entry("FusedAnswer", FusedAnswer.class),
          Map.entry("FusedGroup", FusedAnswer.GroupAnswer.class),
          Map.entry("SparseField", CollectionDocument.SparseFieldDocument.class),
          Map.entry("SparseVector", SparseDocument.class),
          Map.entry("Problem", Problem.class));

  private final JsonNode description = Json.readTree(OpenApi.document(), "description");

  @Test
  void listsExactlyTheRoutes() {
    List<String> described = new ArrayList<>();
    description
        .at("/paths")
        .properties()
        .forEach(
            path ->
                path.getValue()
                    .fieldNames()
                    .forEachRemaining(
                        method ->
                            described.add(method.toUpperCase(Locale.ROOT) + " " + path.getKey())));

    List<String> served =
        RestService.routes(
                new NodeConfiguration.Rest("127.0.0.1", 0, 1, 1),
                new Served(
                    request -> Caller.anybody(),
                    caller -> noDatabase(),
                    OpenApiTest::noBackups,
                    OpenApiTest::noKeys,
                    level -> new ClusterDocument(null, List.of(), List.of()),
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
    DOCUMENTS.forEach(
        (schema, type) ->
            assertThat(keys("/components/schemas/" + schema + "/properties"))
                .as(schema)
                .containsExactlyInAnyOrderElementsOf(
                    Arrays.stream(type.getRecordComponents())
                        .map(RecordComponent::getName)
                        .toList()));
  }

  @Test
  void refersToSchemasThatExist() {
    Set<String> schemas = Set.copyOf(keys("/components/schemas"));

    assertThat(description.findValuesAsText("$ref"))
        .isNotEmpty()
        .allSatisfy(
            reference ->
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
