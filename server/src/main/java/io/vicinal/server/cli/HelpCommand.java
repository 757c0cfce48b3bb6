package io.vicinal.server.cli;

import io.vicinal.server.cli.convention.StandardCommand;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Shows the help of a command at any depth; picocli's own goes one level down. */
@Command(
    name = "help",
    description = "Shows the help of a command.",
    helpCommand = true,
    footerHeading = "%nExamples:%n",
    footer = {"  vicinal help server", "  vicinal help bench ann"})
final class HelpCommand extends StandardCommand implements Runnable {
  @Parameters(
      paramLabel = "COMMAND",
      description = "The command to explain. Default: vicinal itself.")
  private List<String> words = List.of();

  @Override
  public void run() {
    CommandLine command = spec.root().commandLine();
    for (String word : words) {
      CommandLine next = command.getSubcommands().get(word);
      if (next == null) {
        throw new ParameterException(command, Vicinal.unknown(word, command));
      }
      command = next;
    }
    command.usage(spec.commandLine().getOut());
  }
}
