package io.vicinal.server.backup;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.RestoredExpiry;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.backup.ClusterBackups;
import io.vicinal.cluster.job.Job;
import io.vicinal.cluster.job.JobKind;
import io.vicinal.cluster.job.LocalJobs;
import io.vicinal.cluster.metadata.ApiKeys;
import io.vicinal.core.backup.Backup;
import io.vicinal.core.backup.BackupOwners;
import io.vicinal.core.backup.BackupStore;
import io.vicinal.core.backup.ClusterBackup;
import io.vicinal.protocol.backup.BackupReference;
import io.vicinal.protocol.backup.ClusterBackupResponse;
import io.vicinal.protocol.backup.RestoreTarget;
import io.vicinal.protocol.cluster.JobResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts jobs on one store. Addresses are those of snapshots, as in {@code books@monday}, and each
 * job's result is the answer of its route. Thread safe.
 */
public record BackupJobs(ConfiguredStore store, ShardedDatabase database) {
  private static final Logger LOG = LoggerFactory.getLogger(BackupJobs.class);

  /** Far longer than any name. A job's subject is logged and stored before it is looked up. */
  private static final Pattern SUBJECT = Pattern.compile("\\P{Cntrl}{0,512}");

  /** Backs up a snapshot. */
  public Job create(String snapshot, Function<Backup, Record> answer) {
    return submit(
        JobKind.BACKUP,
        snapshot,
        (job, backups) -> {
          Backup created = database.backUp(database.admin().aliases().resolve(snapshot), backups);
          cleanUp(() -> owners(backups).add(created.address().toString()));
          afterChange(backups, List.of(created.address()));
          return answer.apply(created);
        });
  }

  /** Reads every file of a backup. */
  public Job verify(String backup) {
    return submit(
        JobKind.VERIFY,
        backup,
        (job, backups) -> {
          backups.verify(backups.find(SnapshotAddress.of(backup)));
          return new BackupReference(backup);
        });
  }

  /** Deletes a backup. */
  public Job delete(String backup) {
    return submit(
        JobKind.DELETE,
        backup,
        (job, backups) -> {
          backups.delete(SnapshotAddress.of(backup));
          afterChange(backups, List.of());
          return new BackupReference(backup);
        });
  }

  /** Makes a collection of a backup. */
  public Job restore(String backup, RestoreTarget target, Supplier<Record> answer) {
    return submit(
        JobKind.RESTORE,
        backup,
        (job, backups) -> {
          database.restoreBackup(backups, backup, target.collection(), target.options());
          return answer.get();
        });
  }

  /** Logs and returns the warning for a restore of a backup that has an expiry. */
  public Optional<String> expiryWarning(String backup, String collection) {
    return expiryWarning(
        () -> List.of(store.backups().find(SnapshotAddress.of(backup)).spec().named(collection)));
  }

  private static Optional<String> expiryWarning(Supplier<List<CollectionSpec>> restored) {
    try {
      Optional<String> warning = RestoredExpiry.warning(restored.get());
      warning.ifPresent(LOG::warn);
      return warning;
    } catch (VicinalException e) {
      LOG.debug("the job of the restore reports that its backup cannot be read", e);
      return Optional.empty();
    }
  }

  /** Logs and returns the warning for a restore of a cluster backup that has an expiry. */
  public Optional<String> expiryWarningOfCluster(String name) {
    BackupStore backups = store.backups();
    return expiryWarning(() ->
        backups.clusters().find(name).parts().stream()
            .map(backups::find)
            .map(Backup::spec)
            .toList());
  }

  /** Backs up the whole cluster, and cleans up after the cluster backups that were interrupted. */
  public Job createOfCluster(String name, Function<ClusterBackup, Record> answer) {
    return submit(
        JobKind.BACKUP,
        name,
        (job, backups) -> {
          ClusterBackups cluster = database.clusterBackups(backups);
          if (backups.clusters().unfinished().contains(name)) {
            requireNoOther(job, name);
            cluster.discardUnfinished(name);
          }
          if (!backups.clusters().names().contains(name)) {
            // Also beforehand, so that this cluster may clean up after an interruption.
            owners(backups).add(name);
          }
          ClusterBackup created = cluster.create(name);
          cleanUp(() -> owners(backups).add(name));
          // Only now: their parts were the newest backups of some collections.
          cleanUp(() ->
              abandoned(backups).forEach(one -> cleanUp(() -> cluster.discardUnfinished(one))));
          afterChange(backups, created.parts());
          return answer.apply(created);
        });
  }

  private void requireNoOther(Job own, String name) {
    JobResponse.Listing all = database.admin().jobs().list();
    if (!all.unavailable().isEmpty()) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE,
          "the nodes "
              + all.unavailable()
              + " do not answer, and may still be making cluster backup '"
              + name
              + "'; choose another name, which resumes it as well");
    }
    for (JobResponse other : all.jobs()) {
      if (isChanging(other, name) && !other.id().equals(own.id())) {
        throw new VicinalException(
            ErrorCode.SNAPSHOT_EXISTS,
            "job "
                + other.id()
                + (other.kind().equals(JobKind.DELETE.text()) ? " is deleting" : " is making")
                + " cluster backup '"
                + name
                + "'; wait for it, or cancel it");
      }
    }
  }

  private List<String> abandoned(BackupStore backups) {
    // In this order, since a job exists before its backup is begun.
    List<String> unfinished = new ArrayList<>(backups.clusters().unfinished());
    unfinished.removeAll(owners(backups).foreign());
    if (unfinished.isEmpty()) {
      return unfinished;
    }
    JobResponse.Listing all = database.admin().jobs().list();
    return all.unavailable().isEmpty()
        ? unfinished.stream()
            .filter(name -> all.jobs().stream().noneMatch(job -> isChanging(job, name)))
            .toList()
        : List.of();
  }

  /** A cluster backup is also unfinished while it is deleted. */
  private static boolean isChanging(JobResponse job, String name) {
    return !job.hasEnded()
        && Set.of(JobKind.BACKUP.text(), JobKind.DELETE.text()).contains(job.kind())
        && job.subject().equals(name);
  }

  /** Reads every file of a cluster backup. */
  public Job verifyOfCluster(String name) {
    return submit(
        JobKind.VERIFY,
        name,
        (job, backups) -> {
          backups.clusters().verify(name);
          return new ClusterBackupResponse.Reference(name);
        });
  }

  /** Deletes a cluster backup with its parts. */
  public Job deleteOfCluster(String name) {
    return submit(
        JobKind.DELETE,
        name,
        (job, backups) -> {
          backups.clusters().delete(name);
          afterChange(backups, List.of());
          return new ClusterBackupResponse.Reference(name);
        });
  }

  /**
   * See {@link ClusterBackups#restore}.
   *
   * @param answer is given the backup, and the names of the keys that were left out
   */
  public Job restoreCluster(
      String name,
      RestoreOptions options,
      Optional<ApiKeys> keys,
      BiFunction<ClusterBackup, List<String>, Record> answer) {
    return submit(
        JobKind.RESTORE,
        name,
        (job, backups) -> {
          ClusterBackup backup = backups.clusters().find(name);
          List<String> skipped = database.clusterBackups(backups).restore(backup, options, keys);
          return answer.apply(backup, skipped);
        });
  }

  private Job submit(JobKind kind, String subject, BiFunction<Job, BackupStore, Record> work) {
    if (!SUBJECT.matcher(subject).matches()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "the name of the backup is too long or has control characters; expected letters,"
              + " digits, '_', '-' and '.'");
    }
    LocalJobs jobs = database.admin().jobs().local();
    return jobs.submit(
        kind,
        subject,
        store.name(),
        job -> {
          if (kind == JobKind.BACKUP || kind == JobKind.DELETE) {
            store.requireOwned(job.progress());
            refuseEmptyCluster();
          }
          return work.apply(job, store.backups().reportingTo(job.progress()));
        });
  }

  /** A node that has lost its data must not bury the backups that it should be restored from. */
  private void refuseEmptyCluster() {
    List<String> foreign = database.collectionNames().isEmpty() ? foreign() : List.of();
    if (!foreign.isEmpty()) {
      throw new VicinalException(
          ErrorCode.DIRECTORY_IN_USE,
          ("Cannot change store '%1$s': it holds backups of another cluster, such as '%2$s', and"
                  + " this cluster has no collections. Restore a backup first. If this"
                  + " cluster replaces the other, then run 'vicinal backup claim %1$s', which"
                  + " lets it prune them")
              .formatted(store.name(), foreign.get(foreign.size() - 1)));
    }
  }

  /** See {@link BackupOwners#foreign}. */
  public List<String> foreign() {
    return owners(store.backups()).foreign();
  }

  /** Takes the store and all its backups over from other clusters. */
  public void claim() {
    store.claim();
    owners(store.backups()).claim();
  }

  private BackupOwners owners(BackupStore backups) {
    return backups.owners(database.admin().dataDirectories());
  }

  private void afterChange(BackupStore backups, List<SnapshotAddress> created) {
    Set<String> collections =
        created.stream().map(SnapshotAddress::collection).collect(Collectors.toSet());
    cleanUp(() -> backups.collectGarbage(collections));
    store.newest().refresh(backups);
  }

  /** The job has had its effect, so it succeeds even if this fails or is cancelled. */
  private void cleanUp(Runnable step) {
    try {
      step.run();
    } catch (VicinalException | CancellationException e) {
      LOG.warn("a later job cleans up store '{}': {}", store.name(), e.toString());
    }
  }
}
