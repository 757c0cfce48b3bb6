package io.vicinal.server.rest;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.job.Job;
import io.vicinal.core.backup.Backup;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.backup.ShelvedBackup;
import io.vicinal.protocol.backup.BackupList;
import io.vicinal.protocol.backup.BackupReference;
import io.vicinal.protocol.backup.BackupResponse;
import io.vicinal.protocol.backup.RestoreTarget;
import io.vicinal.protocol.backup.UnreadableBackup;
import io.vicinal.server.access.Caller;
import io.vicinal.server.backup.BackupJobs;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;

/** Copies of snapshots on another disk, or in an object store. */
final class BackupRoutes {
  private static final String BACKUPS = "/v1/backups";
  private static final String PARAMETER = "backup";
  private static final String BACKUP = BACKUPS + "/{" + PARAMETER + "}";

  private final Function<Caller, VectorDatabase> database;
  private final BackupRequests requests;

  BackupRoutes(Function<Caller, VectorDatabase> database, Supplier<BackupService> backups) {
    this.database = database;
    this.requests = new BackupRequests(backups);
  }

  List<Route> routes() {
    return List.of(
        Route.get(BACKUPS, this::list),
        Route.post(BACKUPS, requests.job(201, this::create)),
        Route.delete(BACKUP, requests.job(200, this::delete)),
        Route.post(BACKUP + "/verify", requests.job(200, this::verify)),
        Route.post(BACKUP + "/restore", requests.job(201, this::restore)),
        Route.post("/v1/backup-stores/{store}/claim", requests::claim));
  }

  private void list(Exchange exchange) {
    BackupStore store = requests.listed(exchange);
    // A prune must not count the part of a cluster backup, which may begin or end meanwhile.
    Set<String> ofClusters = new TreeSet<>(store.clusters().begun());
    List<ShelvedBackup> all = store.list();
    ofClusters.addAll(store.clusters().begun());
    List<String> names = all.stream().map(each -> each.address().toString()).toList();
    exchange.answer(
        200,
        new BackupList(
            all.stream()
                .flatMap(each -> each.readable().stream())
                .map(BackupRoutes::document)
                .toList(),
            all.stream().flatMap(each -> unreadable(each).stream()).toList(),
            ofClusters.isEmpty() ? null : List.copyOf(ofClusters),
            requests.details(exchange, names, SnapshotAddress::toString)));
  }

  private Job create(Exchange exchange, BackupJobs jobs) {
    return jobs.create(exchange.body(BackupReference.class).snapshot(), BackupRoutes::document);
  }

  private Job delete(Exchange exchange, BackupJobs jobs) {
    return jobs.delete(exchange.pathParameter(PARAMETER));
  }

  private Job verify(Exchange exchange, BackupJobs jobs) {
    return jobs.verify(exchange.pathParameter(PARAMETER));
  }

  private Job restore(Exchange exchange, BackupJobs jobs) {
    RestoreTarget target = exchange.body(RestoreTarget.class);
    String backup = exchange.pathParameter(PARAMETER);
    if (target.options().keepsExpiry()) {
      jobs.expiryWarning(backup, target.collection()).ifPresent(exchange::warn);
    }
    // The job was allowed when it began, and may outlive its caller's key.
    return jobs.restore(
        backup,
        target,
        () ->
            CollectionRoutes.describe(
                database.apply(Caller.anybody()).collection(target.collection())));
  }

  private static Optional<UnreadableBackup> unreadable(ShelvedBackup backup) {
    return backup
        .damage()
        .map(why -> new UnreadableBackup(backup.address().toString(), problem(why)));
  }

  /** A disk that fails, or another release, says nothing about the backup. */
  private static String problem(VicinalException why) {
    return why.getMessage()
        + (why.code() == ErrorCode.DAMAGED_FILE
            ? "; delete it once a newer backup is verified"
            : "");
  }

  private static BackupResponse document(Backup backup) {
    return new BackupResponse(
        backup.address().toString(),
        backup.snapshot().createdAt().toString(),
        backup.snapshot().records(),
        backup.bytes(),
        backup.addedBytes());
  }
}
