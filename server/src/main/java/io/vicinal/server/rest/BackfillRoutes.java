package io.vicinal.server.rest;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.core.access.Role;
import io.vicinal.protocol.backfill.BackfillRequest;
import io.vicinal.protocol.cluster.JobResponse;
import io.vicinal.server.access.Caller;
import io.vicinal.server.backfill.Backfills;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** Estimates and starts backfills. */
record BackfillRoutes(Function<Caller, VectorDatabase> database, Supplier<Backfills> backfills) {
  List<Route> routes() {
    return List.of(Route.post(CollectionRoutes.COLLECTION + "/backfill", this::backfill));
  }

  private void backfill(Exchange exchange) {
    exchange.allowParameters(BackupRequests.WAIT);
    VectorCollection collection = exchange.collectionIn(database.apply(exchange.caller()));
    String name = collection.name();
    exchange.caller().require(Role.ADMIN, name);
    if (!collection.members().isEmpty() || collection.attachment().isPresent()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "collection '" + name + "' cannot be backfilled; expected one in shards");
    }
    BackfillRequest request = exchange.body(BackfillRequest.class);
    boolean waits = BackupRequests.flag(exchange, BackupRequests.WAIT).orElse(true);
    if (request.wantsEstimate()) {
      exchange.answer(200, backfills.get().estimate(name, request.field()));
      return;
    }
    JobResponse job = backfills.get().start(name, request);
    if (waits) {
      exchange.answer(200, backfills.get().await(job));
    } else {
      exchange.answerHeader("Location", JobRoutes.JOBS + "/" + job.id());
      exchange.answer(202, job);
    }
  }
}
