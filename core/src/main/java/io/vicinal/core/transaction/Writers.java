package io.vicinal.core.transaction;

import io.vicinal.api.CommitSummary;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Timestamps;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriterClaim;
import io.vicinal.core.transaction.WriterTable.Entry;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the epochs and last transactions of a collection's writers, and decides who may commit.
 * Immutable.
 */
public final class Writers {
  /**
   * What a transaction has beside its number.
   *
   * @param micros its time, since 1970
   */
  public record Summary(long micros, Map<String, String> properties) {}

  /** Before the first transaction. */
  public static final Writers NONE =
      new Writers(WriterTable.EMPTY, DeletedWriters.NONE, TransactionId.MAX_WRITERS);

  /** The epoch of a writer that has never been claimed. */
  public static final long UNCLAIMED = 0;

  private final WriterTable table;
  private final DeletedWriters deleted;
  private final int limit;

  private Writers(WriterTable table, DeletedWriters deleted, int limit) {
    this.table = table;
    this.deleted = deleted;
    this.limit = limit;
  }

  static Writers of(WriterListing listing, DeletedWriters deleted, int limit) {
    return new Writers(WriterTable.of(listing), deleted, limit);
  }

  /** Lists all writers, which takes time in proportion to their number. */
  public WriterListing listing() {
    return table.listing();
  }

  /** The number of writers that have committed or been claimed, and are not deleted. */
  public int size() {
    return table.size();
  }

  /** The most writers that the collection takes. */
  public int limit() {
    return limit;
  }

  /** The size of all writers' commit properties. */
  public long propertyCharacters() {
    return table.propertyCharacters();
  }

  DeletedWriters deleted() {
    return deleted;
  }

  boolean hasEpochs() {
    return table.entries().anyMatch(entry -> entry.epoch() != UNCLAIMED);
  }

  boolean hasSummaries() {
    return table.entries().anyMatch(entry -> entry.summary() != null);
  }

  /** Calls an action with each writer and its last number, in no order. */
  public void forEachNumber(ObjLongConsumer<String> action) {
    table.forEach((writer, entry) -> action.accept(writer, entry.number()));
  }

  /**
   * The last transaction of a writer.
   *
   * @throws VicinalException {@link ErrorCode#CONDITION_FAILED} if the writer was deleted, because
   *     the answer "none" would make it start again
   */
  public CommitSummary lastCommit(String writer) {
    if (isDeleted(writer)) {
      throw deletion(writer, ErrorCode.CONDITION_FAILED).error();
    }
    Entry entry = table.get(writer);
    Summary summary = entry.summary();
    return summary == null
        ? CommitSummary.of(entry.number())
        : new CommitSummary(
            entry.number(),
            Optional.of(Timestamps.ofMicros(summary.micros())),
            summary.properties());
  }

  /** Whether a transaction is a replay. */
  public boolean haveCommitted(TransactionId transaction) {
    return transaction.number() <= table.get(transaction.writer()).number();
  }

  /** Why a transaction may not commit in that epoch, if it may not. */
  public Optional<Conflict> conflict(TransactionId transaction, long epoch) {
    String writer = transaction.writer();
    if (isDeleted(writer)) {
      // After CONDITION_FAILED, a committer would stage its batches again.
      return Optional.of(deletion(writer, ErrorCode.WRITER_REPLACED));
    }
    if (epoch != epoch(writer)) {
      return Conflict.of(
          ErrorCode.WRITER_REPLACED,
          "a commit of writer '"
              + writer
              + (epoch == UNCLAIMED ? "' without a claim" : "' in epoch " + epoch)
              + "; expected one by its latest claim, epoch "
              + epoch(writer));
    }
    return limitConflict(writer).or(() -> propertyConflict(transaction));
  }

  /** Why a writer may not be claimed, if it may not. */
  Optional<Conflict> claimConflict(String writer) {
    // After WRITER_REPLACED, Kafka readers would claim again for ever.
    return isDeleted(writer)
        ? Optional.of(deletion(writer, ErrorCode.CONDITION_FAILED))
        : limitConflict(writer);
  }

  /** The table comes first, so a collision of digests never fences an existing writer. */
  private boolean isDeleted(String writer) {
    return !table.contains(writer) && deleted.contains(writer);
  }

  private static Conflict deletion(String writer, ErrorCode code) {
    return new Conflict(
        code,
        ("Cannot use writer '%s': an admin has deleted it, so its position is unknown. Use a new"
                + " writer id: a new Kafka group, Flink transactional id or Spark checkpoint")
            .formatted(writer));
  }

  private Optional<Conflict> limitConflict(String writer) {
    return table.contains(writer) || size() < limit
        ? Optional.empty()
        : Conflict.of(
            ErrorCode.TOO_LARGE,
            ("Cannot add writer '%s': the collection has reached its limit of %d writers. Use an"
                    + " existing id, or delete finished writers with 'vicinal collections writers"
                    + " delete', which needs nodes of 0.4.0 or later")
                .formatted(writer, limit));
  }

  private Optional<Conflict> propertyConflict(TransactionId transaction) {
    if (transaction.properties().isEmpty() || haveCommitted(transaction)) {
      return Optional.empty();
    }
    long characters =
        table.propertyCharacters()
            - table.get(transaction.writer()).propertyCharacters()
            + TransactionId.characters(transaction.properties());
    return characters <= propertyLimit()
        ? Optional.empty()
        : Conflict.of(
            ErrorCode.TOO_LARGE,
            ("Cannot commit the properties of writer '%s': those of all writers would have %d"
                    + " characters; expected at most %d."
                    + " A commit without properties frees a writer's, and so does its deletion")
                .formatted(transaction.writer(), characters, propertyLimit()));
  }

  /** Doubles with a raised limit of writers, so that many Kafka offsets leave room for others. */
  private int propertyLimit() {
    return TransactionId.MAX_COLLECTION_PROPERTY_CHARACTERS
        * (limit > TransactionId.MAX_WRITERS ? 2 : 1);
  }

  /** The latest claim of a writer, or {@link #UNCLAIMED}. */
  long epoch(String writer) {
    return table.get(writer).epoch();
  }

  /** The writers after a transaction. One that has properties has a time. */
  public Writers after(TransactionId committed, OptionalLong time) {
    Summary summary =
        time.isPresent() ? new Summary(time.getAsLong(), committed.properties()) : null;
    Entry entry = new Entry(committed.number(), epoch(committed.writer()), summary);
    return new Writers(table.with(committed.writer(), entry), deleted, limit);
  }

  Writers after(WriterClaim claim) {
    Entry before = table.get(claim.writer());
    Entry entry = new Entry(before.number(), claim.epoch(), before.summary());
    return new Writers(table.with(claim.writer(), entry), deleted, limit);
  }

  /** Deletes those of some writers that exist. */
  Writers without(Collection<String> writers) {
    List<String> existing = writers.stream().filter(table::contains).toList();
    WriterTable rest = table;
    for (String writer : existing) {
      rest = rest.with(writer, Entry.ABSENT);
    }
    return new Writers(rest, deleted.with(existing), limit);
  }

  Writers withLimitOfAtLeast(int writers) {
    return new Writers(table, deleted, Math.max(limit, writers));
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Writers that
        && limit == that.limit
        && table.equals(that.table)
        && deleted.equals(that.deleted);
  }

  @Override
  public int hashCode() {
    return Objects.hash(table, deleted, limit);
  }

  @Override
  public String toString() {
    return "%s, %d deleted, limit %d".formatted(listing(), deleted.size(), limit);
  }
}
