package io.vicinal.api;

/**
 * Says how a collection is restored from a snapshot or a backup.
 *
 * @param existing what becomes of a collection of the same name, if there is one
 * @param keepsExpiry whether the restored collection has the {@link Expiry} of its snapshot, which
 *     deletes at once the records that have expired since
 */
public record RestoreOptions(Existing existing, boolean keepsExpiry) {
  /** A restore with all properties of the snapshot. */
  public static RestoreOptions of(Existing existing) {
    return new RestoreOptions(existing, true);
  }

  /** The same restore without the properties of the expiry, so that all records stay. */
  public RestoreOptions withoutExpiry() {
    return new RestoreOptions(existing, false);
  }
}
