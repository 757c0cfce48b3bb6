package io.vicinal.protocol.collection;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.Actions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * What came of {@link Actions#PURGE}: the places that may still hold deleted values.
 *
 * <p>The released method {@code RemoteCollection.purge} returns this record, so its name must stay.
 *
 * @param collection the one that was purged
 * @param snapshots the names of its snapshots that have files of their own
 * @param backups its backups, in the stores of the node that was asked
 * @param orphanedBackups those under a name that no collection has, and this one may have had
 * @param similarBackups those under the name of another collection, which may have taken over a
 *     former name of this one: they began with the same columns, or cannot be read
 * @param unfinishedBackups cluster backups that are not complete, and the bare names of collections
 *     with files of no complete backup
 * @param droppedCollections the retained ones that this one may have succeeded
 * @param stagedCollections the names of those that running or failed loads have left, and that may
 *     have this one's records
 * @param absentNodes those that did not answer; each purges when it is back
 * @param stagedBatches how many are neither committed nor discarded
 */
public record PurgeDocument(
    String collection,
    List<String> snapshots,
    List<StoredBackup> backups,
    List<StoredBackup> orphanedBackups,
    List<StoredBackup> similarBackups,
    List<StoredBackup> unfinishedBackups,
    List<DroppedCollectionJson> droppedCollections,
    List<String> stagedCollections,
    List<String> absentNodes,
    int stagedBatches) {

  /**
   * A backup in a store.
   *
   * @param backup its address, as in {@code books@monday}
   */
  public record StoredBackup(String store, String backup) {}

  /**
   * One such place.
   *
   * @param kind {@code snapshot}, {@code backup}, {@code orphaned backup}, {@code similar backup},
   *     {@code unfinished backup}, {@code dropped collection}, {@code staged collection}, {@code
   *     absent node} or {@code staged batches}
   */
  public record Holder(String kind, String name) {}

  /** All of them, for people to read. */
  public List<Holder> holders() {
    List<Holder> all = new ArrayList<>();
    snapshots.forEach(name -> all.add(new Holder("snapshot", collection + "@" + name)));
    backups.forEach(each -> all.add(new Holder("backup", name(each))));
    orphanedBackups.forEach(each -> all.add(new Holder("orphaned backup", name(each))));
    similarBackups.forEach(each -> all.add(new Holder("similar backup", name(each))));
    unfinishedBackups.forEach(each -> all.add(new Holder("unfinished backup", name(each))));
    droppedCollections.forEach(
        each -> all.add(new Holder("dropped collection", each.name() + " with id " + each.id())));
    stagedCollections.forEach(name -> all.add(new Holder("staged collection", name)));
    absentNodes.forEach(node -> all.add(new Holder("absent node", node)));
    if (stagedBatches > 0) {
      all.add(new Holder("staged batches", stagedBatches + " uncommitted"));
    }
    return all;
  }

  private static String name(StoredBackup backup) {
    return backup.backup() + " in store " + backup.store();
  }

  /**
   * Looks up the collection to purge. Of one that is only retained, "no collection" would pass for
   * "no values".
   */
  public static <T> T target(VectorDatabase database, String name, Supplier<T> lookup) {
    try {
      return lookup.get();
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.UNKNOWN_COLLECTION
          || database.droppedCollections().stream().noneMatch(each -> each.name().equals(name))) {
        throw e;
      }
      throw new VicinalException(
          e.code(),
          ("Cannot purge '%s': it is dropped, but retained with all its values;"
                  + " list the dropped collections and delete it")
              .formatted(name),
          e);
    }
  }
}
