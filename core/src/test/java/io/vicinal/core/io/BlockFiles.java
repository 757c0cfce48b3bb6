package io.vicinal.core.io;

import io.vicinal.core.memory.MemoryBudget;

/** Opens files for tests of their readers. */
public final class BlockFiles {
  private BlockFiles() {}

  /** Opens a file as it is, so that its reader finds any damage. */
  public static BlockFile open(StorageDirectory directory, String name) {
    return open(directory, name, MemoryBudget.ofHeap(1 << 30));
  }

  /** As above, with the block cache of a budget. */
  static BlockFile open(StorageDirectory directory, String name, MemoryBudget budget) {
    BlockChecksums checksums = BlockChecksums.of(directory, name, FileChecksum.of(directory, name));
    return BlockFile.open(directory, name, checksums, budget.blockCache(), damage -> damage);
  }
}
