package io.vicinal.server.cli.connection;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import java.io.PrintWriter;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Which node is asked, and where its answer goes. */
public final class NodeTarget {
  /** Begins the names of snapshots that are made to be exported, and deleted then. */
  public static final String EXPORT_PREFIX = "vicinal-export-";

  /** The path of all collections. */
  public static final String COLLECTIONS = "/v1/collections";

  /** Set by the script that starts the JVM when the error stream is a terminal. */
  private static final String TERMINAL = "vicinal.terminal";

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--node",
      paramLabel = "URI",
      defaultValue = "http://127.0.0.1:8740",
      description =
          "The node's REST address, as in https://node:8740?authorities=/etc/vicinal/ca.pem for TLS."
              + " Default: ${DEFAULT-VALUE}.")
  @SuppressWarnings("NullAway.Init") // Set by picocli before the command runs.
  private String node;

  @Option(
      names = "--api-key",
      paramLabel = "KEY",
      defaultValue = "${env:VICINAL_API_KEY}",
      description =
          "API key. Default: the environment variable VICINAL_API_KEY, which is not"
              + " visible to other users of the machine.")
  private @Nullable String apiKey;

  /** The command that has these options. */
  public CommandLine commandLine() {
    return spec.commandLine();
  }

  /** A new client of the node. */
  public NodeClient client() {
    return usage(() -> NodeClient.of(node, apiKey(), this::warn));
  }

  /** The first line, since a pod gets the whole admin key file in its variable. */
  public Optional<String> apiKey() {
    return Optional.ofNullable(apiKey).flatMap(key -> key.strip().lines().findFirst());
  }

  /** What the command line says: an error of it is one of usage, whoever finds it. */
  public <T> T usage(Supplier<T> flags) {
    try {
      return flags.get();
    } catch (VicinalException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
    }
  }

  /** The path of a collection or of a snapshot. */
  public String path(String name) {
    return usage(() -> pathOf(name));
  }

  private static String pathOf(String name) {
    // The tilde is that of a staged collection.
    if (!name.matches("[A-Za-z0-9_~-]+(@[A-Za-z0-9_.:-]+)?")) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "collection name '"
              + name
              + "'; expected letters, digits, '_' or '-', and maybe '@' and a snapshot");
    }
    return COLLECTIONS + "/" + name;
  }

  /** A part of a path, as a URI has it. */
  public static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /** The error stream, where progress is shown. */
  public PrintWriter errors() {
    return spec.commandLine().getErr();
  }

  /** Whether somebody watches the error stream. */
  public static boolean isTerminal() {
    return Boolean.getBoolean(TERMINAL);
  }

  /** Says what is no error, and worth knowing. */
  public void warn(String message) {
    spec.commandLine().getErr().println("vicinal: " + Printable.of(message));
  }

  /** Writes a line to the standard output. */
  public void print(String line) {
    print(List.of(line));
  }

  /** Writes lines to the standard output. */
  public void print(List<String> lines) {
    PrintWriter out = spec.commandLine().getOut();
    lines.forEach(out::println);
    out.flush();
  }
}
