package io.vicinal.core.shared;

import io.vicinal.core.log.LogPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists the segments of a shard that are in the object store, as of one log entry. Every replica
 * has the same ledger, and applying a change reads no object. Immutable.
 *
 * <ol>
 *   <li>Only the open job can become live, and only in the term in which it was opened. A replaced
 *       leader therefore publishes nothing.
 *   <li>A job is opened once. Objects that neither the ledger nor a {@link SegmentReference} needs
 *       are thus never needed again, and their delete is safe however late it arrives.
 * </ol>
 *
 * @param segments the live ones, in the order of their publication
 * @param job the open one
 * @param purged the entry of the last purge that the store has followed; 0 if there is none, or if
 *     an unknown upload may have arrived since
 * @param changed the last entry that may have left garbage; 0 if the shard has no objects
 * @param firstUpload the first entry that has let a writer upload; 0 if there is none
 */
public record SharedLedger(
    List<SharedSegment> segments, Optional<Job> job, long purged, long changed, long firstUpload) {
  /** The ledger of a shard that is not shared. */
  public static final SharedLedger NONE = new SharedLedger(List.of(), Optional.empty(), 0, 0, 0);

  /** An upload, and the term of the entry that opened it. */
  public record Job(UUID id, long term) {}

  /** Copies the segments. */
  public SharedLedger {
    segments = List.copyOf(segments);
  }

  /** Whether the store may have objects of the shard. */
  public boolean mayHaveObjects() {
    return changed > 0;
  }

  /** The ledger with which a recovered log begins: all objects of the shard are garbage. */
  public SharedLedger inNewLog() {
    return mayHaveObjects() ? new SharedLedger(List.of(), Optional.empty(), 0, 1, 0) : NONE;
  }

  /** The UUIDs of the live segments. */
  public Set<UUID> uuids() {
    return segments.stream().map(SharedSegment::uuid).collect(Collectors.toSet());
  }

  /** The folders of the live segments and of the open job, in the shard with that log. */
  public Set<JobFolder> folders(UUID group) {
    return Stream.concat(
            segments.stream().map(each -> each.folder(group)),
            job.stream().map(open -> new JobFolder(group, open.id())))
        .collect(Collectors.toSet());
  }

  /** Whether a job has published a live segment. */
  public boolean isLive(UUID upload) {
    return segments.stream().anyMatch(each -> each.job().equals(upload));
  }

  /** Whether a job is the open one. */
  public boolean isOpen(UUID upload) {
    return job.filter(open -> open.id().equals(upload)).isPresent();
  }

  /** The ledger after the entry at a position. */
  public SharedLedger after(LedgerChange change, LogPosition position) {
    long entry = position.sequenceNumber();
    if (change instanceof LedgerChange.Begin begin) {
      return new SharedLedger(
          segments, Optional.of(new Job(begin.job(), position.term())), purged, entry, firstUpload);
    } else if (change instanceof LedgerChange.Publish publish) {
      return publishing(publish, position);
    } else if (change instanceof LedgerChange.Retire retire) {
      return retiring(retire.jobs(), entry);
    } else if (change instanceof LedgerChange.Purged done) {
      return new SharedLedger(segments, job, done.entry(), changed, firstUpload);
    }
    boolean isSwept = ((LedgerChange.End) change).swept() == changed;
    return isSwept && segments.isEmpty() && job.isEmpty() ? NONE : this;
  }

  /** The ledger after an entry that lets a writer upload, or that stages such an upload. */
  public SharedLedger withUpload(LogPosition position) {
    long entry = position.sequenceNumber();
    return new SharedLedger(segments, job, purged, entry, firstUpload > 0 ? firstUpload : entry);
  }

  private SharedLedger publishing(LedgerChange.Publish publish, LogPosition position) {
    if (!job.equals(Optional.of(new Job(publish.segment().job(), position.term())))) {
      return this;
    }
    List<SharedSegment> live = new ArrayList<>(without(publish.retired()));
    live.add(publish.segment());
    return new SharedLedger(live, Optional.empty(), purged, position.sequenceNumber(), firstUpload);
  }

  private SharedLedger retiring(List<UUID> jobs, long entry) {
    // Any other job may be a former leader's, which has uploaded values from before the purge.
    boolean areKnown = jobs.stream().allMatch(each -> isLive(each) || isOpen(each));
    return new SharedLedger(
        without(jobs),
        job.filter(open -> !jobs.contains(open.id())),
        areKnown ? purged : 0,
        entry,
        firstUpload);
  }

  private List<SharedSegment> without(List<UUID> jobs) {
    return segments.stream().filter(each -> !jobs.contains(each.job())).toList();
  }
}
