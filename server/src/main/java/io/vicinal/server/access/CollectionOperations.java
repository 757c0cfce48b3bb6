package io.vicinal.server.access;

import static io.vicinal.server.metrics.Meter.GROUPED_WRITES;
import static io.vicinal.server.metrics.Meter.HYBRID_SEARCHES;
import static io.vicinal.server.metrics.Meter.SCANS;
import static io.vicinal.server.metrics.Meter.SEARCHES;
import static io.vicinal.server.metrics.Meter.UNMEASURED;
import static io.vicinal.server.metrics.Meter.WRITES;
import static io.vicinal.server.metrics.Meter.timed;

import io.vicinal.api.CommitMode;
import io.vicinal.api.DenseVector;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.WriteResult;
import io.vicinal.core.access.ApiKey;
import io.vicinal.core.access.Role;
import io.vicinal.protocol.ShardList;
import io.vicinal.protocol.transaction.CommitRequest;
import io.vicinal.server.access.OperationTable.Guard;
import io.vicinal.server.flight.collection.BatchCollection;
import io.vicinal.server.metrics.Operation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Declares the role and the metric of each operation of a collection. */
final class CollectionOperations {
  static final OperationTable<VectorCollection> RECORDS =
      new OperationTable<>(VectorCollection.class)
          .add("spec", reader(), UNMEASURED)
          .add("name", reader(), UNMEASURED)
          .add("schema", reader(), UNMEASURED)
          .add("schemaId", reader(), UNMEASURED)
          .add("atSchema", reader(), UNMEASURED)
          .add("reading", reader(), UNMEASURED)
          .add("members", reader(), UNMEASURED)
          .add("attachment", reader(), UNMEASURED)
          .add("statistics", reader(), UNMEASURED)
          .add("lastCommitted", reader(), UNMEASURED)
          .add("lastCommit", reader(), UNMEASURED)
          .add("keepsCommitProperties", reader(), UNMEASURED)
          .add("awaitLatest", reader(), UNMEASURED)
          .add("embed", reader(), UNMEASURED)
          .add("get", reader(), timed(Operation.GET))
          .add("searchAll", CollectionOperations::searchAll, SEARCHES)
          .add("searchFused", CollectionOperations::searchFused, HYBRID_SEARCHES)
          .derive("search", CollectionOperations::search)
          .derive("searchEach", CollectionOperations::searchEach)
          .add("scan", reader(), SCANS)
          .add("page", reader(), SCANS)
          .add("count", reader(), timed(Operation.SCAN))
          .derive("facets")
          .add("write", role(Role.WRITE), WRITES)
          .add("commit", role(Role.WRITE), WRITES)
          .add("patchWhere", role(Role.WRITE), WRITES)
          .add("deleteWhere", CollectionOperations::deleteWhere, WRITES)
          .derive("upsert")
          .derive("merge")
          .derive("delete")
          .add("flush", role(Role.WRITE), timed(Operation.FLUSH))
          .add("snapshots", reader(), UNMEASURED)
          .add(
              "createSnapshot",
              CollectionOperations::createSnapshot,
              timed(Operation.CREATE_SNAPSHOT))
          .add("verifySnapshot", role(Role.ADMIN), UNMEASURED)
          .add("deleteSnapshot", CollectionOperations::deleteSnapshot, UNMEASURED);

  static final OperationTable<BatchCollection> BATCHES =
      new OperationTable<>(BatchCollection.class)
          .add("collection", reader(), UNMEASURED)
          .add("reading", reader(), UNMEASURED)
          .add("atSchema", reader(), UNMEASURED)
          .add("requireNamesOf", reader(), UNMEASURED)
          .add("columnIds", reader(), UNMEASURED)
          .add("schemas", reader(), UNMEASURED)
          .add("uuid", reader(), UNMEASURED)
          .derive("schemaKey")
          .add("raisesPropertyLimit", reader(), UNMEASURED)
          .add("shards", reader(), UNMEASURED)
          .add("firstShards", reader(), UNMEASURED)
          .add("describeShards", CollectionOperations::describeShards, UNMEASURED)
          .add("scan", reader(), SCANS)
          .add("scanChanges", reader(), SCANS)
          .add("scanSplit", reader(), SCANS)
          .add("scanDigests", reader(), SCANS)
          .add("leaseVersion", reader(), UNMEASURED)
          .add("requireWritable", role(Role.WRITE), UNMEASURED)
          .add("write", batchWriter(), WRITES)
          .add("commit", batchWriter(), WRITES)
          .add("writeLeading", batchWriter(), GROUPED_WRITES)
          .add("staging", batchWriter(), UNMEASURED)
          .add("beginUpload", batchWriter(), UNMEASURED)
          .add("stageUpload", batchWriter(), UNMEASURED)
          .add("compact", batchWriter(), UNMEASURED)
          .add("backfill", role(Role.ADMIN), UNMEASURED)
          .add("fillVectors", batchWriter(), WRITES)
          .add("commitParts", CollectionOperations::commitParts, WRITES)
          .add("changeModel", DatabaseOperations.adminOfEverything(), UNMEASURED)
          .add("purge", DatabaseOperations.adminOfEverything(), UNMEASURED);

  private CollectionOperations() {}

  /** Checks nothing more, because the caller needed the role read to open the collection. */
  private static <T> Guard<T> reader() {
    return Call::proceed;
  }

  private static <T> Guard<T> role(Role role) {
    return call -> {
      require(role, call);
      return call.proceed();
    };
  }

  /** Requires the role write, and a collection that takes writes. */
  private static Guard<BatchCollection> batchWriter() {
    return call -> {
      call.proxy().requireWritable();
      return call.proceed();
    };
  }

  private static void require(Role role, Call<?> call) {
    call.caller().require(role, call.collection().name());
  }

  private static Object searchAll(Call<VectorCollection> call) {
    List<SearchRequest> requests = call.listArgument(0, SearchRequest.class);
    return requests.stream().anyMatch(request -> request.selection().rerank().isPresent())
        ? call.rerankStage().searchAll(call.proxy(), requests)
        : call.proceed();
  }

  private static Object searchFused(Call<VectorCollection> call) {
    FusedRequest request = call.argument(0, FusedRequest.class);
    return request.rerank().isPresent()
        ? call.rerankStage().searchFused(call.proxy(), request)
        : call.proceed();
  }

  private static Object search(Call<VectorCollection> call) {
    return call.proxy().searchAll(List.of(call.argument(0, SearchRequest.class))).get(0);
  }

  private static Object searchEach(Call<VectorCollection> call) {
    SearchRequest request = call.argument(0, SearchRequest.class);
    List<DenseVector> queries = call.listArgument(1, DenseVector.class);
    return call.proxy().searchAll(queries.stream().map(request::withQuery).toList());
  }

  private static Object deleteWhere(Call<VectorCollection> call) {
    require(Role.WRITE, call);
    return auditedDelete(call);
  }

  private static Object commitParts(Call<BatchCollection> call) {
    call.proxy().requireWritable();
    CommitRequest commit = call.argument(0, CommitRequest.class);
    boolean deletesAll = commit.toMode() == CommitMode.REPLACE && commit.parts().isEmpty();
    return deletesAll || commit.writer().startsWith(CommitRequest.DELETING_WRITER)
        ? auditedDelete(call)
        : call.proceed();
  }

  private static Object auditedDelete(Call<?> call) {
    return call.caller().deleting(call.collection().name(), () -> (WriteResult) call.proceed());
  }

  /** A follower of changes keeps its position as an expiring snapshot, and need not be an admin. */
  private static Object createSnapshot(Call<VectorCollection> call) {
    Optional<?> keepFor = call.argument(1, Optional.class);
    boolean expiresSoon =
        keepFor
            .filter(time -> Snapshot.MAX_POSITION_KEEP.compareTo((Duration) time) >= 0)
            .isPresent();
    require(Snapshot.isPosition(call.name(0)) && expiresSoon ? Role.WRITE : Role.ADMIN, call);
    return call.proceed();
  }

  private static Object deleteSnapshot(Call<VectorCollection> call) {
    String snapshot = call.name(0);
    require(Snapshot.isPosition(snapshot) ? Role.WRITE : Role.ADMIN, call);
    if (Snapshot.isPosition(snapshot) && isLasting(call.target(), snapshot)) {
      require(Role.ADMIN, call);
    }
    return call.proceed();
  }

  private static boolean isLasting(VectorCollection collection, String snapshot) {
    // Another node may have just created the snapshot.
    collection.awaitLatest();
    return collection.snapshots().stream()
        .anyMatch(each -> each.name().equals(snapshot) && each.expiresAt().isEmpty());
  }

  /** Only a caller who may see the cluster learns which nodes hold the shards. */
  private static Object describeShards(Call<BatchCollection> call) {
    ShardList shards = (ShardList) call.proceed();
    return call.caller().may(Role.READ, ApiKey.ALL) ? shards : shards.withoutNodes();
  }
}
