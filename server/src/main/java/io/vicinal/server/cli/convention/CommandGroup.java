package io.vicinal.server.cli.convention;

import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;

/** A command that has subcommands, and by itself only says which. */
@Command(synopsisSubcommandLabel = "COMMAND", footerHeading = "%nExamples:%n")
public abstract class CommandGroup extends StandardCommand implements Runnable {
  @Override
  public final void run() {
    throw new ParameterException(
        spec.commandLine(),
        "no command; expected one of " + String.join(", ", spec.subcommands().keySet()));
  }
}
