package io.vicinal.core.transaction;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.vicinal.api.CommitSummary;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Timestamps;
import io.vicinal.api.TransactionId;
import io.vicinal.api.WriterClaim;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Holds the epochs and last transactions of a collection's writers. Immutable.
 *
 * @param numbers the last committed transaction of those that have committed one
 * @param epochs the latest claim of those that have been claimed
 * @param summaries of those whose last transaction has a time. Older nodes refuse the key, so it is
 *     sent only once there are some
 */
public record Writers(
    SortedMap<String, Long> numbers,
    SortedMap<String, Long> epochs,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) SortedMap<String, Summary> summaries) {
  /**
   * What a transaction has beside its number.
   *
   * @param micros its time, since 1970
   */
  public record Summary(long micros, Map<String, String> properties) {}

  /** Before the first transaction. */
  public static final Writers NONE = new Writers(new TreeMap<>(), new TreeMap<>());

  /** The epoch of a writer that has never been claimed. */
  public static final long UNCLAIMED = 0;

  /** Copies the maps. */
  public Writers {
    numbers = Collections.unmodifiableSortedMap(new TreeMap<>(numbers));
    epochs = Collections.unmodifiableSortedMap(new TreeMap<>(epochs));
    summaries =
        Collections.unmodifiableSortedMap(
            summaries == null ? new TreeMap<>() : new TreeMap<>(summaries));
  }

  /** Writers whose transactions have only numbers. */
  public Writers(SortedMap<String, Long> numbers, SortedMap<String, Long> epochs) {
    this(numbers, epochs, new TreeMap<>());
  }

  /** The last transaction of a writer. */
  public CommitSummary lastCommit(String writer) {
    Summary summary = summaries.get(writer);
    return summary == null
        ? CommitSummary.of(lastCommitted(writer))
        : new CommitSummary(
            lastCommitted(writer),
            Optional.of(Timestamps.ofMicros(summary.micros())),
            summary.properties());
  }

  /** The last number of a writer; 0 if it has committed nothing. */
  public long lastCommitted(String writer) {
    return numbers.getOrDefault(writer, 0L);
  }

  /** Whether a transaction is a replay. */
  public boolean haveCommitted(TransactionId transaction) {
    return transaction.number() <= lastCommitted(transaction.writer());
  }

  /** Why a transaction may not commit in that epoch, if it may not. */
  public Optional<Conflict> conflict(TransactionId transaction, long epoch) {
    return conflict(transaction.writer(), epoch).or(() -> propertyConflict(transaction));
  }

  private Optional<Conflict> propertyConflict(TransactionId transaction) {
    if (transaction.properties().isEmpty() || haveCommitted(transaction)) {
      return Optional.empty();
    }
    long characters =
        TransactionId.characters(transaction.properties())
            + summaries.entrySet().stream()
                .filter(each -> !each.getKey().equals(transaction.writer()))
                .mapToLong(each -> TransactionId.characters(each.getValue().properties()))
                .sum();
    return characters <= TransactionId.MAX_COLLECTION_PROPERTY_CHARACTERS
        ? Optional.empty()
        : Conflict.of(
            ErrorCode.TOO_LARGE,
            ("Cannot commit the properties of writer '%s': those of all writers would have %d"
                    + " characters; expected at most %d."
                    + " A commit without properties frees a writer's")
                .formatted(
                    transaction.writer(),
                    characters,
                    TransactionId.MAX_COLLECTION_PROPERTY_CHARACTERS));
  }

  /** Why a writer may not commit in that epoch, if it may not. */
  public Optional<Conflict> conflict(String writer, long epoch) {
    if (epoch != epoch(writer)) {
      return Conflict.of(
          ErrorCode.WRITER_REPLACED,
          "a commit of writer '"
              + writer
              + (epoch == UNCLAIMED ? "' without a claim" : "' in epoch " + epoch)
              + "; expected one by its latest claim, epoch "
              + epoch(writer));
    }
    return hasRoomFor(writer)
        ? Optional.empty()
        : Conflict.of(
            ErrorCode.TOO_LARGE,
            "writer '"
                + writer
                + "' is one more than the "
                + TransactionId.MAX_WRITERS
                + " that a collection can have; expected one that has committed before");
  }

  private boolean hasRoomFor(String writer) {
    return numbers.containsKey(writer)
        || epochs.containsKey(writer)
        || numbers.size()
                + epochs.keySet().stream().filter(each -> !numbers.containsKey(each)).count()
            < TransactionId.MAX_WRITERS;
  }

  /** Those that have committed or been claimed. */
  public SortedSet<String> names() {
    SortedSet<String> names = new TreeSet<>(numbers.keySet());
    names.addAll(epochs.keySet());
    return names;
  }

  /** The latest claim of a writer, or {@link #UNCLAIMED}. */
  public long epoch(String writer) {
    return epochs.getOrDefault(writer, UNCLAIMED);
  }

  /** The writers after a transaction. One that has properties has a time. */
  public Writers after(TransactionId committed, OptionalLong time) {
    SortedMap<String, Long> next = new TreeMap<>(numbers);
    next.put(committed.writer(), committed.number());
    SortedMap<String, Summary> described = new TreeMap<>(summaries);
    described.remove(committed.writer());
    time.ifPresent(
        micros -> described.put(committed.writer(), new Summary(micros, committed.properties())));
    return new Writers(next, epochs, described);
  }

  Writers after(WriterClaim claim) {
    SortedMap<String, Long> next = new TreeMap<>(epochs);
    next.put(claim.writer(), claim.epoch());
    return new Writers(numbers, next, summaries);
  }
}
