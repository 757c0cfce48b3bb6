package io.vicinal.server.cli.backup;

import io.vicinal.api.VicinalException;
import io.vicinal.protocol.backup.BackupDetails;
import io.vicinal.protocol.backup.ClusterBackupResponse;
import io.vicinal.protocol.backup.ClusterBackupResponse.Listing;
import io.vicinal.protocol.backup.ClusterBackupResponse.Reference;
import io.vicinal.protocol.backup.ClusterBackupResponse.Restore;
import io.vicinal.protocol.backup.ClusterBackupResponse.Restored;
import io.vicinal.server.cli.backup.BackupPruning.Candidate;
import io.vicinal.server.cli.connection.NodeCommand;
import io.vicinal.server.cli.connection.NodeTarget;
import io.vicinal.server.cli.convention.CommandGroup;
import io.vicinal.server.cli.job.DetachOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Copies everything that a cluster has to a store of backups, and back. */
@Command(
    name = "cluster",
    description = "Backs up and restores a consistent snapshot of the whole cluster.",
    footer = {"  vicinal backup cluster create monday", "  vicinal backup cluster restore monday"},
    subcommands = {
      ClusterBackupCommand.Create.class,
      ClusterBackupCommand.ListAll.class,
      ClusterBackupCommand.Verify.class,
      ClusterBackupCommand.RestoreAll.class,
      ClusterBackupCommand.Delete.class,
      ClusterBackupCommand.Prune.class
    })
final class ClusterBackupCommand extends CommandGroup {
  private static final String BACKUPS = "/v1/cluster/backups";

  private static String path(String name) {
    return BACKUPS + "/" + NodeTarget.encode(name);
  }

  private static String line(ClusterBackupResponse backup) {
    return String.join(
            "  ",
            backup.name(),
            backup.createdAt(),
            "collections " + backup.collections(),
            "keys " + backup.keys())
        + (backup.missing() == null ? "" : "  INCOMPLETE: lacks " + backup.missing());
  }

  private static void prune(
      NodeTarget target, StoreOption store, BackupPruning pruning, Set<String> verified) {
    Listing all = store.list(target, BACKUPS, Listing.class);
    List<Candidate> candidates =
        all.backups().stream().map(ClusterBackupCommand::candidate).toList();
    pruning
        .retention()
        .check(target, BackupPruning.copies(candidates), "cluster backups", " in the store");
    BackupDetails details = BackupCommand.known(all.details());
    List<String> uncounted = new ArrayList<>(details.damaged());
    all.backups().stream()
        .filter(backup -> backup.missing() != null)
        .forEach(backup -> uncounted.add(backup.name()));
    pruning.prune(
        target, store, candidates, new BackupDetails(uncounted, details.foreign()), verified);
  }

  private static Candidate candidate(ClusterBackupResponse backup) {
    Retention.Copy copy = new Retention.Copy(backup.name(), Instant.parse(backup.createdAt()));
    return new Candidate(backup.name(), path(backup.name()), copy, backup.collections().isEmpty());
  }

  /** Makes one. */
  @Command(
      name = "create",
      description = {
        "Backs up all collections, aliases, federations and API keys.",
        "With --keep-last or --keep-within, older backups are pruned after the backup succeeds."
      },
      footerHeading = "%nExamples:%n",
      footer = {
        "  vicinal backup cluster create monday",
        "  vicinal backup cluster create --store s3 --prefix nightly- --keep-last 14"
      })
  static final class Create extends NodeCommand {
    private static final DateTimeFormatter TIME =
        DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    @Mixin private final StoreOption store = new StoreOption();
    @Mixin private final DetachOption detach = new DetachOption();

    @Mixin private final BackupPruning pruning = new BackupPruning();

    @Parameters(
        arity = "0..1",
        paramLabel = "NAME",
        description = "The name of the backup. Default: the --prefix followed by the time in UTC.")
    private @Nullable String name;

    @Option(names = "--verify", description = "Read the whole backup back before pruning.")
    private boolean verify;

    @Override
    public void run() {
      Retention retention = pruning.retention();
      boolean prunes = target.usage(retention::isGiven);
      if (detach.isWanted() && (prunes || verify)) {
        throw new ParameterException(
            target.commandLine(),
            "--detach excludes --verify, --keep-last and --keep-within, which follow the job");
      }
      String chosen = name != null ? name : retention.prefix() + TIME.format(Instant.now());
      store
          .post(target, detach, BACKUPS, new Reference(chosen), ClusterBackupResponse.class)
          .ifPresent(backup -> target.print(line(backup)));
      if (verify) {
        store.post(target, path(chosen) + "/verify", Map.of(), Reference.class);
        target.print(chosen + " is sound");
      }
      if (prunes) {
        prune(target, store, pruning, verify ? Set.of(chosen) : Set.of());
      }
    }
  }

  /** Shows them. */
  @Command(
      name = "list",
      description = "Lists the cluster backups, oldest first.",
      footer = "  vicinal backup cluster list")
  static final class ListAll extends NodeCommand {
    @Mixin private final StoreOption store = new StoreOption();

    @Override
    public void run() {
      Listing all = store.list(target, BACKUPS, Listing.class);
      target.print(all.backups().stream().map(ClusterBackupCommand::line).toList());
      target.print(all.unreadable().stream().map(BackupCommand::problem).toList());
      BackupCommand.warnOfDamage(target, all.details());
    }
  }

  /** Reads one. */
  @Command(
      name = "verify",
      description = "Verifies the checksums of a cluster backup.",
      footer = "  vicinal backup cluster verify monday")
  static final class Verify extends NodeCommand {
    @Mixin private final StoreOption store = new StoreOption();
    @Mixin private final DetachOption detach = new DetachOption();

    @Parameters(paramLabel = "NAME", description = "The name of the backup.")
    private String name;

    @Override
    public void run() {
      store
          .post(target, detach, path(name) + "/verify", Map.of(), Reference.class)
          .ifPresent(done -> target.print(name + " is sound"));
    }
  }

  /** Restores one. */
  @Command(
      name = "restore",
      description =
          "Restores the collections and API keys of a backup. Other collections and keys are kept.",
      footer = "  vicinal backup cluster restore monday --replace")
  static final class RestoreAll extends NodeCommand {
    @Mixin private final ExpiryOption expiry = new ExpiryOption();
    @Mixin private final StoreOption store = new StoreOption();
    @Mixin private final DetachOption detach = new DetachOption();

    @Parameters(paramLabel = "NAME", description = "The name of the backup.")
    private String name;

    @Option(
        names = "--replace",
        description =
            "Replace existing collections that have the same names, and delete their snapshots.")
    private boolean replace;

    @Option(
        names = "--without-keys",
        description =
            "Do not restore the API keys. The backup may contain keys that were revoked later.")
    private boolean withoutKeys;

    @Override
    public void run() {
      try {
        restore(new Restore(replace, !withoutKeys, true, expiry.key()));
      } catch (VicinalException e) {
        if (!String.valueOf(e.getMessage()).contains("unknown key 'details'")) {
          throw e;
        }
        // A node of release 0.1, which has refused the request before it began.
        restore(new Restore(replace, !withoutKeys, null, expiry.key()));
      }
    }

    private void restore(Restore how) {
      String path = path(name) + "/restore";
      if (target.apiKey().isEmpty() && !withoutKeys && !detach.isWanted()) {
        // In one request: the restored keys would shut out the next one.
        report(target.client().patient().post(store.at(path), how, Restored.class));
      } else {
        store.post(target, detach, path, how, Restored.class).ifPresent(this::report);
      }
    }

    private void report(Restored done) {
      done.skippedKeys()
          .forEach(key -> target.warn("key '" + key + "' was left out: another one has its name"));
      target.print("restored the collections " + done.collections());
      report("API keys", done.keys());
      report("aliases", done.aliases());
    }

    private void report(String what, @Nullable List<String> names) {
      if (names != null) {
        target.print("restored " + (names.isEmpty() ? "no " + what : "the " + what + " " + names));
      }
    }
  }

  /** Removes one. */
  @Command(
      name = "delete",
      description = "Deletes a cluster backup with its collection backups.",
      footer = "  vicinal backup cluster delete monday")
  static final class Delete extends NodeCommand {
    @Mixin private final StoreOption store = new StoreOption();

    @Parameters(paramLabel = "NAME", description = "The name of the backup.")
    private String name;

    @Override
    public void run() {
      store.delete(target, path(name), name);
    }
  }

  /** Removes those that are too many. */
  @Command(
      name = "prune",
      description = "Deletes the oldest cluster backups.",
      footer = "  vicinal backup cluster prune --keep-last 7")
  static final class Prune extends NodeCommand {
    @Mixin private final StoreOption store = new StoreOption();

    @Mixin private final BackupPruning pruning = new BackupPruning();

    @Override
    public void run() {
      prune(target, store, pruning, Set.of());
    }
  }
}
