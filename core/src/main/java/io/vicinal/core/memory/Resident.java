package io.vicinal.core.memory;

/** An index that works from mapped files, and faster from the heap. Thread safe. */
public interface Resident {
  /** Where it is. Takes no lock. */
  Residency residency();

  /** The least that it can do with. Takes no lock. */
  Residency lowest();

  /** The most that it wants. */
  Residency highest();

  /** Whether its owner asked for {@link #highest}, so that it gives way only as a last resort. */
  boolean isRequired();

  /** About the bytes of heap that it takes with a residency. Takes no lock. */
  long bytes(Residency residency);

  /** The bytes of heap that it takes. */
  long bytes();

  /**
   * Moves; searches that are under way finish where they began. If it throws, nothing has moved.
   */
  void moveTo(Residency residency);
}
