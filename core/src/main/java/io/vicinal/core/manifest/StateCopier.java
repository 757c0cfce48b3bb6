package io.vicinal.core.manifest;

import io.vicinal.api.VicinalException;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.segment.SegmentCopies;
import io.vicinal.core.transaction.TransactionState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/**
 * Copies states of a collection to other directories, and changes nothing in its own. Thread safe.
 */
public final class StateCopier {
  private final StorageDirectory directory;
  private final ManifestStore store;

  /** Of a directory and the store that is open on it. */
  public StateCopier(StorageDirectory directory, ManifestStore store) {
    this.directory = directory;
    this.store = store;
  }

  /**
   * Has an empty directory hold the newest manifest and every snapshot that can be read, for
   * another replica of the same log. No manifest may be published meanwhile.
   */
  public void copyNewest(StorageDirectory target) {
    Manifest newest = store.current();
    List<SavedSnapshot> kept = List.copyOf(store.snapshots().values());
    copy(target, newest, newest.position(), newest.transactions(), kept, name -> true);
  }

  /**
   * Has an empty directory hold the newest manifest's records at the start of a log, and returns
   * the manifest there. No manifest may be published meanwhile.
   */
  public Manifest copyRecords(StorageDirectory target) {
    Manifest newest = store.current();
    TransactionState writers = newest.transactions().restored();
    return copy(target, newest, LogPosition.START, writers, List.of(), name -> true);
  }

  /**
   * Has an empty directory hold the state of a snapshot as its newest manifest, at the start of a
   * log. Files are shared where the disk can do that.
   *
   * @param inherited the snapshots that it is to have; of one that is deleted meanwhile files may
   *     be missing
   */
  public void copySnapshot(
      StorageDirectory target, SavedSnapshot chosen, Collection<SavedSnapshot> inherited) {
    copy(
        target,
        chosen.manifest(),
        LogPosition.START,
        chosen.manifest().transactions().restored(),
        inherited,
        name -> isNeeded(name, chosen, inherited));
  }

  /** Copies segments and snapshots, and the manifest last: with it the copy is complete. */
  private Manifest copy(
      StorageDirectory target,
      Manifest state,
      LogPosition position,
      TransactionState transactions,
      Collection<SavedSnapshot> kept,
      Predicate<String> isNeeded) {
    Manifest newest = store.current();
    // Numbers go on, because the names of files to come have them.
    Manifest first =
        new Manifest(
            newest.version() + 1,
            position,
            transactions,
            state.schemaId(),
            newest.nextSegmentId(),
            state.segments(),
            position.equals(LogPosition.START) ? state.removals().inherited() : state.removals());
    List<Manifest> manifests = new ArrayList<>(List.of(first));
    kept.forEach(each -> manifests.add(each.manifest()));
    for (String name : Manifest.namedBy(manifests)) {
      try {
        link(name, target);
      } catch (VicinalException e) {
        if (isNeeded.test(name)) {
          throw e;
        }
      }
    }
    transactions.pieces().forEach(piece -> directory.link(piece.file(), target));
    target.sync();
    kept.forEach(each -> each.write(target));
    first.write(target);
    return first;
  }

  /** Has another directory share a segment, or a file of deletes. */
  void link(String name, StorageDirectory target) {
    if (DeletesFile.isName(name)) {
      directory.link(name, target);
    } else {
      SegmentCopies.link(directory.subdirectory(name), target.subdirectory(name));
    }
  }

  /** Whether the copy is of no use without a file: other snapshots may be deleted meanwhile. */
  private boolean isNeeded(String name, SavedSnapshot chosen, Collection<SavedSnapshot> inherited) {
    List<Manifest> present = new ArrayList<>(List.of(chosen.manifest()));
    inherited.stream()
        .filter(each -> store.snapshots().containsValue(each))
        .forEach(each -> present.add(each.manifest()));
    return Manifest.namedBy(present).contains(name);
  }
}
