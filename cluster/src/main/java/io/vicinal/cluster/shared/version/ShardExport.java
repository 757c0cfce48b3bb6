package io.vicinal.cluster.shared.version;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.AfterFailure;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.cluster.shared.replica.LedgerLog;
import io.vicinal.cluster.shared.replica.NodeSharing;
import io.vicinal.cluster.shared.store.FolderHolds;
import io.vicinal.cluster.shared.store.SharedStore;
import io.vicinal.core.directory.DeletionVector;
import io.vicinal.core.directory.DirectoryPaths;
import io.vicinal.core.directory.ShardVersion;
import io.vicinal.core.directory.ShippedSegment;
import io.vicinal.core.directory.VersionFolder;
import io.vicinal.core.engine.collection.SegmentExchange.Offer;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.manifest.DeletesFile;
import io.vicinal.core.manifest.Manifest;
import io.vicinal.core.manifest.Manifest.ManifestDeletes;
import io.vicinal.core.manifest.Manifest.ManifestSegment;
import io.vicinal.core.segment.SegmentCopies;
import io.vicinal.core.segment.SegmentFiles;
import io.vicinal.core.shared.JobFolder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.roaringbitmap.RoaringBitmap;

/**
 * Writes one shard's part of a version to the store. It holds each folder that the part names until
 * the part's document pins that folder. For one thread, and one run.
 */
final class ShardExport {
  private final LedgerLog ledger;
  private final SharedStore store;
  private final FolderHolds holds;
  private final VersionFolder version;
  private final int number;
  private final StorageDirectory files;
  private final Set<JobFolder> complete;
  private final List<JobFolder> held = new ArrayList<>();
  private final List<UUID> ownJobs = new ArrayList<>();

  /** The objects of a segment, and the checksum of its descriptor among them. */
  private record Upload(JobFolder folder, FileChecksum descriptor) {}

  /**
   * Sends no request yet.
   *
   * @param number that of the shard
   * @param files the shard's captured records
   * @param complete the folders that are known to have all their objects, which this run updates
   */
  ShardExport(
      LedgerLog ledger,
      NodeSharing access,
      VersionFolder version,
      int number,
      StorageDirectory files,
      Set<JobFolder> complete) {
    this.complete = complete;
    this.ledger = ledger;
    this.store = access.store();
    this.holds = access.holds();
    this.version = version;
    this.number = number;
    this.files = files;
  }

  /**
   * Returns the document that it has written.
   *
   * @param purge the entry of the shard's last purge
   * @param check is called from time to time; what it throws ends the export
   * @param awaitUpload returns when the ledger has the segment with a UUID, or will never have it
   */
  ShardVersion run(Manifest manifest, long purge, Runnable check, Consumer<UUID> awaitUpload) {
    try {
      store.requireOwned();
      List<ShippedSegment> segments =
          manifest.segments().stream().map(each -> export(each, check, awaitUpload)).toList();
      check.run();
      manifest.tombstones().ifPresent(named -> exportTombstones(named));
      ShardVersion part = new ShardVersion(manifest, segments, purge);
      store.put(version.key(version.shard(number)), part.encode());
      complete.retainAll(held);
      return part;
    } catch (VicinalException e) {
      reportUseless(e);
      throw e;
    } finally {
      held.forEach(holds::end);
    }
  }

  private ShippedSegment export(ManifestSegment entry, Runnable check, Consumer<UUID> awaitUpload) {
    SchemaHistory schemas = ledger.shard().engine().schemas().history();
    SegmentFiles segment = SegmentFiles.open(files, entry.id(), entry.descriptor(), schemas);
    UUID uuid = segment.descriptor().uuid();
    Offer offer = new Offer(segment.directory(), segment.descriptor(), entry.descriptor(), 0, true);
    awaitUpload.accept(uuid);
    Upload upload = live(uuid).or(() -> referenced(offer)).orElseGet(() -> upload(offer, check));
    requireComplete(upload.folder(), offer);
    ShippedSegment whole =
        ShippedSegment.of(
            upload.folder().path(),
            entry.rows(),
            segment.descriptor().bytes(),
            upload.descriptor());
    ShippedSegment shipped = segment.isSearchedByRange() ? whole.asSearchedByRange() : whole;
    return entry
        .deletes()
        .map(named -> DeletesFile.read(files, named, uuid, entry.rows()))
        .map(deleted -> shipped.with(exportDeletes(entry, deleted)))
        .orElse(shipped);
  }

  /** A disk that was restored from an older copy may refer to objects that are gone. */
  private void requireComplete(JobFolder folder, Offer offer) {
    if (!complete.contains(folder) && store.objects(folder) < offer.names().size()) {
      throw new VicinalException(
          ErrorCode.DAMAGED_FILE,
          ledger.shard().name()
              + " has lost objects of "
              + folder.path()
              + ", so the former version stays");
    }
    complete.add(folder);
  }

  /** A segment that is live after the hold has begun cannot have been missed by a census. */
  private Optional<Upload> live(UUID uuid) {
    return ledger.applied().segments().stream()
        .filter(each -> each.uuid().equals(uuid))
        .findAny()
        .flatMap(segment -> {
          JobFolder folder = hold(segment.folder(ledger.shard().group()));
          return Optional.of(new Upload(folder, segment.descriptor()))
              .filter(any -> ledger.confirmed().isLive(segment.job()));
        });
  }

  /** The reference among the captured files has kept the folder so far. */
  private Optional<Upload> referenced(Offer offer) {
    return offer.reference().map(some -> new Upload(hold(some.folder()), some.descriptor()));
  }

  /** Uploads a segment that a merge has replaced before the leader could publish it. */
  private Upload upload(Offer offer, Runnable check) {
    SegmentCopies.verify(offer.files());
    JobFolder folder = hold(ledger.folder(ledger.jobs().get()));
    ownJobs.add(folder.job());
    store.upload(offer, folder, check);
    return new Upload(folder, offer.checksum());
  }

  private JobFolder hold(JobFolder folder) {
    holds.begin(folder);
    held.add(folder);
    return folder;
  }

  private DeletionVector exportDeletes(ManifestSegment entry, RoaringBitmap deleted) {
    return DeletionVector.write(
        (path, bytes) -> store.put(version.key(path), bytes),
        version.deletes(number, entry.id()),
        deleted);
  }

  private void exportTombstones(ManifestDeletes named) {
    named.checksum().verifyFramed(files, named.file());
    ByteBuffer content = DirectoryPaths.read(files, named.file(), (bytes, location) -> bytes);
    store.put(version.key(version.tombstones(number)), content);
  }

  /** The objects may have arrived after the sweep of a purge, which this report repeats. */
  private void reportUseless(VicinalException cause) {
    AfterFailure.attempt(cause, () -> ownJobs.forEach(ledger::reportUseless));
  }
}
