package io.vicinal.core.exact;

import io.vicinal.core.Linearizability;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jetbrains.lincheck.datastructures.Operation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RowClaimsIT {
  private static final int ROWS = 9;

  @Test
  @Tag("slow") // ExactScanTest checks the rows that a scan claims.
  void handsOutEachAcceptedRowOnce() {
    Linearizability.check(Claims.class, Rows.class);
  }

  static boolean isAccepted(int row) {
    return row % 3 != 1;
  }

  /** Threads that claim rows. */
  public static class Claims {
    private final RowClaims claims = new RowClaims(ROWS, RowClaimsIT::isAccepted);

    @Operation
    public List<Integer> claimTwo() {
      int[] rows = new int[2];
      int count = claims.claim(rows);
      return Arrays.stream(rows, 0, count).boxed().toList();
    }

    @Operation
    public long claimed() {
      return claims.claimed();
    }
  }

  /** The sequential specification. */
  public static class Rows {
    private final List<Integer> left = new ArrayList<>();
    private long claimed;

    public Rows() {
      for (int row = 0; row < ROWS; row++) {
        if (isAccepted(row)) {
          left.add(row);
        }
      }
    }

    public List<Integer> claimTwo() {
      List<Integer> next = List.copyOf(left.subList(0, Math.min(2, left.size())));
      left.subList(0, next.size()).clear();
      claimed += next.size();
      return next;
    }

    public long claimed() {
      return claimed;
    }
  }
}
