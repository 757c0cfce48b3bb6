package io.vicinal.core.remote;

import java.util.Arrays;

/**
 * Decides where pages are. New pages take the slots in turn, so the pages of one request lie side
 * by side on the disk. As in the CLOCK algorithm, a page that was used since its last turn is
 * spared once. The first read of a page is no such use, since every page is fetched to be read. A
 * page takes {@value #SLOT_BYTES} bytes of heap, and no object. For one thread at a time.
 */
final class PageSlots {

  static final int SLOT_BYTES = 19;
  static final int NONE = -1;

  private static final long EMPTY = 0;

  // The states of a page.
  private static final byte UNREAD = 0;
  private static final byte READ = 1;
  private static final byte USED_AGAIN = 2;

  private final long[] keys;
  private final int[] checksums;
  private final byte[] states;

  // A hash table with chaining: the first slot of each bucket, and the next of each slot.
  private final int[] firsts;
  private final int[] nexts;

  private int hand;

  PageSlots(int slots) {
    this.keys = new long[slots];
    this.checksums = new int[slots];
    this.states = new byte[slots];
    this.firsts = new int[(slots + 1) / 2];
    this.nexts = new int[slots];
    Arrays.fill(firsts, NONE);
  }

  /** The finalizer of SplitMix64, without its sign. */
  static long hash(long key) {
    long mixed = (key ^ (key >>> 30)) * 0xBF58476D1CE4E5B9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
    return (mixed ^ (mixed >>> 31)) & Long.MAX_VALUE;
  }

  private int bucket(long key) {
    return (int) (hash(key) % firsts.length);
  }

  /** The slot of a page, or {@link #NONE}. One that was read before is spared by the next turn. */
  int find(long key) {
    for (int slot = firsts[bucket(key)]; slot != NONE; slot = nexts[slot]) {
      if (keys[slot] == key) {
        states[slot] = states[slot] == UNREAD ? UNREAD : USED_AGAIN;
        return slot;
      }
    }
    return NONE;
  }

  /** Empties the next slot, in which a page may be put. */
  int evict() {
    while (states[hand] == USED_AGAIN) {
      states[hand] = READ;
      hand = (hand + 1) % keys.length;
    }
    return evictAtHand();
  }

  /** Empties the next slot only if it directly follows the last one, and says whether it did. */
  boolean evictFollowing() {
    if (hand == 0 || states[hand] == USED_AGAIN) {
      return false;
    }
    evictAtHand();
    return true;
  }

  private int evictAtHand() {
    int slot = hand;
    hand = (hand + 1) % keys.length;
    clear(slot);
    return slot;
  }

  /** Puts a page that it does not have into an empty slot. */
  void put(int slot, long key, int checksum) {
    keys[slot] = key;
    checksums[slot] = checksum;
    nexts[slot] = firsts[bucket(key)];
    firsts[bucket(key)] = slot;
  }

  /** Notes that the page in a slot was read. */
  void markRead(int slot) {
    states[slot] = states[slot] == UNREAD ? READ : USED_AGAIN;
  }

  int checksum(int slot) {
    return checksums[slot];
  }

  void clear(int slot) {
    if (keys[slot] == EMPTY) {
      return;
    }
    int bucket = bucket(keys[slot]);
    if (firsts[bucket] == slot) {
      firsts[bucket] = nexts[slot];
    } else {
      int before = firsts[bucket];
      while (nexts[before] != slot) {
        before = nexts[before];
      }
      nexts[before] = nexts[slot];
    }
    keys[slot] = EMPTY;
    states[slot] = UNREAD;
  }
}
