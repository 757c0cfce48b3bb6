package io.vicinal.server.cli.cluster;

import io.vicinal.api.Printable;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.cluster.recover.ClusterRecovery;
import io.vicinal.core.remote.SegmentStore;
import io.vicinal.server.cli.convention.StandardCommand;
import io.vicinal.server.config.CloudOptions;
import io.vicinal.server.config.LogFormat;
import io.vicinal.server.config.LogLevel;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.config.Settings;
import io.vicinal.server.config.YamlFile;
import io.vicinal.server.logging.NodeLogging;
import io.vicinal.server.store.ObjectStores;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Makes a standalone data directory from the survivors of a cluster. */
@Command(
    name = "recover",
    description = {
      "Builds a standalone node from the surviving nodes of a cluster that has lost its majority.",
      "Stop the surviving nodes first. The command does not change their directories.",
      "",
      "Each shard is taken from the surviving node that has its most recent state. The command"
          + " prints which shards and writes may be missing. Without --yes, it does nothing else."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  vicinal cluster recover --data /var/lib/vicinal --into /var/lib/recovered",
      "  vicinal cluster recover --data /mnt/a --data /mnt/b --into /mnt/new --yes"
    })
final class RecoverCommand extends StandardCommand implements Runnable {
  @Option(
      names = "--data",
      paramLabel = "DIR",
      required = true,
      description = "The data directory of a stopped survivor. May be given several times.")
  private List<Path> survivors = new ArrayList<>();

  @Option(
      names = "--into",
      paramLabel = "NEW",
      required = true,
      description = "The new data directory, which must be empty or absent.")
  @SuppressWarnings("NullAway.Init") // Set by picocli before the command runs.
  private Path into;

  @Option(names = "--yes", description = "Accept the losses, and write the new directory.")
  private boolean yes;

  @Option(
      names = "--key",
      paramLabel = "WHERE",
      description = {
        "Location of the surviving nodes' encryption key, as in file:/etc/vicinal/key. The same key"
            + " encrypts the new directory.",
        "Default: VICINAL__ENCRYPTION__KEY."
      })
  private @Nullable String key;

  @Option(
      names = "--former-key",
      paramLabel = "WHERE",
      description = {
        "Location of the other encryption key, if the cluster was rotating its key.",
        "Default: VICINAL__ENCRYPTION__FORMER_KEY."
      })
  private @Nullable String formerKey;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "A surviving node's configuration. The command takes only the options shared.* from it,"
              + " with which it reads the evicted records of shared collections.")
  private @Nullable Path config;

  @Override
  public void run() {
    NodeLogging.configure(new NodeConfiguration.Log(LogFormat.TEXT, LogLevel.ERROR));
    ShardedOptions options =
        ShardedOptions.DEFAULT.withEncryption(KeyFlags.resolve(key, formerKey));
    try (ClusterRecovery recovery = ClusterRecovery.plan(survivors, into, options)) {
      recovery.report().forEach(this::print);
      if (yes) {
        write(recovery);
        print("recovered; start it without cluster.members: vicinal server --data " + into);
      } else {
        print("nothing was written; add --yes to write " + into);
      }
    }
  }

  private void write(ClusterRecovery recovery) {
    Settings settings =
        Settings.of(
            config == null ? List.of() : YamlFile.read(config),
            Settings.ofEnvironment(System.getenv()));
    Optional<SegmentStore> store =
        NodeConfiguration.Sharing.of(settings)
            .map(place -> ObjectStores.open(place, CloudOptions.of(settings)));
    try {
      recovery.run(store, this::print);
    } finally {
      store.ifPresent(SegmentStore::close);
    }
  }

  private void print(String line) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(Printable.of(line));
    out.flush();
  }
}
