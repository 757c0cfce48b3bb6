package io.vicinal.cluster.replica;

import io.vicinal.cluster.shared.SharedModel;
import io.vicinal.core.remote.SegmentStore;
import io.vicinal.testkit.Seed;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/** What {@code bin/torture simulation} and {@code bin/torture model --shared} run. */
public final class ShardTorture {
  private static final int SIMULATIONS_A_LINE = 1000;
  private static final int OPERATIONS_A_LINE = 2000;

  private ShardTorture() {}

  /** Takes the trial, how much of it, and an empty directory. */
  public static void main(String[] arguments) throws IOException {
    System.exit(run(arguments, Optional.empty()) ? 0 : 1);
  }

  /** Runs a trial, with a real object store if one is given. Returns whether nothing was lost. */
  public static boolean run(String[] arguments, Optional<SegmentStore> real) throws IOException {
    PrintStream output = System.out;
    // What is logged would hide what is found.
    System.setOut(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
    Seed seed = Seed.ofRun();
    try {
      int amount = Integer.parseInt(arguments[1]);
      if (arguments[0].equals("model")) {
        Path folder = Path.of(arguments[2]);
        try (SharedModel model =
            real.isPresent()
                ? new SharedModel(folder, seed, real.get())
                : new SharedModel(folder, seed)) {
          repeat(amount, OPERATIONS_A_LINE, model.run()::run, model.run()::summary, output);
        }
      } else {
        SimulationRun run = new SimulationRun(seed, real);
        repeat(amount, SIMULATIONS_A_LINE, run::run, run::summary, output);
      }
      return true;
    } catch (RuntimeException | AssertionError e) {
      e.printStackTrace();
      output.println(arguments[0] + " with seed " + seed.value() + ": LOST, as said above");
      return false;
    }
  }

  /** Runs a trial in parts, with a line after each part. */
  private static void repeat(
      int amount, int part, IntConsumer trial, Supplier<String> summary, PrintStream output) {
    for (int left = amount; left > 0; left -= part) {
      trial.accept(Math.min(part, left));
      output.println(summary.get() + (left > part ? "" : ": nothing lost"));
    }
  }
}
