package io.vicinal.protocol.backfill;

import java.util.List;

/**
 * Says what a backfill has done. The field is complete if no record is refused.
 *
 * @param filled the records that it has given a vector
 * @param embedded the texts for which the model has returned a vector
 * @param refused the records that still lack a vector, because the model refuses their texts
 * @param refusals the id and the reason for the first of these records
 */
public record BackfillResult(long filled, long embedded, long refused, List<String> refusals) {}
