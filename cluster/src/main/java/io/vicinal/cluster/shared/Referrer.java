package io.vicinal.cluster.shared;

import io.vicinal.core.engine.collection.LocalCopies;
import io.vicinal.core.engine.collection.LocalCopies.Copy;
import io.vicinal.core.shared.JobFolder;
import io.vicinal.core.shared.SegmentReference;
import io.vicinal.core.shared.SharedSegment;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Gives each segment of a replica that is live in the ledger a {@link SegmentReference} to its
 * folder, whether the replica leads or follows. Only then may its files be evicted. One transfer at
 * a time uses it.
 */
final class Referrer {
  private final LedgerLog ledger;
  private final FolderHolds holds;
  private final LocalCopies copies;

  /** What the last complete call has covered; null before the first. */
  private volatile @Nullable Covered covered;

  private record Covered(long manifest, List<SharedSegment> live) {}

  Referrer(LedgerLog ledger, FolderHolds holds) {
    this.ledger = ledger;
    this.holds = holds;
    this.copies = ledger.shard().engine().maintenance().copies();
  }

  boolean isDue() {
    return ledger.exchange().isShared() && !present().equals(covered);
  }

  private Covered present() {
    return new Covered(ledger.exchange().manifestVersion(), ledger.applied().segments());
  }

  /** Writes the references that are missing, or that name an upload which was replaced. */
  void referAll(SharedStore store) {
    if (!isDue()) {
      return;
    }
    Covered before = present();
    List<Copy> referring = copies.list().stream().filter(Copy::isPresent).toList();
    if (covered == null) {
      requireFolders(referring, before.live(), store);
    }
    Set<UUID> sealed = ledger.exchange().sealed();
    for (SharedSegment segment : before.live()) {
      List<Copy> own =
          referring.stream()
              .filter(each -> each.reference().segment().equals(segment.uuid()))
              .toList();
      boolean isCurrent =
          !own.isEmpty()
              && own.stream().allMatch(each -> each.reference().folder().equals(folder(segment)));
      // A replica that depends on one folder must not trade it for an incomplete one.
      if (sealed.contains(segment.uuid())
          && !isCurrent
          && (own.isEmpty() || store.objects(folder(segment)) >= segment.files())) {
        refer(segment);
      }
    }
    covered = before;
  }

  private JobFolder folder(SharedSegment segment) {
    return segment.folder(ledger.shard().group());
  }

  /** A segment that is live after the hold has begun cannot have been missed by a census. */
  private void refer(SharedSegment segment) {
    holds.during(
        folder(segment),
        () -> {
          ledger.catchUp().run();
          if (ledger.applied().isLive(segment.job())) {
            copies.refer(segment.uuid(), folder(segment), segment.descriptor());
          }
        });
  }

  /**
   * A disk that was restored from an older copy has references that no census has seen. Such a
   * replica must be copied anew. If the store lacks the live folders too, the fault is the store's.
   */
  private void requireFolders(List<Copy> referring, List<SharedSegment> live, SharedStore store) {
    Set<JobFolder> folders = live.stream().map(this::folder).collect(Collectors.toSet());
    for (Copy copy : referring) {
      JobFolder folder = copy.reference().folder();
      if (!copy.evicted().isEmpty()
          && !folders.contains(folder)
          && live.stream().noneMatch(each -> each.uuid().equals(copy.reference().segment()))
          && store.objects(folder) == 0
          && folders.stream().anyMatch(each -> store.objects(each) > 0)) {
        copies.reportLost(copy);
      }
    }
  }
}
