package io.vicinal.server.rest;

import io.vicinal.api.VectorDatabase;
import io.vicinal.cluster.ClusterAdmin;
import io.vicinal.core.access.Role;
import io.vicinal.protocol.collection.CompactionResponse;
import io.vicinal.protocol.collection.PurgeDocument;
import io.vicinal.server.access.Caller;
import io.vicinal.server.backup.PurgeJobs;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** Takes deleted rows out of the files of a collection: where that pays, or everywhere. */
record PurgeRoutes(
    Function<Caller, VectorDatabase> database,
    Supplier<ClusterAdmin> admin,
    Supplier<BackupService> backups) {

  List<Route> routes() {
    return List.of(
        Route.post(CollectionRoutes.COLLECTION + "/compact", this::compact),
        Route.post(CollectionRoutes.COLLECTION + "/purge", this::purge));
  }

  private void compact(Exchange exchange) {
    exchange.allowParameters();
    String name = exchange.collectionIn(database.apply(exchange.caller())).name();
    exchange.caller().require(Role.WRITE, name);
    exchange.answer(200, new CompactionResponse(admin.get().compact(name)));
  }

  private void purge(Exchange exchange) {
    // As for every job. The result names nodes, and backups of other collections.
    exchange.caller().requireEverything();
    exchange.allowParameters(BackupRequests.WAIT);
    VectorDatabase allowed = database.apply(exchange.caller());
    String name =
        PurgeDocument.target(
                allowed, exchange.collectionName(), () -> exchange.collectionIn(allowed))
            .name();
    PurgeJobs jobs = new PurgeJobs(admin.get(), backups.get().stores());
    BackupRequests.answerWithJob(exchange, 200, () -> jobs.start(name));
  }
}
