package io.vicinal.formats;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DocumentKey;
import io.vicinal.api.Expiry;
import io.vicinal.api.Mutation;
import io.vicinal.api.Printable;
import io.vicinal.api.Projection;
import io.vicinal.api.ReadLevel;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.document.DocumentBatch.StoredChunks;
import io.vicinal.formats.mapping.ColumnRoles;
import io.vicinal.formats.mapping.ColumnRoles.Role;
import io.vicinal.formats.options.Ambiguities;
import io.vicinal.formats.options.FormatOptions;
import io.vicinal.formats.options.FormatOptions.AbsentRecord;
import io.vicinal.formats.options.FormatOptions.WriteMode;
import io.vicinal.formats.value.Refusal;
import io.vicinal.formats.value.Remedy;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the updates that lack unchanged values and whose record is absent. Such an update becomes a
 * patch, which the collection drops, although the source has the row.
 *
 * <p>Debezium may repeat an update after the delete of its row, and then dropping it is right. So
 * by default only the renewal of an expired record is refused, and other updates draw a warning. So
 * does a renewal that an at-least-once reader {@linkplain CheckedOffsets knows to have repeated}.
 *
 * <p>A record counts as absent from its deadline on, whether or not it has been swept, unless it is
 * written in the update's own transaction.
 */
final class AbsentRecords {
  private static final Logger logger = LoggerFactory.getLogger(AbsentRecords.class);

  /** A record that expires sooner may be swept between this check and the commit. */
  private static final Duration TIME_TO_COMMIT = Duration.ofMinutes(1);

  private static final String WHOLE_ROWS =
      "Have the source send whole rows (PostgreSQL: REPLICA IDENTITY FULL; MongoDB: capture.mode"
          + " change_streams_update_full), and update the row again";

  private final CollectionSchema schema;
  private final Optional<AbsentRecord> choice;
  private final boolean checks;
  private final Optional<Expiry> expiry;
  private final boolean tracksOffsets;
  private final KeyEvidence evidence;
  private final Ambiguities ambiguities;
  private final Clock clock;

  AbsentRecords(
      FormatOptions options,
      CollectionSchema schema,
      KeyEvidence evidence,
      Ambiguities ambiguities,
      Clock clock) {
    this.schema = schema;
    this.choice = options.absentRecords;
    this.checks =
        evidence.hasCollection()
            && options.writeMode != WriteMode.PATCH
            && !choice.equals(Optional.of(AbsentRecord.IGNORE));
    this.expiry = expiryOf(schema);
    this.tracksOffsets = checks && evidence.isAtLeastOnce() && expiry.isPresent();
    this.evidence = evidence;
    this.ambiguities = ambiguities;
    this.clock = clock;
    if (tracksOffsets) {
      evidence.checked().use();
    }
  }

  /** Takes note of a change, and refuses or warns of a patch that would find no record. */
  void check(Mutation change, Message origin) {
    if (!checks) {
      return;
    }
    Optional<CheckedOffsets.Partition> offsets = offsetsOf(origin);
    if (change instanceof Mutation.Upsert upsert) {
      evidence.pending().add(change.id(), origin, deadline(expiry, upsert.record()));
    } else if (change instanceof Mutation.Merge merge) {
      evidence.pending().add(change.id(), origin, deadline(expiry, merge.changes()));
    } else if (change instanceof Mutation.Patch patch) {
      checkPatch(patch, origin);
      offsets.ifPresent(each -> each.passed(origin.offset()));
    }
  }

  private Optional<CheckedOffsets.Partition> offsetsOf(Message origin) {
    return tracksOffsets ? Optional.of(evidence.checked().of(origin)) : Optional.empty();
  }

  private void checkPatch(Mutation.Patch patch, Message origin) {
    Instant now = clock.instant();
    Instant next = deadline(expiry, patch.changes());
    boolean renews = expiry.filter(each -> patch.fields().contains(each.column())).isPresent();
    PendingRecords pending = evidence.pending();
    boolean together = pending.sharesTransaction(patch.id(), origin);
    if (together && !evidence.isAtLeastOnce()) {
      if (renews) {
        pending.add(patch.id(), origin, next);
      }
      return;
    }
    Optional<Instant> noted = pending.deadline(patch.id(), origin);
    Instant present =
        noted.orElseGet(() -> evidence.ask(collection -> storedDeadline(collection, patch.id())));
    if (!present.isAfter(now)) {
      if (next.isAfter(now) && !removesText(patch)) {
        // A record that this run has written as expired was not removed by a later delete.
        boolean repeated =
            noted.isEmpty()
                && offsetsOf(origin).filter(each -> each.repeats(origin.offset())).isPresent();
        // A renewal in its record's own batch succeeds, unless the reader has to divide the batch.
        boolean refusable =
            choice.map(AbsentRecord.FAIL::equals).orElse(renews && !together && !repeated);
        refuseOrWarn(patch.id(), origin, refusable, noted.isPresent() || pending.isComplete());
        if (renews && together) {
          pending.add(patch.id(), origin, next);
        }
      }
      return;
    }
    if (renews && present.isBefore(now.plus(TIME_TO_COMMIT)) && next.isAfter(present)) {
      ambiguities.warn(
          "late renewal",
          () ->
              Remedy.of(
                  "an update that lacks unchanged values renews record %s, and is dropped if the"
                      + " record expires at %s before the commit. %s",
                  patch.id(), present, WHOLE_ROWS));
    }
    if (renews && !next.equals(present)) {
      pending.add(patch.id(), origin, next);
    }
  }

  /** A document without a text may rightly have no chunk. */
  private boolean removesText(Mutation.Patch patch) {
    return patch.removed().stream().anyMatch(name -> ColumnRoles.of(schema, name) == Role.TEXT);
  }

  private void refuseOrWarn(RecordId id, Message origin, boolean refusable, boolean certain) {
    String finding =
        "an update of record %s lacks its unchanged values, and the record %s"
            .formatted(id, expiry.isPresent() ? "has expired or is absent" : "is absent");
    if (certain && refusable) {
      offsetsOf(origin).ifPresent(each -> each.refused(origin.offset()));
      throw Refusal.advising(
          "%s. %s. If the row was deleted since, this update is a repetition, and nothing is"
              + " missing. To go on, with a warning for each such row, set %s",
          finding, WHOLE_ROWS, Remedy.waive(FormatOptions.ABSENT_RECORDS, AbsentRecord.WARN));
    }
    // Each is logged, since each row has to be updated again.
    logger.warn(
        "{}{}, so the collection may lack this row if the source still has it. {}",
        Printable.of(origin + ": " + finding),
        certain ? "" : " unless it waits for its commit",
        WHOLE_ROWS);
  }

  /** {@link Instant#MIN} if the collection lacks the record, or all chunks of the document. */
  private Instant storedDeadline(VectorCollection collection, RecordId id) {
    Optional<Expiry> stored = expiryOf(collection.schema());
    Projection fields = stored.map(each -> Projection.of(each.column())).orElse(Projection.ID_ONLY);
    List<VectorRecord> found = new ArrayList<>();
    if (collection.schema().key().columns().size() == schema.key().columns().size()) {
      // Another connection may have committed the record.
      VectorCollection latest = collection.reading(ReadOptions.of(ReadLevel.LINEARIZABLE));
      found.addAll(latest.get(List.of(id), fields));
    } else {
      DocumentKey key = DocumentKey.of(collection.schema());
      ScanRequest chunks = ScanRequest.ALL.where(key.around(List.of(key.chunk(id, 0))));
      StoredChunks.of(collection).scan(chunks.returning(fields).limit(1), found::add);
    }
    return found.isEmpty() ? Instant.MIN : deadline(stored, found.get(0));
  }

  private static Instant deadline(Optional<Expiry> expiry, VectorRecord record) {
    return expiry.isPresent()
            && record.attributes().get(expiry.get().column()) instanceof Instant time
        ? time.plus(expiry.get().after())
        : Instant.MAX;
  }

  private static Optional<Expiry> expiryOf(CollectionSchema schema) {
    try {
      return Expiry.in(schema);
    } catch (VicinalException e) {
      logger.debug("an earlier release has kept properties by which no record expires", e);
      return Optional.empty();
    }
  }
}
