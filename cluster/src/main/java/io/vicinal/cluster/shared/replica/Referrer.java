package io.vicinal.cluster.shared.replica;

import io.vicinal.cluster.shared.store.FolderHolds;
import io.vicinal.cluster.shared.store.SharedStore;
import io.vicinal.core.engine.collection.LocalCopies;
import io.vicinal.core.engine.collection.LocalCopies.Copy;
import io.vicinal.core.engine.collection.SegmentExchange.Offer;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.segment.SegmentDescriptor;
import io.vicinal.core.shared.JobFolder;
import io.vicinal.core.shared.SegmentReference;
import io.vicinal.core.shared.SharedLedger;
import io.vicinal.core.shared.SharedSegment;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives each segment of a replica that is live in the ledger a {@link SegmentReference} to its
 * folder, whether the replica leads or follows. Its files may then be evicted, and a copy of the
 * replica may leave them out, so the replica must have verified the objects. One transfer at a time
 * uses it.
 */
final class Referrer {
  private static final Logger logger = LoggerFactory.getLogger(Referrer.class);

  private final LedgerLog ledger;
  private final ObjectHealth health;
  private final SharedStore store;
  private final FolderHolds holds;
  private final LocalCopies copies;

  /** What the last complete call has covered; null before the first. */
  private volatile @Nullable Covered covered;

  /** The folders of this replica's references that {@link #requireFolders} has found. */
  private final Set<JobFolder> found = new HashSet<>();

  private record Covered(long manifest, List<SharedSegment> live) {}

  Referrer(LedgerLog ledger, ObjectHealth health, NodeSharing access) {
    this.ledger = ledger;
    this.health = health;
    this.store = access.store();
    this.holds = access.holds();
    this.copies = ledger.shard().engine().maintenance().copies();
  }

  boolean isDue() {
    return (ledger.exchange().isShared() || copies.areEvicted()) && !present().equals(covered);
  }

  private Covered present() {
    return new Covered(ledger.exchange().manifestVersion(), ledger.applied().segments());
  }

  /** Writes the references that are missing, or that name an upload which was replaced. */
  void referAll() {
    if (!isDue()) {
      return;
    }
    Covered before = present();
    List<Copy> referring = presentCopies();
    List<Offer> offers = ledger.exchange().offers();
    for (SharedSegment segment : before.live()) {
      Optional<SegmentDescriptor> own =
          offers.stream()
              .map(Offer::descriptor)
              .filter(each -> each.uuid().equals(segment.uuid()))
              .findAny();
      if (own.isPresent() && !isCurrent(segment, referring) && isSound(segment, own.get())) {
        refer(segment);
      }
    }
    covered = before;
  }

  private List<Copy> presentCopies() {
    return copies.list().stream().filter(Copy::isPresent).toList();
  }

  private boolean isCurrent(SharedSegment segment, List<Copy> referring) {
    return referring.stream()
        .map(Copy::reference)
        .filter(each -> each.segment().equals(segment.uuid()))
        .map(SegmentReference::folder)
        .collect(Collectors.toSet())
        .equals(Set.of(folder(segment)));
  }

  /** Reads the objects that could be evicted, unless an adoption has just read them. */
  private boolean isSound(SharedSegment segment, SegmentDescriptor own) {
    if (health.isSound(segment) || health.isDamaged(segment)) {
      return health.isSound(segment);
    }
    try {
      for (String file : own.filesWithBlockChecksums()) {
        ledger.exchange().requireTransferWanted();
        store.read(folder(segment), file, object -> own.verify(file, object));
      }
      health.foundSound(segment);
      return true;
    } catch (DamagedFileException e) {
      // The objects of a retired segment may be deleted meanwhile.
      if (ledger.applied().isLive(segment.job())) {
        logger.warn("{} cannot use a shared object: {}", ledger.shard().name(), e.getMessage());
        health.foundDamaged(segment);
      }
      return false;
    }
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
   * A disk that was restored from an older copy has references that no census has seen, and may
   * replay more of them from the log. Such a replica must be copied anew before it publishes them.
   */
  void requireFolders() {
    List<Copy> present = presentCopies();
    found.retainAll(present.stream().map(each -> each.reference().folder()).toList());
    for (Copy copy : present) {
      JobFolder folder = copy.reference().folder();
      if (found.contains(folder) || copy.evicted().isEmpty()) {
        continue;
      }
      if (isLive(copy.reference()) || store.objects(folder) > 0) {
        found.add(folder);
      } else if (wasSwept(folder) && presentCopies().contains(copy)) {
        copies.reportLost(copy);
      }
    }
  }

  private boolean isLive(SegmentReference reference) {
    return ledger.applied().segments().stream()
        .anyMatch(each ->
            each.uuid().equals(reference.segment()) || folder(each).equals(reference.folder()));
  }

  /** If the store lacks the live folders too, the fault is the store's. */
  private boolean wasSwept(JobFolder missing) {
    SharedLedger known = ledger.applied();
    return known.mayHaveObjects()
        ? known.segments().stream().anyMatch(each -> store.objects(folder(each)) > 0)
        : missing.group().equals(ledger.shard().group());
  }
}
