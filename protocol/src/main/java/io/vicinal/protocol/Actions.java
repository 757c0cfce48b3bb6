package io.vicinal.protocol;

import io.vicinal.api.WriterClaim;
import io.vicinal.protocol.backfill.BackfillEstimate;
import io.vicinal.protocol.backfill.BackfillRequest;
import io.vicinal.protocol.backfill.BackfillResult;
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
import io.vicinal.protocol.collection.FederationRequest;
import io.vicinal.protocol.collection.ModelChangeReport;
import io.vicinal.protocol.collection.ModelChangeRequest;
import io.vicinal.protocol.collection.NewName;
import io.vicinal.protocol.collection.PurgeDocument;
import io.vicinal.protocol.collection.SchemaUpdate;
import io.vicinal.protocol.collection.VersionLease;
import io.vicinal.protocol.records.DeleteRequest;
import io.vicinal.protocol.records.PatchRequest;
import io.vicinal.protocol.records.PutAcknowledgement;
import io.vicinal.protocol.records.SourceTexts;
import io.vicinal.protocol.search.SearchMessage;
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
import io.vicinal.protocol.transaction.WriterReference;

/**
 * Names of the Flight actions; each body and each answer is one JSON document, unless said
 * otherwise.
 */
public final class Actions {
  /** {@link CollectionJson} to {@link CollectionDescription}. */
  public static final String CREATE_COLLECTION = "create-collection";

  /** {@link FederationRequest} to {@link CollectionDefinition}. */
  public static final String CREATE_FEDERATION = "create-federation";

  /** {@link AttachRequest} to {@link CollectionDescription}. */
  public static final String ATTACH_COLLECTION = "attach-collection";

  /** {@link CollectionReference} to {@link CollectionReference}. */
  public static final String DROP_COLLECTION = "drop-collection";

  /** As {@link #DROP_COLLECTION}, whatever the node's retention. */
  public static final String DROP_PERMANENTLY = "drop-permanently";

  /** No body, to an {@link AliasJson.Listing}. */
  public static final String LIST_ALIASES = "list-aliases";

  /** An {@link AliasJson} to itself, perhaps with a warning. */
  public static final String SET_ALIAS = "set-alias";

  /** An {@link AliasJson.Name} to the {@link AliasJson.Listing} that remains. */
  public static final String DROP_ALIAS = "drop-alias";

  /** No body, to a {@link DroppedCollectionJson.Listing}. */
  public static final String LIST_DROPPED = "list-dropped";

  /** A {@link CollectionCall} of a {@link DroppedCollectionJson.Undrop} to a description. */
  public static final String UNDROP_COLLECTION = "undrop-collection";

  /** A {@link DroppedCollectionJson.Reference} to the same. */
  public static final String DELETE_DROPPED = "delete-dropped";

  /** {@link AttributeAddition} to {@link CollectionDescription}. */
  public static final String ADD_ATTRIBUTES = "add-attributes";

  /** Gives a collection a new schema: an {@link AlterationRequest}, answered by a description. */
  public static final String ALTER_COLLECTION = "alter-collection";

  /** A {@link CollectionCall} of a {@link SchemaUpdate} to a {@link CollectionDescription}. */
  public static final String UPDATE_SCHEMA = "update-schema";

  /** A {@link CollectionCall} of a {@link NewName} to a {@link CollectionDescription}. */
  public static final String RENAME_COLLECTION = "rename-collection";

  /** Takes an alteration back: its {@link AlterationRequest}, answered by a description. */
  public static final String REVERT_ALTERATION = "revert-alteration";

  /**
   * Takes a {@link CollectionStaging}; answers a {@link CollectionDescription} with the staged
   * name.
   */
  public static final String STAGE_COLLECTION = "stage-collection";

  /** Takes an {@code EmbeddingCheckpointRequest}; answers a reference to the hidden collection. */
  public static final String OPEN_EMBEDDING_CHECKPOINT = "open-embedding-checkpoint";

  /** Takes a reference to the collection whose embedding checkpoint is to go, and answers it. */
  public static final String DROP_EMBEDDING_CHECKPOINT = "drop-embedding-checkpoint";

  /** Takes a {@link CollectionPublication}; answers a {@link CollectionDescription}. */
  public static final String PUBLISH_COLLECTION = "publish-collection";

  /** No body; {@link CollectionList}. */
  public static final String LIST_COLLECTIONS = "list-collections";

  /** {@link CollectionReference} to {@link CollectionDescription}. */
  public static final String DESCRIBE_COLLECTION = "describe-collection";

  /** {@link CollectionReference} to {@link CollectionDefinition}. */
  public static final String COLLECTION_DEFINITION = "collection-definition";

  /** {@link CollectionReference} to {@link CollectionUuid}. */
  public static final String COLLECTION_UUID = "collection-uuid";

  /** {@link CollectionReference} to {@link CollectionReference}. */
  public static final String AWAIT_LATEST = "await-latest";

  /** {@link WriterReference} to {@link TransactionReference}. */
  public static final String LAST_COMMITTED = "last-committed";

  /** {@link WriterReference} to {@link LastCommitResponse}. */
  public static final String LAST_COMMIT = "last-commit";

  /** {@link CollectionReference} with a moment or a number to one that names what it means now. */
  public static final String RESOLVE_ADDRESS = "resolve-address";

  /** {@link WriterReference} to {@link WriterClaim}. */
  public static final String CLAIM_WRITER = "claim-writer";

  /** Numbers a new stream of a named writer. The body names the collection. */
  public static final String NEXT_WRITER_EPOCH = "next-writer-epoch";

  /** {@link CommitRequest} to {@link PutAcknowledgement}. */
  public static final String COMMIT_PARTS = "commit-parts";

  /** {@link UploadRequest} to {@link UploadTicket}. */
  public static final String BEGIN_UPLOAD = "begin-upload";

  /** {@link UploadRequest} to a {@link PartsReference} with the part of the segment. */
  public static final String STAGE_UPLOAD = "stage-upload";

  /** {@link OwnerReference} to {@link PartsReference}. */
  public static final String LIST_PARTS = "list-parts";

  /** {@link PartsReference} to the same. */
  public static final String DISCARD_PARTS = "discard-parts";

  /** {@link CollectionReference} to {@link CollectionReference}. */
  public static final String FLUSH = "flush";

  /** {@link CollectionReference} to {@link CompactionResponse}. */
  public static final String COMPACT = "compact";

  /** {@link CollectionReference} to {@link PurgeDocument}. */
  public static final String PURGE = "purge";

  /** {@link VersionLease.Request} to {@link VersionLease}. */
  public static final String LEASE_VERSION = "lease-version";

  /** {@link BackfillRequest} to {@link BackfillResult} or {@link BackfillEstimate}. */
  public static final String BACKFILL = "backfill";

  /** {@link FillRequest} to the counts of a write. */
  public static final String FILL_VECTORS = "fill-vectors";

  /** A {@link CollectionCall} of {@link SourceTexts} to {@link SourceTexts.Answer}. */
  public static final String EMBED_SOURCE = "embed-source";

  /** A {@link ModelChangeRequest} with the key {@code collection}, to {@link ModelChangeReport}. */
  public static final String CHANGE_MODEL = "change-model";

  /** {@link CollectionReference} to {@link ShardList}. */
  public static final String LIST_SHARDS = "list-shards";

  /** {@link SnapshotCreation} to {@link SnapshotResponse}. */
  public static final String CREATE_SNAPSHOT = "create-snapshot";

  /** {@link CollectionReference} to {@link SnapshotList}. */
  public static final String LIST_SNAPSHOTS = "list-snapshots";

  /** {@link SnapshotReference} to the same. */
  public static final String VERIFY_SNAPSHOT = "verify-snapshot";

  /** {@link SnapshotReference} to the same. */
  public static final String DELETE_SNAPSHOT = "delete-snapshot";

  /** {@link RestoreRequest} to {@link CollectionDescription}. */
  public static final String RESTORE_COLLECTION = "restore-collection";

  /** {@link ChangeCountRequest} to {@link io.vicinal.api.ChangeCounts}. */
  public static final String COUNT_CHANGES = "count-changes";

  /** One search that does not group: a {@link SearchMessage} in each direction. */
  public static final String SEARCH = "search";

  /** One search whose result is an Arrow stream: a {@link SearchMessage} in each direction. */
  public static final String SEARCH_TABLE = "search-table";

  /** A {@link CollectionCall} of a {@link CountRequest} to its answer. */
  public static final String COUNT = "count";

  /** A {@link CollectionCall} of a {@link FacetCountsRequest} to its answer. */
  public static final String FACETS = "facets";

  /** A {@link CollectionCall} of a {@link DeleteRequest} to a write result. */
  public static final String DELETE_WHERE = "delete-where";

  /** A {@link CollectionCall} of a {@link PatchRequest} to a write result. */
  public static final String PATCH_WHERE = "patch-where";

  /** A {@link CollectionCall} of an {@link EmbedRequest} to its answer. */
  public static final String EMBED = "embed";

  private Actions() {}
}
