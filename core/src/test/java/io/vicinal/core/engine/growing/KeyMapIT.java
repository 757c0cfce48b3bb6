package io.vicinal.core.engine.growing;

import io.vicinal.core.Linearizability;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jetbrains.lincheck.datastructures.IntGen;
import org.jetbrains.lincheck.datastructures.Operation;
import org.jetbrains.lincheck.datastructures.Param;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class KeyMapIT {
  /** So many rows and keys that the next few make both arrays grow. */
  private static final int ROWS = 62;

  private static final int KEYS = 31;

  @Test
  @Tag("slow") // RemoteDatabaseContractIT reads records by their keys while they are written.
  void readersSeeEachRowOfAKeyWhileOneThreadPuts() {
    Linearizability.check(GrowingMap.class, RowsByKey.class);
  }

  /** A map that is about to grow. */
  public static class GrowingMap {
    private final KeyMap map = new KeyMap();
    private int rows;

    public GrowingMap() {
      while (rows < ROWS) {
        map.put(1000L + rows % KEYS, rows);
        rows++;
      }
    }

    /** By one thread at a time, as the protocol of the map wants. */
    @Operation(nonParallelGroup = "puts")
    public void put(@Param(gen = IntGen.class, conf = "0:2") int key) {
      map.put(key, rows++);
    }

    /** The rows of a key, newest first. */
    @Operation
    public List<Integer> rows(@Param(gen = IntGen.class, conf = "0:2") int key) {
      List<Integer> found = new ArrayList<>();
      for (int row = map.newest(key); row != KeyMap.NONE; row = map.previous(row)) {
        found.add(row);
      }
      return found;
    }
  }

  /** The sequential specification. */
  public static class RowsByKey {
    private final Map<Integer, List<Integer>> rows = new HashMap<>();
    private int next = ROWS;

    public void put(int key) {
      rows.computeIfAbsent(key, absent -> new ArrayList<>()).add(0, next++);
    }

    public List<Integer> rows(int key) {
      return List.copyOf(rows.getOrDefault(key, Collections.emptyList()));
    }
  }
}
