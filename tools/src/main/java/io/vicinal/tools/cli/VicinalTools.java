package io.vicinal.tools.cli;

import io.vicinal.server.cli.Vicinal;
import io.vicinal.tools.bench.BenchCommand;
import java.util.Objects;
import picocli.CommandLine;

/**
 * The node's command line with the commands of this module. The launcher starts it for every
 * command that the node does not have, so a node runs without the readers of files.
 */
public final class VicinalTools {
  private VicinalTools() {}

  /** Runs a command and ends the process with its exit code. */
  public static void main(String[] arguments) {
    System.exit(commandLine().execute(arguments));
  }

  /** The command line with all commands. */
  public static CommandLine commandLine() {
    return Vicinal.commandLine(root -> {
      Objects.requireNonNull(root.getSubcommands().get("snapshot"))
          .addSubcommand(new SnapshotExport())
          .addSubcommand(new SnapshotImport());
      Objects.requireNonNull(root.getSubcommands().get("collections"))
          .addSubcommand(new VerifyCommand());
      root.addSubcommand(new ImportCommand());
      root.addSubcommand(new ExportCommand());
      root.addSubcommand(new BenchCommand());
    });
  }
}
