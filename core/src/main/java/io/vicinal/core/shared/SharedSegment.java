package io.vicinal.core.shared;

import io.vicinal.core.io.FileChecksum;
import java.util.UUID;

/**
 * Describes a segment whose files are in the object store. Immutable.
 *
 * @param job the upload that wrote the files, which names their folder and is never used again
 * @param uuid of the segment, which every copy keeps
 * @param descriptor length and checksum of its {@code segment.json}, which vouches for the others
 * @param files the number of its files, with the descriptor
 * @param position a log entry that is no earlier than the write of any of its rows
 */
public record SharedSegment(
    UUID job, UUID uuid, FileChecksum descriptor, int files, long position) {}
