package io.vicinal.core.io;

import io.vicinal.api.VicinalException;
import io.vicinal.core.io.FaultyDirectory.Unsynced;
import java.util.List;
import java.util.function.Supplier;

/** Lets the power fail at one place after the other, and checks every disk that may remain. */
public final class CrashSweep {
  private CrashSweep() {}

  /**
   * Sweeps until a trial lives to its end.
   *
   * @param trials makes a trial for each place
   * @param stride after how many operations the next place comes; 1 for every one. A sweep that
   *     leaves out places tries only the kinds of loss of {@link Unsynced#triedAt}
   * @param seeds how often what a power failure leaves by chance is tried
   * @return how many states of the disk were checked
   */
  public static int run(Supplier<? extends CrashTrial> trials, int stride, int seeds) {
    int states = 0;
    boolean finished = false;
    for (int crash = 1; !finished; crash += stride) {
      FaultyDirectory disk = FaultyDirectory.create().crashAfter(crash);
      CrashTrial trial = trials.get();
      finished = livesToItsEnd(trial, disk);
      List<Unsynced> kinds =
          stride == 1 ? List.of(Unsynced.values()) : Unsynced.triedAt(crash / stride);
      for (Unsynced unsynced : kinds) {
        for (int seed = 0; seed < (unsynced.isChance() ? seeds : 1); seed++) {
          String where = "crash after " + crash + ", " + unsynced + ", seed " + seed;
          trial.check(disk.afterPowerFailure(unsynced, 1000L * seed + crash), where);
          states++;
        }
      }
    }
    return states;
  }

  private static boolean livesToItsEnd(CrashTrial trial, FaultyDirectory disk) {
    try {
      trial.live(disk);
      return true;
    } catch (PowerFailure e) {
      return false;
    } catch (VicinalException e) {
      // What happens while a log applies an entry comes back as the failure of that entry.
      for (Throwable cause = e; cause != null; cause = cause.getCause()) {
        if (cause instanceof PowerFailure) {
          return false;
        }
      }
      throw e;
    }
  }
}
