package io.vicinal.server.cli.connection;

import io.vicinal.server.cli.convention.StandardCommand;
import picocli.CommandLine.Mixin;

/** A command that asks a running node. */
public abstract class NodeCommand extends StandardCommand implements Runnable {
  /** The node, and where its answer goes. */
  @Mixin protected final NodeTarget target = new NodeTarget();
}
