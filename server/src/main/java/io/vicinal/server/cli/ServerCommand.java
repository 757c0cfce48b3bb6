package io.vicinal.server.cli;

import io.vicinal.api.internal.Daemons;
import io.vicinal.server.NameCaches;
import io.vicinal.server.Node;
import io.vicinal.server.cli.convention.ExitCodes;
import io.vicinal.server.cli.convention.StandardCommand;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.config.NodeVersion;
import io.vicinal.server.logging.NodeLogging;
import io.vicinal.server.memory.IdleMemory;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs a node until the process is told to stop. */
@Command(
    name = "server",
    description = {
      "Runs a node.",
      "",
      "When the node is ready, it prints one line with the addresses of REST and Arrow Flight. The"
          + " log goes to standard error. SIGTERM and Ctrl-C shut the node down cleanly with exit"
          + " code 0, even during startup."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  vicinal server --data /var/lib/vicinal",
      "  vicinal server --config node.yaml --set log.format=ecs",
      "  vicinal server --data /tmp/vicinal --port 0 --flight-port 0"
    })
final class ServerCommand extends StandardCommand implements Callable<Integer> {
  @Mixin private final SettingsOptions options = new SettingsOptions();

  @Option(
      names = "--stop-on-eof",
      description =
          "Also shut down when standard input ends. If standard input is a pipe from the parent"
              + " process, the node then stops when the parent dies.")
  private boolean stopOnEof;

  @Override
  public Integer call() throws InterruptedException {
    NameCaches.shorten();
    NodeConfiguration configuration = NodeConfiguration.of(options.settings(System.getenv()));
    NodeLogging.configure(configuration.log());
    Node node = Node.of(configuration);
    Thread hook = new Thread(() -> stop(node), "shutdown");
    Runtime.getRuntime().addShutdownHook(hook);
    if (stopOnEof) {
      Daemons.thread("standard-input", () -> stopAtEndOfInput(node)).start();
    }
    try {
      node.open();
      announce(node, configuration);
      boolean isStandalone = configuration.cluster().members().isEmpty();
      IdleMemory.watch(
          node.budget(),
          isStandalone ? IdleMemory.Pauses.ALLOWED : IdleMemory.Pauses.FORBIDDEN,
          node::hasRequests);
    } catch (RuntimeException | Error e) {
      if (wasNotTold(node, hook)) {
        throw e;
      }
    }
    node.awaitStopped();
    return ExitCodes.OK;
  }

  private void announce(Node node, NodeConfiguration configuration) {
    PrintWriter out = spec.commandLine().getOut();
    out.println(
        "vicinal "
            + NodeVersion.current()
            + " is ready: REST "
            + node.restUri()
            + ", Flight "
            + node.flightUri()
            + ", data "
            + configuration.dataDirectory().toAbsolutePath().normalize());
    out.flush();
  }

  /** Whether the node failed by itself; then its process ends with another status than a stop. */
  private static boolean wasNotTold(Node node, Thread hook) {
    try {
      return !node.isStopping() && Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The process is ending already: a signal came at that moment.
      return false;
    }
  }

  private static void stopAtEndOfInput(Node node) {
    try {
      System.in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      LoggerFactory.getLogger(ServerCommand.class).warn("cannot read standard input; stopping", e);
    }
    stop(node);
  }

  /**
   * A signal would end the process with 128 and more; a stop in order is a success. Synchronized,
   * so that a second reason to stop does not halt the process while the first closes the node.
   */
  private static synchronized void stop(Node node) {
    int status = ExitCodes.FAILED;
    try {
      if (!node.isWaitingForOthers()) {
        node.close();
      }
      status = ExitCodes.OK;
    } catch (RuntimeException | Error e) {
      LoggerFactory.getLogger(ServerCommand.class).error("the node did not stop in order", e);
    } finally {
      Runtime.getRuntime().halt(status);
    }
  }
}
