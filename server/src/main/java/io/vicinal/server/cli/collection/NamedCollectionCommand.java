package io.vicinal.server.cli.collection;

import io.vicinal.server.cli.connection.NodeCommand;
import picocli.CommandLine.Parameters;

/** A command whose first parameter is the name of a collection. */
abstract class NamedCollectionCommand extends NodeCommand {
  @Parameters(index = "0", paramLabel = "NAME", description = "The collection.")
  String name;
}
