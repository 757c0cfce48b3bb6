package io.vicinal.protocol.backfill;

/**
 * Says how much a backfill has left to embed.
 *
 * @param rows the records with a text and no vector
 * @param tokens of their texts, extrapolated from a sample. Each copy of a text counts
 */
public record BackfillEstimate(long rows, long tokens) {}
