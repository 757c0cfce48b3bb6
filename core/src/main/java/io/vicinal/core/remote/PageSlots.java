package io.vicinal.core.remote;

/**
 * Decides where pages are, as a set-associative cache does: a page can only be in one of the
 * {@value #WAYS} slots of its set, and each set evicts by the CLOCK algorithm. So a page takes
 * {@value #SLOT_BYTES} bytes of heap, and no object. For one thread at a time.
 */
final class PageSlots {
  static final int WAYS = 16;
  static final int SLOT_BYTES = 13;
  static final int NONE = -1;

  private static final long EMPTY = 0;

  private final long[] keys;
  private final int[] checksums;
  private final boolean[] referenced;
  private final byte[] hands;

  PageSlots(int sets) {
    this.keys = new long[Math.multiplyExact(sets, WAYS)];
    this.checksums = new int[keys.length];
    this.referenced = new boolean[keys.length];
    this.hands = new byte[sets];
  }

  /** The finalizer of SplitMix64. The upper half chooses the set. */
  static long hash(long key) {
    long mixed = (key ^ (key >>> 30)) * 0xBF58476D1CE4E5B9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
    return mixed ^ (mixed >>> 31);
  }

  private int set(long key) {
    return (int) ((hash(key) >>> Integer.SIZE) % hands.length);
  }

  /** The slot of a page, or {@link #NONE}. A page that is found is spared by the next eviction. */
  int find(long key) {
    int first = set(key) * WAYS;
    for (int slot = first; slot < first + WAYS; slot++) {
      if (keys[slot] == key) {
        referenced[slot] = true;
        return slot;
      }
    }
    return NONE;
  }

  /** Empties a slot in which a page may be put. */
  int evictFor(long key) {
    int set = set(key);
    while (true) {
      int slot = set * WAYS + hands[set];
      hands[set] = (byte) ((hands[set] + 1) % WAYS);
      if (!referenced[slot]) {
        clear(slot);
        return slot;
      }
      referenced[slot] = false;
    }
  }

  void put(int slot, long key, int checksum) {
    keys[slot] = key;
    checksums[slot] = checksum;
  }

  int checksum(int slot) {
    return checksums[slot];
  }

  void clear(int slot) {
    keys[slot] = EMPTY;
  }

  /** Where a slot is in its file. The first slots of all sets come first, as they fill first. */
  long position(int slot) {
    return ((long) (slot % WAYS) * hands.length + slot / WAYS) * PagedFile.PAGE_BYTES;
  }
}
