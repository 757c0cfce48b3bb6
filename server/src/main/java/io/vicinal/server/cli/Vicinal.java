package io.vicinal.server.cli;

import io.vicinal.api.VicinalException;
import io.vicinal.protocol.json.NearestName;
import io.vicinal.server.cli.backup.BackupCommand;
import io.vicinal.server.cli.backup.SnapshotCommand;
import io.vicinal.server.cli.check.CheckCommand;
import io.vicinal.server.cli.cluster.ClusterCommand;
import io.vicinal.server.cli.cluster.KeysCommand;
import io.vicinal.server.cli.collection.AliasCommand;
import io.vicinal.server.cli.collection.CollectionsCommand;
import io.vicinal.server.cli.convention.CommandGroup;
import io.vicinal.server.cli.convention.ExitCodes;
import io.vicinal.server.cli.job.JobsCommand;
import io.vicinal.server.cli.read.CountCommand;
import io.vicinal.server.cli.read.GetCommand;
import io.vicinal.server.cli.read.ReadCommand;
import io.vicinal.server.cli.read.SearchCommand;
import java.io.PrintWriter;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.UnmatchedArgumentException;

/** The root of the command line. */
@Command(
    name = "vicinal",
    description = "A vector database for Spark, Flink and Kafka.",
    footer = {
      "  vicinal server --data /var/lib/vicinal",
      "  vicinal import books.parquet",
      "  vicinal config print --effective --config node.yaml",
      "  vicinal bench ann --base base.fvecs --query query.fvecs --metric cosine",
      "  vicinal help server",
      "",
      "Exit codes: 0 done, 1 failed, 2 wrong command line, 3 wrong configuration, 4 data directory",
      "in use, 5 port in use, 6 damaged or unreadable files, 7 node unavailable.",
      "The command collections verify exits with 8 if differences remain.",
      "The command check has its own exit codes: see vicinal help check."
    })
public final class Vicinal extends CommandGroup {
  private static final int REPLACEMENT = 0xFFFD;

  @Option(
      names = "--verbose",
      scope = ScopeType.INHERIT,
      description = "Print the stack trace of an error.")
  private boolean verbose;

  /** Runs a command and ends the process with its exit code. */
  public static void main(String[] arguments) {
    System.exit(commandLineFor(arguments).execute(arguments));
  }

  /** With only the command that the arguments begin with: picocli is slow to read them all. */
  static CommandLine commandLineFor(String... arguments) {
    List<Object> named =
        subcommands().stream()
            .filter(command -> !(command instanceof HelpCommand))
            .filter(command -> arguments.length > 0 && name(command).equals(arguments[0]))
            .toList();
    return commandLine(named.isEmpty() ? subcommands() : named, root -> {});
  }

  private static String name(Object command) {
    return command.getClass().getAnnotation(Command.class).name();
  }

  /** The command line with the node's commands. */
  static CommandLine commandLine() {
    return commandLine(root -> {});
  }

  /** The command line with the node's commands, and those that another module adds to its root. */
  public static CommandLine commandLine(Consumer<CommandLine> moreCommands) {
    return commandLine(subcommands(), moreCommands);
  }

  private static CommandLine commandLine(
      List<Object> commands, Consumer<CommandLine> moreCommands) {
    Vicinal root = new Vicinal();
    CommandLine line =
        new CommandLine(root) {
          @Override
          public ParseResult parseArgs(String... arguments) {
            requireDecoded(this, arguments);
            setExpandAtFiles(!isRead(this, arguments));
            return super.parseArgs(arguments);
          }
        };
    commands.forEach(line::addSubcommand);
    moreCommands.accept(line);
    line.setExecutionStrategy(Vicinal::execute);
    line.setExecutionExceptionHandler(root::explain);
    line.setParameterExceptionHandler(Vicinal::explainUsage);
    line.setUsageHelpWidth(100);
    line.getSubcommands().values().forEach(Vicinal::addHelp);
    return line;
  }

  /** The commands, in the order of the help. A new one is registered here. */
  private static List<Object> subcommands() {
    return List.of(
        new HelpCommand(),
        new ServerCommand(),
        new ConfigCommand(),
        new CollectionsCommand(),
        new SearchCommand(),
        new GetCommand(),
        new CountCommand(),
        new IngestCommand(),
        new SnapshotCommand(),
        new BackupCommand(),
        new JobsCommand(),
        new KeysCommand(),
        new AliasCommand(),
        new ClusterCommand(),
        new CheckCommand(),
        new ArchiveClassesCommand());
  }

  /** Java replaces the bytes that the locale has no character for, and so changes a filter. */
  private static void requireDecoded(CommandLine root, String... arguments) {
    String encoding = System.getProperty("sun.jnu.encoding", "UTF-8");
    for (int i = 0; i < arguments.length; i++) {
      if (arguments[i].indexOf(REPLACEMENT) >= 0 && !encoding.equals("UTF-8")) {
        throw new ParameterException(
            root,
            "argument %d has characters that the locale's %s lacks; set LC_ALL to a UTF-8 locale"
                .formatted(i + 1, encoding));
      }
    }
  }

  /** Reads take ids and texts, in which {@code @name} is data and no file of arguments. */
  private static boolean isRead(CommandLine root, String... arguments) {
    return Stream.of(arguments)
        .filter(word -> !word.startsWith("-"))
        .findFirst()
        .map(root.getSubcommands()::get)
        .filter(command -> command.getCommand() instanceof ReadCommand)
        .isPresent();
  }

  private static void addHelp(CommandLine command) {
    command.setUsageHelpWidth(100);
    command.getSubcommands().values().forEach(Vicinal::addHelp);
  }

  /**
   * A request for help forgives unknown words; that of a command that there is not is a mistake.
   */
  private static int execute(ParseResult arguments) {
    for (ParseResult each = arguments; each != null; each = each.subcommand()) {
      CommandLine command = each.commandSpec().commandLine();
      List<String> unknown = each.unmatched();
      if (!unknown.isEmpty()
          && !unknown.get(0).startsWith("-")
          && !command.getSubcommands().isEmpty()) {
        throw new UnmatchedArgumentException(command, unknown);
      }
    }
    return new CommandLine.RunLast().execute(arguments);
  }

  /** What is wrong, and where the whole help is. */
  private static int explainUsage(ParameterException error, String[] arguments) {
    CommandLine command = error.getCommandLine();
    PrintWriter err = command.getErr();
    err.println(
        "vicinal: "
            + (error instanceof UnmatchedArgumentException unmatched
                ? unknown(unmatched.getUnmatched().get(0), command)
                : error.getMessage()));
    err.println("See " + command.getCommandSpec().qualifiedName() + " --help");
    return ExitCodes.USAGE;
  }

  /** Says that a command has no such option or command below it, and what may have been meant. */
  static String unknown(String word, CommandLine command) {
    boolean option = word.startsWith("-");
    String name = option ? word.split("=", 2)[0] : word;
    Set<String> known =
        option ? command.getCommandSpec().optionsMap().keySet() : command.getSubcommands().keySet();
    String kind = option ? "option" : known.isEmpty() ? "argument" : "command";
    String hint = kind.equals("argument") ? "expected no more" : NearestName.hint(name, known);
    return "unknown " + kind + " '" + name + "'; " + hint;
  }

  /** One line for what we know, a stack trace for what we do not. */
  private int explain(Exception error, CommandLine command, ParseResult arguments) {
    if (error instanceof VicinalException known) {
      command.getErr().println("vicinal: " + known.getMessage());
      if (verbose) {
        known.printStackTrace(command.getErr());
      }
      return ExitCodes.of(known.code());
    }
    command.getErr().println("vicinal: internal error: " + error);
    error.printStackTrace(command.getErr());
    return ExitCodes.FAILED;
  }
}
