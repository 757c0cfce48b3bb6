package io.vicinal.server.chaos;

import io.vicinal.testkit.Minio;
import io.vicinal.testkit.Seed;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What {@code bin/torture chaos} and {@code hosts} run, and {@code linearizability} on several
 * nodes.
 */
final class Chaos {
  private static final int S3_ARGUMENT = 7;

  private Chaos() {}

  /**
   * Takes the command, its minutes or histories, an empty directory, the nodes, the faults, how
   * many histories run abreast, the name of a {@link Hosting}, and optionally "s3".
   */
  public static void main(String[] arguments) throws IOException {
    PrintStream output = System.out;
    PrintStream errors = System.err;
    // What clients log would hide what is found.
    System.setOut(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
    TrialPlan plan;
    try {
      plan = plan(arguments);
    } catch (IllegalArgumentException e) {
      errors.println("bin/torture: " + e.getMessage());
      System.exit(2);
      return;
    }
    if (List.of(arguments).indexOf("s3") == S3_ARGUMENT) {
      plan = plan.onS3();
      // The namespaces reach no registry.
      Path unused = Minio.install();
    }
    if (plan.hosting() == Hosting.HOSTS && !Namespaces.areEntered()) {
      System.exit(Namespaces.trial(arguments).inheritIO().start().onExit().join().exitValue());
    }
    Path folder = Path.of(arguments[2]);
    // What nodes in this process log.
    System.setErr(new PrintStream(folder.resolve("log").toFile(), StandardCharsets.UTF_8));
    ChaosTrial trial = new ChaosTrial(plan, Seed.ofRun().value(), output);
    try {
      trial.run(folder);
      output.println(trial.summary() + ": nothing lost");
      // Threads of clients that wait for nothing.
      System.exit(0);
    } catch (Exception | Error e) {
      e.printStackTrace(errors);
      output.println(trial.summary() + ": FAILED, as said above");
      System.exit(1);
    }
  }

  private static TrialPlan plan(String[] arguments) {
    int amount = Integer.parseInt(arguments[1]);
    int nodes = Integer.parseInt(arguments[3]);
    Hosting hosting = Hosting.valueOf(arguments[6]);
    List<Fault.Kind> kinds = Fault.Kind.parse(arguments[4], hosting.faults(nodes));
    if (kinds.contains(Fault.Kind.LOST_NODE)
        && Set.of(Fault.Kind.LOST_NODE, Fault.Kind.KEY_ROTATION).containsAll(kinds)) {
      throw new IllegalArgumentException(
          "no fault can follow lost-node; expected one beside it and key-rotation");
    }
    if (hosting == Hosting.HOSTS) {
      requireHosts();
      return TrialPlan.hosts(nodes, kinds, Duration.ofMinutes(amount));
    }
    TrialPlan plan =
        arguments[0].equals("chaos")
            ? TrialPlan.chaos(nodes, kinds, Duration.ofMinutes(amount))
            : TrialPlan.histories(nodes, hosting, kinds, amount, Integer.parseInt(arguments[5]));
    if (plan.needsMachines() && !Machine.isAvailable()) {
      throw new IllegalArgumentException(
          "no cc on the PATH; expected a C compiler, or --faults without those of disk and clock");
    }
    return plan;
  }

  private static void requireHosts() {
    List<String> missing = Namespaces.missingPrograms();
    if (!missing.isEmpty()) {
      throw new IllegalArgumentException(
          "no "
              + missing
              + " on the PATH; install gcc, haproxy, iproute2, nftables and util-linux");
    }
    Optional<String> refusal = Namespaces.refusal();
    if (refusal.isPresent()) {
      throw new IllegalArgumentException(refusal.get() + "; run it as root, or run chaos");
    }
  }
}
