package io.vicinal.api;

/**
 * Counts of a segment.
 *
 * @param id its number, unique in a replica of a shard
 * @param sealed whether it is in files; otherwise it is in memory only
 * @param records live records
 * @param deletedRows rows that were deleted or replaced and still take up space
 * @param bytes size of its rows, indexes and keys in files; 0 unless it is sealed
 */
public record SegmentStatistics(
    long id, boolean sealed, long records, long deletedRows, long bytes) {}
