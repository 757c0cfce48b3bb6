package io.vicinal.server.cli.check;

import io.vicinal.api.VicinalException;
import io.vicinal.cluster.check.NodeCheck;
import io.vicinal.core.backup.BackupCheck;
import io.vicinal.core.catalog.DataDirectory;
import io.vicinal.core.check.CheckSummary;
import io.vicinal.core.check.EmbeddedCheck;
import io.vicinal.core.check.Examination;
import io.vicinal.core.check.FindingCounts;
import io.vicinal.core.encryption.Encryption;
import io.vicinal.core.encryption.KeyRing;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.DirectoryLock;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.server.cli.connection.NodeTarget;
import io.vicinal.server.cli.convention.ExitCodes;
import io.vicinal.server.cli.convention.StandardCommand;
import io.vicinal.server.config.LogFormat;
import io.vicinal.server.config.LogLevel;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.config.Options;
import io.vicinal.server.config.Setting;
import io.vicinal.server.config.Settings;
import io.vicinal.server.logging.NodeLogging;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Reads a data directory and says what is wrong with it. */
@Command(
    name = "check",
    description = {
      "Checks every file of a data directory for corruption.",
      "Stop the node or close the embedded database first. Nothing is",
      "changed.",
      "",
      "Prints a line for each segment, shard and collection, a line for each problem or note"
          + " ('PATH: what is wrong; what can be done'), and a summary line. A note does not report"
          + " damage. It names something that the next start deletes, completes or does not need.",
      "",
      "Exit codes:",
      "  0  No damage was found.",
      "  1  The directory is damaged.",
      "  2  The command line is wrong.",
      "  3  The directory cannot be opened: it is in use, is missing, or is not Vicinal's.",
      "  4  Not everything could be checked. No damage was found in what was checked."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  vicinal check /var/lib/vicinal",
      "  vicinal check --json /var/lib/vicinal > check.json",
      "  vicinal check --key file:/etc/vicinal/key /var/lib/vicinal"
    })
public final class CheckCommand extends StandardCommand implements Callable<Integer> {
  private static final String REMEDY = "put the directory back from a copy";

  @Parameters(paramLabel = "DIR", description = "The data directory.")
  private Path path;

  @Option(names = "--json", description = "Print one JSON document instead of lines.")
  private boolean json;

  @Option(
      names = "--key",
      paramLabel = "WHERE",
      description = {
        "Location of the key of an encrypted directory, as in file:/etc/vicinal/key.",
        "Default: VICINAL__ENCRYPTION__KEY."
      })
  private @Nullable String key;

  @Override
  public Integer call() {
    // The plain kernels, of which a node is warned, code a sample fast enough.
    NodeLogging.configure(new NodeConfiguration.Log(LogFormat.TEXT, LogLevel.ERROR));
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    CheckProgress progress = new CheckProgress(err, NodeTarget.isTerminal());
    try {
      CheckReport report =
          json ? CheckReport.document(out, progress) : CheckReport.lines(out, progress);
      CheckSummary summary = check(report);
      progress.clear();
      report.end(summary);
      return exitCode(summary.findings());
    } catch (VicinalException e) {
      progress.clear();
      err.println("vicinal: " + e.getMessage());
      return ExitCodes.CHECK_NOT_OPENED;
    } catch (RuntimeException | Error e) {
      // What the process ends with by itself would say that something is damaged.
      progress.clear();
      err.println("vicinal: internal error: " + e);
      e.printStackTrace(err);
      return ExitCodes.NOT_CHECKED;
    }
  }

  private static int exitCode(FindingCounts findings) {
    if (findings.problems() > 0) {
      return ExitCodes.CHECKED_DAMAGED;
    }
    return findings.unchecked() > 0 ? ExitCodes.NOT_CHECKED : ExitCodes.OK;
  }

  /** Checks what can be checked; what was found is never lost by what comes after it. */
  private CheckSummary check(CheckReport report) {
    StorageDirectory directory = FileSystemDirectory.openReadOnly(path);
    DataDirectory kind = DataDirectory.of(directory);
    DirectoryLock lock = directory.lock();
    Examination examination = new Examination(report);
    try {
      KeyRing keys = encryption().inspect(directory);
      keys.damage()
          .forEach(
              each -> examination.failed(each.file(), each, "the next opening writes it anew"));
      examination.verify(
          directory.location(), REMEDY, () -> check(examination, kind, keys.files()));
      return examination.summary();
    } catch (DamagedFileException e) {
      // The keys, without which nothing else can be read.
      examination.failed(e.file(), e, REMEDY);
      return examination.summary();
    } finally {
      lock.close();
    }
  }

  /** As a node would have it; what else its environment says does not matter here. */
  private Encryption encryption() {
    String name = Options.ENCRYPTION_KEY.key();
    List<Setting> environment =
        Settings.ofEnvironment(System.getenv()).stream()
            .filter(setting -> setting.key().equals(name))
            .toList();
    List<Setting> flag = key == null ? List.of() : List.of(new Setting(name, key, "flag --key"));
    Settings settings = Settings.of(environment, flag);
    return new NodeConfiguration.Keys(settings.value(Options.ENCRYPTION_KEY), Optional.empty())
        .resolve(System.getenv());
  }

  private void check(Examination examination, DataDirectory kind, StorageDirectory directory) {
    try (BufferAllocator allocator = new RootAllocator()) {
      switch (kind) {
        case BACKUPS -> BackupCheck.run(examination, directory);
        case EMBEDDED -> EmbeddedCheck.run(examination, directory, allocator);
        case NODE ->
            NodeCheck.run(examination, path.toAbsolutePath().normalize(), directory, allocator);
      }
    }
  }
}
