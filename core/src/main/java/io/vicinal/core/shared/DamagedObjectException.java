package io.vicinal.core.shared;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.DamagedFileException;

/**
 * Says that the object of an evicted file is missing or spoiled. Unlike a {@link
 * DamagedFileException}, it closes no replica, because all replicas read the same object.
 */
public final class DamagedObjectException extends VicinalException {
  private static final long serialVersionUID = 1L;

  private final DamagedFileException damage;

  /** The error for a reader who has found some damage in the store. */
  public DamagedObjectException(DamagedFileException damage) {
    super(
        ErrorCode.DAMAGED_FILE,
        damage.getMessage()
            + ". This node has no local copy of that object; check shared.location, put the object"
            + " back, or restore the collection from a backup",
        damage);
    this.damage = damage;
  }

  /** What is wrong with the object. */
  public DamagedFileException damage() {
    return damage;
  }
}
