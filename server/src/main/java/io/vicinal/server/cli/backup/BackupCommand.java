package io.vicinal.server.cli.backup;

import io.vicinal.api.SnapshotAddress;
import io.vicinal.protocol.backup.BackupDetails;
import io.vicinal.protocol.backup.BackupList;
import io.vicinal.protocol.backup.BackupReference;
import io.vicinal.protocol.backup.BackupResponse;
import io.vicinal.protocol.backup.RestoreTarget;
import io.vicinal.protocol.backup.StoreReference;
import io.vicinal.protocol.backup.UnreadableBackup;
import io.vicinal.protocol.collection.CollectionDescription;
import io.vicinal.server.cli.backup.BackupPruning.Candidate;
import io.vicinal.server.cli.connection.NodeCommand;
import io.vicinal.server.cli.connection.NodeTarget;
import io.vicinal.server.cli.convention.CommandGroup;
import io.vicinal.server.cli.convention.SizeFormat;
import io.vicinal.server.cli.job.DetachOption;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Copies snapshots of a running node to a store of backups, and back. */
@Command(
    name = "backup",
    description = {
      "Backs up snapshots to another disk or to an object store, and restores them.",
      "Backups are incremental. The node's options under 'backups' set where backups are stored."
          + " Each backup runs as a job: see vicinal jobs."
    },
    footer = {
      "  vicinal snapshot create books@monday --keep-for P7D",
      "  vicinal backup create books@monday",
      "  vicinal backup restore books@monday --as books --replace"
    },
    subcommands = {
      BackupCommand.Create.class,
      BackupCommand.ListAll.class,
      BackupCommand.Verify.class,
      BackupCommand.Restore.class,
      BackupCommand.Delete.class,
      BackupCommand.Prune.class,
      BackupCommand.Claim.class,
      ClusterBackupCommand.class
    })
public final class BackupCommand extends CommandGroup {
  private static final String ADDRESS = "COLLECTION@SNAPSHOT";
  private static final String BACKUPS = "/v1/backups";

  private static String path(NodeTarget target, String address) {
    return BACKUPS + "/" + NodeTarget.encode(address(target, address).toString());
  }

  /** A name without a collection may be meant for the same command of cluster backups. */
  private static SnapshotAddress address(NodeTarget target, String text) {
    return SnapshotAddress.parse(text)
        .orElseThrow(() ->
            new ParameterException(
                target.commandLine(),
                ("backup '%s'; expected COLLECTION@SNAPSHOT, as in books@monday. For a cluster"
                        + " backup, run 'vicinal backup cluster %s %s'")
                    .formatted(text, target.commandLine().getCommandName(), text)));
  }

  private static String line(BackupResponse backup) {
    return backup.snapshot()
        + "  "
        + backup.createdAt()
        + "  "
        + backup.records()
        + " records  "
        + SizeFormat.of(backup.bytes())
        + ", of which "
        + SizeFormat.of(backup.addedBytes())
        + " was new when it was made";
  }

  static BackupDetails known(@Nullable BackupDetails details) {
    return Objects.requireNonNullElse(details, BackupDetails.NONE);
  }

  /** Warns of the damaged backups of a listing. */
  static void warnOfDamage(NodeTarget target, @Nullable BackupDetails details) {
    known(details).damaged().forEach(name -> target.warn(name + " was found damaged"));
  }

  static String problem(UnreadableBackup backup) {
    return backup.snapshot() + "  cannot be read: " + backup.problem();
  }

  /** Makes one. */
  @Command(
      name = "create",
      description = "Backs up a snapshot.",
      footer = "  vicinal backup create books@monday")
  static final class Create extends NodeCommand {
    @Mixin private final StoreOption store = new StoreOption();
    @Mixin private final DetachOption detach = new DetachOption();

    @Parameters(paramLabel = ADDRESS, description = "The snapshot.")
    private String address;

    @Override
    public void run() {
      BackupReference document = new BackupReference(address(target, address).toString());
      store
          .post(target, detach, BACKUPS, document, BackupResponse.class)
          .ifPresent(backup -> target.print(line(backup)));
    }
  }

  /** Shows them. */
  @Command(
      name = "list",
      description = "Lists the backups by collection, oldest first.",
      footer = "  vicinal backup list")
  static final class ListAll extends NodeCommand {
    @Mixin private final StoreOption store = new StoreOption();

    @Override
    public void run() {
      BackupList answer = store.list(target, BACKUPS, BackupList.class);
      target.print(answer.backups().stream().map(BackupCommand::line).toList());
      target.print(answer.unreadable().stream().map(BackupCommand::problem).toList());
      warnOfDamage(target, answer.details());
    }
  }

  /** Reads one. */
  @Command(
      name = "verify",
      description = "Verifies the checksums of a backup.",
      footer = "  vicinal backup verify books@monday")
  static final class Verify extends NodeCommand {
    @Mixin private final StoreOption store = new StoreOption();
    @Mixin private final DetachOption detach = new DetachOption();

    @Parameters(paramLabel = ADDRESS, description = "The backup.")
    private String address;

    @Override
    public void run() {
      String path = path(target, address) + "/verify";
      store
          .post(target, detach, path, new BackupReference(address), BackupReference.class)
          .ifPresent(done -> target.print(address + " is sound"));
    }
  }

  /** Makes a collection of one. */
  @Command(
      name = "restore",
      description = "Restores a backup as a collection.",
      footer = "  vicinal backup restore books@monday --as books")
  static final class Restore extends NodeCommand {
    @Mixin private final ExpiryOption expiry = new ExpiryOption();
    @Mixin private final StoreOption store = new StoreOption();
    @Mixin private final DetachOption detach = new DetachOption();

    @Parameters(
        paramLabel = ADDRESS,
        description = "The backup. COLLECTION@TIMESTAMP selects the newest backup as of that time.")
    private String address;

    @Option(
        names = "--as",
        required = true,
        paramLabel = "COLLECTION",
        description = "The name of the restored collection.")
    @SuppressWarnings("NullAway.Init") // Set by picocli before the command runs.
    private String name;

    @Option(
        names = "--replace",
        description = "Replace an existing collection, deleting its records and snapshots.")
    private boolean replace;

    @Override
    public void run() {
      String path = path(target, address) + "/restore";
      store
          .post(
              target,
              detach,
              path,
              new RestoreTarget(name, replace, expiry.key()),
              CollectionDescription.class)
          .map(answer -> "restored " + name + " with " + answer.statistics().records() + " records")
          .ifPresent(line -> target.print(line));
    }
  }

  /** Removes one. */
  @Command(
      name = "delete",
      description = "Deletes a backup without affecting the others.",
      footer = "  vicinal backup delete books@monday")
  static final class Delete extends NodeCommand {
    @Mixin private final StoreOption store = new StoreOption();

    @Parameters(paramLabel = ADDRESS, description = "The backup.")
    private String address;

    @Override
    public void run() {
      store.delete(target, path(target, address), address);
    }
  }

  /** Removes those that are too many. */
  @Command(
      name = "prune",
      description = "Deletes the oldest backups of a collection.",
      footer = "  vicinal backup prune books --keep-last 7 --prefix nightly-")
  static final class Prune extends NodeCommand {
    @Mixin private final StoreOption store = new StoreOption();

    @Parameters(paramLabel = "COLLECTION", description = "The collection.")
    private String collection;

    @Mixin private final BackupPruning pruning = new BackupPruning();

    @Override
    public void run() {
      BackupList all = store.list(target, BACKUPS, BackupList.class);
      List<String> ofClusters = Objects.requireNonNullElse(all.ofClusters(), List.of());
      List<Candidate> candidates =
          all.backups().stream()
              .filter(each -> SnapshotAddress.of(each.snapshot()).collection().equals(collection))
              .map(this::candidate)
              .filter(each -> !ofClusters.contains(each.copy().name()))
              .toList();
      String what = "backups of '" + collection + "'";
      pruning.retention().check(target, BackupPruning.copies(candidates), what, whyNone(all));
      pruning.prune(target, store, candidates, known(all.details()), Set.of());
    }

    private Candidate candidate(BackupResponse backup) {
      String address = backup.snapshot();
      Retention.Copy copy =
          new Retention.Copy(
              SnapshotAddress.of(address).snapshot(), Instant.parse(backup.createdAt()));
      return new Candidate(address, path(target, address), copy, false);
    }

    private String whyNone(BackupList all) {
      List<String> collections =
          all.backups().stream()
              .map(each -> SnapshotAddress.of(each.snapshot()).collection())
              .distinct()
              .toList();
      if (collections.contains(collection)) {
        return " but the parts of cluster backups, which 'vicinal backup cluster prune' deletes";
      }
      return collections.isEmpty() ? " in the store" : "; the store has backups of " + collections;
    }
  }

  /** Takes a store over. */
  @Command(
      name = "claim",
      description =
          "Makes this cluster the owner of a backup store, so that it can write to the store and"
              + " prune the previous owner's backups.",
      footer = "  vicinal backup claim s3")
  static final class Claim extends NodeCommand {
    @Parameters(
        paramLabel = "STORE",
        description = "The backup store: directory, s3, azure or gcs.")
    private String store;

    @Override
    public void run() {
      String path = "/v1/backup-stores/" + NodeTarget.encode(store) + "/claim";
      target.client().patient().post(path, Map.of(), StoreReference.class);
      target.print("store " + store + " belongs to this cluster");
    }
  }
}
