package io.vicinal.core;

import io.vicinal.core.engine.StorageOptions;
import io.vicinal.core.memory.DecryptedRows;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;

/** Options under which a database of a few records is short of memory. */
final class ScarceMemory {
  private ScarceMemory() {}

  /** Every index is mapped, and segments are sealed early. */
  static DatabaseOptions forAll(DatabaseOptions options) {
    return withoutRoomForIndexes(options, MemoryBudget.ofHeap(32 << 20));
  }

  /** Every index is mapped; a segment of a few records may go on growing. */
  static DatabaseOptions forSealed(DatabaseOptions options) {
    return withoutRoomForIndexes(options, MemoryBudget.ofHeap(128 << 20));
  }

  /** Encrypted rows are read through the block cache. */
  static DatabaseOptions forDecryptedRows(DatabaseOptions options) {
    MemoryBudget budget = MemoryBudget.ofHeap(1L << 30);
    DecryptedRows rows = budget.blockCache().decryptedRows();
    rows.add(rows.room());
    return withBudget(options, budget);
  }

  private static DatabaseOptions withoutRoomForIndexes(
      DatabaseOptions options, MemoryBudget budget) {
    // As if other collections had it, for as long as there is this budget.
    budget.charge(MemoryPart.SEALED, budget.limit(MemoryPart.SEALED));
    return withBudget(options, budget);
  }

  /** The options with another budget, and the limits that they have. */
  private static DatabaseOptions withBudget(DatabaseOptions options, MemoryBudget budget) {
    StorageOptions storage = options.storage();
    return options.withStorage(
        new StorageOptions(
            storage.maxGrowingRows(),
            storage.maxGrowingBytes(),
            storage.keptManifests(),
            storage.mergeBytesPerSecond(),
            storage.snapshotBytes(),
            storage.filterBytes(),
            storage.clock(),
            budget));
  }
}
