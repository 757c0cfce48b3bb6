package io.vicinal.server.cli;

import io.vicinal.core.encryption.Encryption;
import io.vicinal.server.cli.convention.CommandGroup;
import io.vicinal.server.cli.convention.StandardCommand;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.config.Options;
import io.vicinal.server.config.Setting;
import io.vicinal.server.config.Settings;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Looks at configurations without starting a node. */
@Command(
    name = "config",
    description = "Checks a configuration, or shows what a node would use.",
    footer = {
      "  vicinal config check --config node.yaml",
      "  vicinal config print --effective --config node.yaml --set rest.port=9000"
    },
    subcommands = {ConfigCommand.Check.class, ConfigCommand.Print.class})
final class ConfigCommand extends CommandGroup {
  /** Says whether a node would accept a configuration. */
  @Command(
      name = "check",
      description = "Validates the configuration: exit code 0 if valid, 3 if not.",
      footer = "  vicinal config check --config node.yaml")
  static final class Check extends StandardCommand implements Runnable {
    @Mixin private final SettingsOptions options = new SettingsOptions();

    @Override
    public void run() {
      Encryption unused =
          NodeConfiguration.of(options.settings(System.getenv())).keys().resolve(System.getenv());
      spec.commandLine().getOut().println("the configuration is good");
      spec.commandLine().getOut().flush();
    }
  }

  /** Shows the values of options. */
  @Command(
      name = "print",
      description = "Prints each option that is set, with its value and source.",
      footer = "  vicinal config print --effective --config node.yaml")
  static final class Print extends StandardCommand implements Runnable {
    @Mixin private final SettingsOptions options = new SettingsOptions();

    @Option(names = "--effective", description = "Show the defaults of the other options as well.")
    private boolean effective;

    @Override
    public void run() {
      Settings settings = options.settings(System.getenv());
      NodeConfiguration.of(settings);
      PrintWriter out = spec.commandLine().getOut();
      Options.ALL.stream()
          .map(settings::setting)
          .filter(setting -> effective || !setting.isDefault())
          .forEach(setting -> out.println(line(setting)));
      out.flush();
    }

    private static String line(Setting setting) {
      return setting.key() + ": " + setting.text() + "  # " + setting.origin();
    }
  }
}
