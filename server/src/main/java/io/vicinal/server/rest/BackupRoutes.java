package io.vicinal.server.rest;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.core.backup.Backup;
import io.vicinal.core.backup.ShelvedBackup;
import io.vicinal.protocol.BackupDocument;
import io.vicinal.protocol.BackupList;
import io.vicinal.protocol.BackupReference;
import io.vicinal.protocol.RestoreTarget;
import io.vicinal.protocol.UnreadableBackup;
import io.vicinal.server.access.Caller;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** Copies of snapshots on another disk. */
final class BackupRoutes {
  private static final String BACKUPS = "/v1/backups";
  private static final String PARAMETER = "backup";
  private static final String BACKUP = BACKUPS + "/{" + PARAMETER + "}";

  private final Function<Caller, VectorDatabase> database;
  private final Supplier<BackupService> backups;

  BackupRoutes(Function<Caller, VectorDatabase> database, Supplier<BackupService> backups) {
    this.database = database;
    this.backups = backups;
  }

  List<Route> routes() {
    return List.of(
        Route.get(BACKUPS, this::list),
        Route.post(BACKUPS, this::create),
        Route.delete(BACKUP, this::delete),
        Route.post(BACKUP + "/verify", this::verify),
        Route.post(BACKUP + "/restore", this::restore));
  }

  private void list(Exchange exchange) {
    exchange.allowParameters();
    List<ShelvedBackup> all = backups(exchange).list();
    List<String> ofClusters = backups(exchange).clusters().names();
    exchange.answer(
        200,
        new BackupList(
            all.stream()
                .flatMap(each -> each.readable().stream())
                .map(BackupRoutes::document)
                .toList(),
            all.stream().flatMap(each -> unreadable(each).stream()).toList(),
            ofClusters.isEmpty() ? null : ofClusters));
  }

  private void create(Exchange exchange) {
    exchange.allowParameters();
    BackupReference wanted = exchange.body(BackupReference.class);
    exchange.answer(201, document(backups(exchange).create(wanted.snapshot())));
  }

  private void delete(Exchange exchange) {
    exchange.allowParameters();
    String backup = exchange.pathParameter(PARAMETER);
    backups(exchange).delete(backup);
    exchange.answer(200, new BackupReference(backup));
  }

  private void verify(Exchange exchange) {
    exchange.allowParameters();
    String backup = exchange.pathParameter(PARAMETER);
    backups(exchange).verify(backup);
    exchange.answer(200, new BackupReference(backup));
  }

  private void restore(Exchange exchange) {
    exchange.allowParameters();
    RestoreTarget target = exchange.body(RestoreTarget.class);
    backups(exchange)
        .restore(exchange.pathParameter(PARAMETER), target.collection(), target.existing());
    exchange.answer(
        201,
        CollectionRoutes.describe(
            database.apply(exchange.caller()).collection(target.collection())));
  }

  /** Backups are of all collections, and of those that are gone. */
  private BackupService backups(Exchange exchange) {
    exchange.caller().requireEverything();
    return backups.get();
  }

  private static Optional<UnreadableBackup> unreadable(ShelvedBackup backup) {
    return backup
        .damage()
        .map(why -> new UnreadableBackup(backup.address().toString(), problem(why)));
  }

  /** A disk that fails, or another release, says nothing about the backup. */
  private static String problem(VicinalException why) {
    return why.getMessage() + (why.code() == ErrorCode.DAMAGED_FILE ? "; delete it" : "");
  }

  private static BackupDocument document(Backup backup) {
    return new BackupDocument(
        backup.address().toString(),
        backup.snapshot().createdAt().toString(),
        backup.snapshot().records(),
        backup.bytes(),
        backup.addedBytes());
  }
}
