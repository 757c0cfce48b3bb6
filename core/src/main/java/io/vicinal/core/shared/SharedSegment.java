package io.vicinal.core.shared;

import io.vicinal.core.io.FileChecksum;
import java.util.Optional;
import java.util.UUID;

/**
 * Describes a segment whose files are in the object store. Immutable.
 *
 * @param job the job that has published it, which is never used again
 * @param uuid of the segment, which every copy keeps
 * @param descriptor length and checksum of its {@code segment.json}, which vouches for the others
 * @param files the number of its files, with the descriptor
 * @param position a log entry that is no earlier than the write of any of its rows
 * @param source the folder of an earlier upload, if the job has uploaded nothing
 */
public record SharedSegment(
    UUID job,
    UUID uuid,
    FileChecksum descriptor,
    int files,
    long position,
    Optional<JobFolder> source) {
  /** A segment that its job has uploaded. */
  public SharedSegment(UUID job, UUID uuid, FileChecksum descriptor, int files, long position) {
    this(job, uuid, descriptor, files, position, Optional.empty());
  }

  /** Where its files are, if it is in the ledger of the shard with that log. */
  public JobFolder folder(UUID group) {
    return source.orElseGet(() -> new JobFolder(group, job));
  }
}
