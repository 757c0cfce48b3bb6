package io.vicinal.cluster.transaction;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.PartOwner;
import io.vicinal.api.StagedPart;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.cluster.placement.Placement;
import io.vicinal.core.bulk.SegmentUpload;
import io.vicinal.core.bulk.StoredSegment;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.shared.JobFolder;
import io.vicinal.core.transaction.StagedBatchHeader;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Stages segments that their writer uploads to the store of a shared collection, in one layout and
 * one schema. Only their keys and a reference pass through the log. Thread safe.
 *
 * <p>An upload is a staged part without records. While a shard holds that part, no sweep deletes
 * the folder that is named after it. The segment becomes a second part, whose reference keeps the
 * folder from then on.
 *
 * @param layout the UUID of the shards
 * @param schemaId the version of the specification's schema
 */
public record StoreUploads(
    CollectionSpec spec,
    UUID layout,
    SchemaHistory schemas,
    int schemaId,
    TwoPhaseCommit commits,
    StorageDirectory scratch,
    DatabaseMemory memory) {

  /**
   * Names an upload.
   *
   * @param shards the number of shards that the writer knows
   * @param keepFor for how long the upload, or its segment, stays staged
   */
  public record Request(PartOwner owner, int shard, int shards, Duration keepFor) {}

  /**
   * Begins an upload. The folder's job is the id of the upload's part.
   *
   * @throws VicinalException {@link ErrorCode#CONDITION_FAILED} if the segment must go to the nodes
   */
  public JobFolder begin(Request request) {
    require(request);
    StoredSegment.obstacle(spec.schema())
        .ifPresent(why -> {
          throw refusal(why);
        });
    UUID id = request.owner().newId();
    return folder(request, commits.reserveFolder(id, request.shard(), request.keepFor()));
  }

  private void require(Request request) {
    ShardedStaging.check(request.keepFor());
    if (request.shards() != spec.shards()) {
      throw refusal("it has %d shards, and not %d".formatted(spec.shards(), request.shards()));
    }
    if (request.shard() < 0 || request.shard() >= spec.shards()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "shard is %d; expected 0 to %d".formatted(request.shard(), spec.shards() - 1));
    }
  }

  /** The error of a writer that must send its segment to the nodes. */
  public VicinalException refusal(String reason) {
    return new VicinalException(
        ErrorCode.CONDITION_FAILED,
        "Collection '%s' takes this segment only through its nodes, because %s"
            .formatted(spec.name(), reason));
  }

  private JobFolder folder(Request request, StagedPart upload) {
    return new JobFolder(Placement.group(layout, request.shard()), upload.id());
  }

  /**
   * Verifies and stages the segment of an upload, which the caller may then discard.
   *
   * @param store shows the objects of a folder
   */
  public StagedPart stage(
      Request request, StagedPart upload, Function<JobFolder, StorageDirectory> store) {
    require(request);
    requireHeld(request, upload);
    JobFolder folder = folder(request, upload);
    StoredSegment stored =
        new StoredSegment(store.apply(folder), folder, request.shard(), schemaId);
    StagedPart segment;
    try (SegmentUpload files = SegmentUpload.begin(scratch)) {
      segment =
          commits.stageSegment(
              request.owner().newId(),
              ShardedStaging.withMemory(
                  memory, spec, allocator -> files.verify(stored, spec, schemas, allocator)),
              Stream.empty(),
              StagedBatchHeader.Role.UPLOAD,
              schemaId,
              request.keepFor());
    }
    try {
      // Otherwise a sweep may have chosen the folder before the reference was logged.
      requireHeld(request, upload);
      return segment;
    } catch (VicinalException e) {
      commits.abandon(List.of(segment.id()));
      throw e;
    }
  }

  private void requireHeld(Request request, StagedPart upload) {
    if (!commits.partsOf(request.owner(), request.shard()).contains(upload)) {
      throw new VicinalException(
          ErrorCode.CONDITION_FAILED,
          ("Cannot stage upload %s: shard %d of collection '%s' has no such upload of this owner,"
                  + " or it has expired or was discarded; begin another upload")
              .formatted(upload.id(), request.shard(), spec.name()));
    }
  }
}
