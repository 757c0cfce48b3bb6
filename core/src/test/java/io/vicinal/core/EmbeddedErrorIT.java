package io.vicinal.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.ErrorCategory;
import io.vicinal.api.VicinalException;
import io.vicinal.core.DatabaseLife.Workload;
import io.vicinal.core.encryption.TestKeys;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FaultyDirectory.Unsynced;
import io.vicinal.testkit.Sample;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Has each operation on the disk of a database fail, one a life, and the life go on: what fails is
 * said to fail, reads are right, and what was acknowledged is there after a restart. A {@link
 * Sample} leaves some out.
 */
class EmbeddedErrorIT {
  private static final Set<ErrorCategory> EXPECTED =
      EnumSet.of(ErrorCategory.UNAVAILABLE, ErrorCategory.UNKNOWN_OUTCOME, ErrorCategory.CONFLICT);

  /** Each place is a life and two restarts, so the sample is wider than that of other sweeps. */
  private static final int STRIDE = Sample.of(29, 1);

  /** For the sweeps that have fewer places. */
  private static final int SHORT_STRIDE = Sample.of(21, 1);

  @ParameterizedTest
  @EnumSource(Workload.class)
  void losesNothingWhereAnOperationFails(Workload workload) {
    int places = sweep(workload, STRIDE, (disk, n) -> disk.failOperation(n, "Input/output error"));
    assertThat(places).isGreaterThan(200);
  }

  @ParameterizedTest
  @EnumSource(Workload.class)
  void losesNothingWhereAReadFails(Workload workload) {
    int places = sweep(workload, SHORT_STRIDE, (disk, n) -> disk.failRead(n, "Input/output error"));
    assertThat(places).isGreaterThan(40);
  }

  /** Where the operation is a write, it is a short one. */
  @ParameterizedTest
  @EnumSource(Workload.class)
  void losesNothingWhereTheDiskIsFull(Workload workload) {
    int places = sweep(workload, STRIDE, FaultyDirectory::fillAt);
    assertThat(places).isGreaterThan(200);
  }

  @Test
  void losesNothingOfWhatIsEncryptedWhereAnOperationFails() {
    int places =
        sweep(
            () -> new DatabaseLife(Workload.WRITE, TestKeys.under(1)),
            SHORT_STRIDE,
            (disk, n) -> disk.failOperation(3 * n, "Input/output error"));
    assertThat(places).isGreaterThan(60);
  }

  @Test
  void losesNothingOfWhatIsEncryptedWhereTheDiskIsFull() {
    int places =
        sweep(
            () -> new DatabaseLife(Workload.WRITE, TestKeys.under(1)),
            STRIDE,
            FaultyDirectory::fillAt);
    assertThat(places).isGreaterThan(200);
  }

  private static int sweep(
      Workload workload, int stride, BiConsumer<FaultyDirectory, Integer> fault) {
    return sweep(() -> new DatabaseLife(workload), stride, fault);
  }

  /** Lives with the fault further and further on, until one has none; says where the last was. */
  private static int sweep(
      Supplier<DatabaseLife> lives, int stride, BiConsumer<FaultyDirectory, Integer> fault) {
    for (int n = 1; ; n += stride) {
      String where = "fault " + n;
      FaultyDirectory disk = FaultyDirectory.create();
      fault.accept(disk, n);
      DatabaseLife life = lives.get();
      try {
        life.live(disk, step -> attempt(step, where));
      } catch (VicinalException e) {
        // The database does not open.
        requireExpected(e, where);
      }
      for (Unsynced unsynced : List.of(Unsynced.DROPPED, Unsynced.KEPT)) {
        life.checkAfterRestarts(disk.afterPowerFailure(unsynced, n), 1, where + ", " + unsynced);
      }
      if (!disk.hasFailed()) {
        return n - stride;
      }
    }
  }

  private static void attempt(Runnable step, String where) {
    try {
      step.run();
    } catch (VicinalException e) {
      requireExpected(e, where);
    }
  }

  private static void requireExpected(VicinalException failure, String where) {
    assertThat(EXPECTED).as("%s: %s", where, failure).contains(failure.code().category());
  }
}
