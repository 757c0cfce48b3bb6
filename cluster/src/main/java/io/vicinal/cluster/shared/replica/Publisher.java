package io.vicinal.cluster.shared.replica;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.AfterFailure;
import io.vicinal.cluster.shared.census.Census;
import io.vicinal.cluster.shared.census.Leftovers;
import io.vicinal.cluster.shared.store.SharedStore;
import io.vicinal.cluster.shared.store.StoredObjects;
import io.vicinal.core.engine.collection.SegmentExchange;
import io.vicinal.core.engine.collection.SegmentExchange.Offer;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.segment.SegmentCopies;
import io.vicinal.core.shared.JobFolder;
import io.vicinal.core.shared.LedgerChange;
import io.vicinal.core.shared.SegmentReference;
import io.vicinal.core.shared.SharedLedger;
import io.vicinal.core.shared.SharedSegment;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the ledger and the store equal to the sealed segments of a shard's leader. The leader seals
 * and merges as in any other collection, and never waits for this.
 *
 * <p>Every step can be repeated, by this node or by the next leader.
 */
final class Publisher {
  private static final Logger logger = LoggerFactory.getLogger(Publisher.class);

  private final LedgerLog ledger;
  private final SegmentExchange exchange;
  private final NodeSharing access;
  private final SharedStore store;

  /** The folders of other shards that this replica has published. One of them may be damaged. */
  private final Set<JobFolder> inherited = new HashSet<>();

  Publisher(LedgerLog ledger, NodeSharing access) {
    this.ledger = ledger;
    this.exchange = ledger.exchange();
    this.access = access;
    this.store = access.store();
  }

  /**
   * Publishes the clean segments that the ledger lacks, and retires those that they replace.
   * Returns false if a merge has overtaken one of them.
   */
  boolean upload(List<Offer> offers) {
    Set<UUID> published = new HashSet<>(ledger.applied().uuids());
    List<Offer> missing =
        offers.stream()
            .filter(Offer::isClean)
            .filter(offer -> published.add(offer.descriptor().uuid()))
            .toList();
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
      Optional<SegmentReference> uploaded =
          offer.reference().filter(some -> isReusable(offer, some));
      if (uploaded.isPresent()) {
        link(offer, uploaded.get(), retired);
      } else {
        SegmentCopies.verify(offer.files());
        runJob(job -> uploadFiles(offer, job), retired);
      }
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

  /** A folder that has left this ledger may be damaged, so a whole copy is uploaded again. */
  private boolean isReusable(Offer offer, SegmentReference reference) {
    JobFolder folder = reference.folder();
    return offer.files().isRemote()
        || (!folder.group().equals(ledger.shard().group())
            && !inherited.contains(folder)
            && store.objects(folder) >= offer.names().size());
  }

  /** Publishes the folder of a reference, as after a clone or a split. */
  private void link(Offer offer, SegmentReference reference, List<UUID> retired) {
    access
        .holds()
        .during(
            reference.folder(),
            () -> {
              // Without the reference, a census before the hold could have missed the folder.
              if (!offer.reference().equals(Optional.of(reference))) {
                throw new VicinalException(ErrorCode.UNAVAILABLE, "the segment has changed");
              }
              requireUpload(reference.folder());
              runJob(job -> offer.linkedBy(job, reference), retired);
            });
    inherited.add(reference.folder());
  }

  /** A replica on an older disk may have replayed an upload that was merged and deleted since. */
  private void requireUpload(JobFolder folder) {
    if (folder.group().equals(ledger.shard().group()) && store.objects(folder) == 0) {
      throw new DamagedFileException(folder.path(), 0, "objects", "none");
    }
  }

  private SharedSegment uploadFiles(Offer offer, UUID job) {
    store.upload(offer, ledger.folder(job), exchange::requireTransferWanted);
    return offer.uploadedBy(job);
  }

  private void runJob(Function<UUID, SharedSegment> work, List<UUID> retired) {
    UUID job = ledger.begin();
    try {
      if (!ledger.submit(new LedgerChange.Publish(work.apply(job), retired)).isLive(job)) {
        throw new VicinalException(
            ErrorCode.UNAVAILABLE, "the leader has changed during an upload");
      }
    } catch (VicinalException e) {
      // Objects may have arrived after the new leader's sweep, which this report repeats.
      AfterFailure.attempt(e, () -> ledger.reportUseless(job));
      throw e;
    }
  }

  /**
   * Deletes the objects that neither the ledger nor any node needs, and retires the segments that
   * have lost an object, so that they are uploaded again. Thread safe.
   */
  Leftovers sweep(Optional<Census.Purge> purge) {
    // Before the listing, which may miss the objects of a writer that is still at work.
    boolean hasUploads = ledger.shard().engine().transactions().hasUploads();
    Leftovers left = sweepListed(purge);
    return hasUploads ? left.incomplete() : left;
  }

  private Leftovers sweepListed(Optional<Census.Purge> purge) {
    UUID group = ledger.shard().group();
    SharedLedger before = ledger.applied();
    StoredObjects<JobFolder> stored = store.list(JobFolder.prefix(group));
    Optional<VicinalException> loss =
        retireIncomplete(
            before.segments().stream()
                .filter(each -> each.folder(group).group().equals(group))
                .filter(each -> stored.keys(each.folder(group)).size() < each.files())
                .toList());
    // A census would find the staged uploads too, but at the price of many requests.
    if (ledger.shard().engine().transactions().folders(group).containsAll(stored.folders())) {
      return Leftovers.NONE;
    }
    if (loss.isPresent()) {
      // After a return to older disks, the other objects may be the last copy of those records.
      return new Leftovers(true, true, loss);
    }
    store.requireOwned();
    // This ledger is later than the listing, so it knows every job that has written there.
    SharedLedger confirmed = ledger.confirmed();
    Set<JobFolder> needed = confirmed.folders(group);
    List<JobFolder> garbage =
        stored.folders().stream().filter(each -> !needed.contains(each)).toList();
    // Without uploads of writers, no replica gets a reference from its log.
    long awaited = confirmed.firstUpload() > 0 ? confirmed.changed() : 0;
    return Leftovers.ofDeleting(garbage, stored, awaited, access.census(), purge);
  }

  /** Returns the loss of a segment that this replica cannot upload again, if there is one. */
  private Optional<VicinalException> retireIncomplete(List<SharedSegment> incomplete) {
    if (incomplete.isEmpty()) {
      return Optional.empty();
    }
    Set<UUID> evicted =
        exchange.offers().stream()
            .filter(offer -> offer.files().isRemote())
            .map(offer -> offer.descriptor().uuid())
            .collect(Collectors.toSet());
    List<UUID> retired = new ArrayList<>();
    Optional<VicinalException> loss = Optional.empty();
    for (SharedSegment segment : incomplete) {
      String lost =
          ledger.shard().name()
              + " has lost objects of "
              + segment.folder(ledger.shard().group()).path();
      if (!evicted.contains(segment.uuid())) {
        logger.warn("{}, and uploads them again", lost);
        retired.add(segment.job());
      } else if (ledger.applied().isLive(segment.job())) {
        String message =
            lost
                + ", and its leader has no whole copy; put the objects back, or restore the"
                + " collection from a backup. Until then, it deletes no object";
        logger.error(message);
        loss = Optional.of(new VicinalException(ErrorCode.DAMAGED_FILE, message));
      }
    }
    if (!retired.isEmpty()) {
      ledger.submit(new LedgerChange.Retire(retired));
    }
    return loss;
  }
}
