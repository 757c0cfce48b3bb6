package io.vicinal.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.server.TestNode;
import java.io.PrintWriter;
import java.io.StringWriter;
import picocli.CommandLine;

/**
 * What a command left.
 *
 * @param code its exit code
 * @param out its output
 * @param err its errors
 */
public record Outcome(int code, String out, String err) {
  /** Runs a command, whose words are separated by spaces, against a node. */
  public static Outcome on(TestNode node, String command) {
    return of((command + " --node=" + node.node().restUri()).split(" ", -1));
  }

  /** As {@link #on}, for a command that must succeed. */
  public static Outcome succeed(TestNode node, String command) {
    Outcome outcome = on(node, command);
    assertThat(outcome.code()).as(outcome.err()).isZero();
    return outcome;
  }

  /** Runs a command in this process. */
  public static Outcome of(String... arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    CommandLine line = Vicinal.commandLine();
    line.setOut(new PrintWriter(out, true)).setErr(new PrintWriter(err, true));
    int code = line.execute(arguments);
    return new Outcome(code, out.toString(), err.toString());
  }
}
