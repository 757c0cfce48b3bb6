package io.vicinal.flink.trial;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import io.vicinal.flink.trial.ExactlyOnceTrial.Outcome;
import io.vicinal.testkit.Seed;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import org.apache.flink.connector.base.DeliveryGuarantee;

/** What {@code bin/torture exactly-once} runs. */
final class FlinkTorture {
  private FlinkTorture() {}

  /** Takes the checkout, the number of kills, an empty directory, and the sink's guarantee. */
  public static void main(String[] arguments) throws Exception {
    PrintStream output = System.out;
    // What is logged would hide what is found.
    System.setOut(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
    Path checkout = Path.of(arguments[0]);
    if (!Pipeline.installFlink(checkout)) {
      System.err.println("bin/torture: Flink cannot be downloaded; expected access to PyPI");
      System.exit(2);
    }
    DeliveryGuarantee guarantee =
        DeliveryGuarantee.valueOf(arguments[3].toUpperCase(Locale.ROOT).replace('-', '_'));
    boolean passed = false;
    try (Pipeline pipeline = Pipeline.start(checkout, Path.of(arguments[2]))) {
      Outcome outcome =
          new ExactlyOnceTrial(pipeline, guarantee, Seed.ofRun(), output::println)
              .run(Integer.parseInt(arguments[1]));
      passed = outcome.findings().isEmpty();
      print(outcome.findings(), output);
      output.println(
          outcome.summary()
              + (passed ? ": nothing lost, nothing twice" : ": NOT EXACTLY ONCE, as said above"));
    } catch (Exception | AssertionError e) {
      e.printStackTrace();
      output.println("exactly-once with seed " + Seed.ofRun().value() + ": FAILED, as said above");
    }
    System.exit(passed ? 0 : 1);
  }

  private static void print(List<Finding> findings, PrintStream output) {
    findings.stream()
        .collect(groupingBy(Finding::kind, TreeMap::new, toList()))
        .forEach((kind, all) ->
            output.println(kind + " " + all.size() + " times, as in " + all.get(0).detail()));
  }
}
