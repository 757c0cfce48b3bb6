package io.vicinal.cluster.shared;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.engine.collection.SegmentExchange;
import io.vicinal.core.engine.collection.SegmentExchange.Offer;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.segment.SegmentCopies;
import io.vicinal.core.shared.LedgerChange;
import io.vicinal.core.shared.SharedLedger;
import io.vicinal.core.shared.SharedSegment;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the ledger and the store equal to the sealed segments of a shard's leader, once. The leader
 * seals and merges as in any other collection, and never waits for this.
 *
 * <p>Every step can be repeated, by this node or by the next leader.
 */
final class Publisher {
  private static final Logger logger = LoggerFactory.getLogger(Publisher.class);

  private final LedgerLog ledger;
  private final SegmentExchange exchange;
  private final SharedStore store;

  Publisher(LedgerLog ledger, SharedStore store) {
    this.ledger = ledger;
    this.exchange = ledger.exchange();
    this.store = store;
  }

  /**
   * Uploads the segments that the ledger lacks, and retires those that they replace. Returns false
   * if a merge has overtaken one of them.
   */
  boolean upload(List<Offer> offers) {
    Set<UUID> published = new HashSet<>(ledger.applied().uuids());
    List<Offer> missing =
        offers.stream().filter(offer -> published.add(offer.descriptor().uuid())).toList();
    boolean isComplete = true;
    for (int i = 0; i < missing.size(); i++) {
      // Followers would merge a retired segment themselves if its successor took long to arrive.
      boolean isLast = i == missing.size() - 1;
      isComplete &= upload(missing.get(i), isLast ? replaced(offers) : List.of());
    }
    return isComplete;
  }

  /** Retires the segments that the leader no longer has, and the job of a former leader. */
  void retireAllBut(List<Offer> offers) {
    Optional<UUID> open = ledger.applied().job().map(SharedLedger.Job::id);
    List<UUID> left = Stream.concat(replaced(offers).stream(), open.stream()).toList();
    if (!left.isEmpty()) {
      ledger.submit(new LedgerChange.Retire(left));
    }
  }

  /** The jobs of the live segments that the leader no longer has. */
  private List<UUID> replaced(List<Offer> offers) {
    return ledger.applied().segments().stream()
        .filter(live -> offers.stream().noneMatch(o -> o.descriptor().uuid().equals(live.uuid())))
        .map(SharedSegment::job)
        .toList();
  }

  private boolean upload(Offer offer, List<UUID> retired) {
    store.requireOwned();
    try {
      SegmentCopies.verify(offer.files());
      runJob(offer, retired);
      return true;
    } catch (VicinalException e) {
      if (!exchange.sealed().contains(offer.descriptor().uuid())) {
        logger.debug("{} was merged during its upload", offer.files().location(), e);
        return false;
      }
      if (e instanceof DamagedFileException) {
        exchange.suspectDamage();
      }
      throw e;
    }
  }

  private void runJob(Offer offer, List<UUID> retired) {
    UUID job = ledger.begin();
    try {
      store.upload(offer, ledger.folder(job), exchange::requireTransferWanted);
      if (!ledger.submit(new LedgerChange.Publish(offer.uploadedBy(job), retired)).isLive(job)) {
        throw new VicinalException(
            ErrorCode.UNAVAILABLE, "the leader has changed during an upload");
      }
    } catch (VicinalException e) {
      // Objects may have arrived after the new leader's sweep, which this report repeats.
      try {
        ledger.reportUseless(job);
      } catch (VicinalException unreported) {
        e.addSuppressed(unreported);
      }
      throw e;
    }
  }

  /**
   * Deletes the objects that the ledger does not need, and retires the segments that have lost an
   * object, so that they are uploaded again.
   */
  void sweep() {
    SharedLedger before = ledger.applied();
    StoredObjects stored = store.list(JobFolder.prefix(ledger.shard().group()));
    if (stored.folders().stream().anyMatch(folder -> isGarbage(folder, before))) {
      store.requireOwned();
      // This ledger is later than the listing, so it knows every job that has written there.
      SharedLedger latest = ledger.confirmed();
      stored.folders().stream().filter(each -> isGarbage(each, latest)).forEach(stored::delete);
    }
    List<UUID> incomplete =
        before.segments().stream()
            .filter(segment -> stored.objects(ledger.folder(segment.job())) < segment.files())
            .map(SharedSegment::job)
            .toList();
    if (!incomplete.isEmpty()) {
      logger.warn(
          "{} has lost objects of the uploads {}, and uploads their segments again",
          ledger.shard().name(),
          incomplete);
      ledger.submit(new LedgerChange.Retire(incomplete));
    }
  }

  private static boolean isGarbage(JobFolder folder, SharedLedger known) {
    return !known.isLive(folder.job()) && !known.isOpen(folder.job());
  }
}
