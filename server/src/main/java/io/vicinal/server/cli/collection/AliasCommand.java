package io.vicinal.server.cli.collection;

import io.vicinal.protocol.collection.AliasJson;
import io.vicinal.server.cli.connection.NodeCommand;
import io.vicinal.server.cli.connection.NodeTarget;
import io.vicinal.server.cli.convention.CommandGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Gives the collections of a running node other names. */
@Command(
    name = "alias",
    description = "Manages aliases, which switch clients between collections atomically.",
    footerHeading = "%nExample:%n",
    footer = "  vicinal alias set books books-v2",
    subcommands = {AliasCommand.ListAll.class, AliasCommand.Assign.class, AliasCommand.Drop.class})
public final class AliasCommand extends CommandGroup {
  private static final String ALIASES = "/v1/aliases";

  private static String line(AliasJson alias) {
    return alias.alias() + " -> " + alias.collection();
  }

  /** Shows them. */
  @Command(name = "list", description = "Lists the aliases.", footer = "  vicinal alias list")
  static final class ListAll extends NodeCommand {
    @Override
    public void run() {
      target.print(
          target.client().get(ALIASES, AliasJson.Listing.class).aliases().stream()
              .map(AliasCommand::line)
              .toList());
    }
  }

  /** Creates or switches one. */
  @Command(
      name = "set",
      description = "Creates an alias, or switches it to another collection.",
      footer = "  vicinal alias set books books-v2")
  static final class Assign extends NodeCommand {
    @Parameters(index = "0", paramLabel = "ALIAS", description = "The alias.")
    private String alias;

    @Parameters(
        index = "1",
        paramLabel = "COLLECTION",
        description = "The collection that it points to.")
    private String collection;

    @Override
    public void run() {
      target.print(
          line(target.client().post(ALIASES, new AliasJson(alias, collection), AliasJson.class)));
    }
  }

  /** Removes one. */
  @Command(
      name = "drop",
      description = "Drops an alias; its collection stays.",
      footer = "  vicinal alias drop books")
  static final class Drop extends NodeCommand {
    @Parameters(index = "0", paramLabel = "ALIAS", description = "The alias.")
    private String alias;

    @Override
    public void run() {
      target.client().delete(ALIASES + "/" + NodeTarget.encode(alias), AliasJson.Listing.class);
      target.print("dropped " + alias);
    }
  }
}
