package io.vicinal.server.rest;

import io.vicinal.api.SnapshotAddress;
import io.vicinal.cluster.job.Job;
import io.vicinal.cluster.metadata.ApiKeys;
import io.vicinal.core.access.ApiKey;
import io.vicinal.core.backup.ClusterBackup;
import io.vicinal.core.backup.ClusterShelf;
import io.vicinal.protocol.backup.BackupDetails;
import io.vicinal.protocol.backup.ClusterBackupResponse;
import io.vicinal.protocol.backup.ClusterBackupResponse.Listing;
import io.vicinal.protocol.backup.ClusterBackupResponse.Reference;
import io.vicinal.protocol.backup.ClusterBackupResponse.Restore;
import io.vicinal.protocol.backup.ClusterBackupResponse.Restored;
import io.vicinal.protocol.backup.UnreadableBackup;
import io.vicinal.server.backup.BackupJobs;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Backups of all collections and API keys at one instant. */
final class ClusterBackupRoutes {
  private static final String BACKUPS = "/v1/cluster/backups";
  private static final String PARAMETER = "backup";
  private static final String BACKUP = BACKUPS + "/{" + PARAMETER + "}";

  private final BackupRequests requests;
  private final Supplier<ApiKeys> keys;

  ClusterBackupRoutes(Supplier<BackupService> backups, Supplier<ApiKeys> keys) {
    this.requests = new BackupRequests(backups);
    this.keys = keys;
  }

  List<Route> routes() {
    return List.of(
        Route.get(BACKUPS, this::list),
        Route.post(BACKUPS, requests.job(201, this::create)),
        Route.delete(BACKUP, requests.job(200, this::delete)),
        Route.post(BACKUP + "/verify", requests.job(200, this::verify)),
        Route.post(BACKUP + "/restore", requests.job(201, this::restore)));
  }

  private void list(Exchange exchange) {
    ClusterShelf.Listing all = requests.listed(exchange).clusters().list();
    List<String> names = all.whole().stream().map(ClusterBackup::name).toList();
    List<UnreadableBackup> unreadable = new ArrayList<>();
    all.unreadable()
        .forEach((name, why) -> unreadable.add(new UnreadableBackup(name, "" + why.getMessage())));
    BackupDetails details = requests.details(exchange, names, SnapshotAddress::snapshot);
    List<ClusterBackupResponse> backups = new ArrayList<>();
    for (ClusterBackup backup : all.whole()) {
      if (details == null && !backup.missing().isEmpty()) {
        // The command line of an earlier release would prune complete ones in its favour.
        unreadable.add(
            new UnreadableBackup(backup.name(), "it lacks the collections " + backup.missing()));
      } else {
        backups.add(document(backup));
      }
    }
    exchange.answer(200, new Listing(backups, unreadable, details));
  }

  private Job create(Exchange exchange, BackupJobs jobs) {
    return jobs.createOfCluster(
        exchange.body(Reference.class).name(), ClusterBackupRoutes::document);
  }

  private Job delete(Exchange exchange, BackupJobs jobs) {
    return jobs.deleteOfCluster(exchange.pathParameter(PARAMETER));
  }

  private Job verify(Exchange exchange, BackupJobs jobs) {
    return jobs.verifyOfCluster(exchange.pathParameter(PARAMETER));
  }

  private Job restore(Exchange exchange, BackupJobs jobs) {
    Restore how = exchange.body(Restore.class);
    String name = exchange.pathParameter(PARAMETER);
    if (how.options().keepsExpiry()) {
      jobs.expiryWarningOfCluster(name).ifPresent(exchange::warn);
    }
    return jobs.restoreCluster(
        name,
        how.options(),
        Boolean.FALSE.equals(how.keys()) ? Optional.empty() : Optional.of(keys.get()),
        (backup, skipped) -> restored(backup, skipped, how));
  }

  private static Restored restored(ClusterBackup backup, List<String> skipped, Restore how) {
    List<String> collections = List.copyOf(backup.collections().keySet());
    if (!Boolean.TRUE.equals(how.details())) {
      return new Restored(collections, skipped, null, null);
    }
    List<String> keys =
        Boolean.FALSE.equals(how.keys())
            ? List.of()
            : backup.keys().stream().map(ApiKey::name).filter(n -> !skipped.contains(n)).toList();
    return new Restored(collections, skipped, keys, List.copyOf(backup.aliases().keySet()));
  }

  private static ClusterBackupResponse document(ClusterBackup backup) {
    return new ClusterBackupResponse(
        backup.name(),
        backup.createdAt().toString(),
        List.copyOf(backup.collections().keySet()),
        backup.keys().stream().map(ApiKey::name).toList(),
        backup.missing().isEmpty() ? null : backup.missing());
  }
}
