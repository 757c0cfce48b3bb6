package io.vicinal.formats;

import io.vicinal.api.ErrorCategory;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.FieldReference;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.internal.StoredFact;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a collection knows of the keys of the topics that feed it, and a restarted reader does not.
 * By it, a decoder knows whether a tombstone's key is an id, how earlier keys were spelled, and
 * whether a key has a record. For one thread at a time.
 *
 * <p>The collection keeps a count of each fact, as a {@link StoredFact}. It is durable before the
 * message that showed it is written.
 */
public final class KeyEvidence {

  /** The fact that a row was read under {@code id-field}, in any topic. */
  private static final String ROW_READ = "a row was read";

  /** The way to a collection. */
  public interface Calls {
    /** Runs a step, which bears being run twice. */
    <T> T call(Function<VectorCollection, T> step);
  }

  private final @Nullable Calls calls;
  private final boolean stores;
  private final Predicate<String> upgraded;
  private final Map<String, Long> counts = new HashMap<>();
  private final Map<String, Boolean> prefixes = new HashMap<>();
  private final PendingRecords pending = new PendingRecords();
  private final CheckedOffsets checked = new CheckedOffsets(this);
  private boolean hadRecords;
  private boolean hasDecoder;
  private boolean atLeastOnce;
  private boolean withoutKafka;
  private boolean decidesTombstones;

  private KeyEvidence(@Nullable Calls calls, boolean stores, Predicate<String> upgraded) {
    this.calls = calls;
    this.stores = stores;
    this.upgraded = upgraded;
  }

  /** That of a collection, which is first called when a message needs it. */
  public static KeyEvidence in(Calls calls) {
    return in(calls, topic -> false);
  }

  /**
   * As {@link #in(Calls)}, for a reader that may continue the first release, which stored no facts.
   *
   * @param upgraded whether the reader's stored position in a topic goes back to that release
   */
  public static KeyEvidence in(Calls calls, Predicate<String> upgraded) {
    return new KeyEvidence(calls, true, upgraded);
  }

  /** That of a collection, to which nothing is written: new facts stay in memory. */
  public static KeyEvidence readFrom(Calls calls) {
    return readFrom(calls, topic -> false);
  }

  /** As {@link #readFrom(Calls)}, with the predicate of {@link #in(Calls, Predicate)}. */
  public static KeyEvidence readFrom(Calls calls, Predicate<String> upgraded) {
    return new KeyEvidence(calls, false, upgraded);
  }

  /** Of one decoder that cannot reach its collection. */
  public static KeyEvidence inMemory() {
    return new KeyEvidence(null, false, topic -> false);
  }

  /**
   * Forgets which facts were missing, since another reader may have stored them. To be called for
   * each batch; it asks nothing until a message needs such a fact.
   */
  public void refresh() {
    counts.values().removeIf(count -> count == 0);
  }

  /**
   * Notes that the reader has no transactions. After a restart it repeats messages that the
   * collection has, so it must call {@link #beforeBatch}.
   */
  public void useAtLeastOnce() {
    atLeastOnce = true;
  }

  /** Notes that the reader continues a checkpoint, which an earlier release may have taken. */
  public void restored() {
    checked.restored();
  }

  /**
   * Stores how far an at-least-once reader has checked its messages, before it sends a batch. This
   * calls the collection only after an update that lacked unchanged values.
   */
  public void beforeBatch() {
    if (atLeastOnce) {
      checked.store();
      pending.seal();
    }
  }

  /** Notes that the reader cannot ask Kafka which topics and partitions feed its collection. */
  public void useWithoutKafka() {
    withoutKafka = true;
  }

  boolean isWithoutKafka() {
    return withoutKafka;
  }

  boolean isAtLeastOnce() {
    return atLeastOnce;
  }

  /**
   * Notes that all that was decoded is in a transaction that takes no further message.
   *
   * @return the number by which {@link #committedThrough} names that transaction
   */
  public long sealed() {
    return pending.seal();
  }

  /** Whether so many records are pending that a reader should find out what was committed. */
  public boolean awaitsCommits() {
    return pending.isCrowded();
  }

  /**
   * Notes that the collection shows a {@linkplain #sealed sealed} transaction and all before it.
   */
  public void committedThrough(long transaction) {
    pending.removeThrough(transaction);
  }

  /** Notes that the collection shows the messages of a partition below an offset. */
  public void committed(String topic, int partition, long next) {
    pending.removeBelow(topic, partition, next);
  }

  /** Notes that the collection shows all that was decoded. */
  public void committed() {
    pending.clear();
  }

  /**
   * Notes that an at-least-once reader has made all its writes and dead letters durable. The first
   * call may mark the collection, and must precede the checkpoint.
   */
  public void checkpointed() {
    // A replay remembers which records it has let expire, until it has repeated their renewals.
    pending.clearExcept(checked::isReplaying);
    checked.checkpointed();
  }

  /** Whether a patch may come that renews a record, and must be sent in that record's batch. */
  public boolean expectsRenewals() {
    return checked.isInUse();
  }

  CheckedOffsets checked() {
    return checked;
  }

  PendingRecords pending() {
    return pending;
  }

  /** Calls the collection, which it must have. */
  <T> T ask(Function<VectorCollection, T> step) {
    return call(Objects.requireNonNull(calls), step);
  }

  /** Whether a decoder was made with it. */
  public boolean hasDecoder() {
    return hasDecoder;
  }

  void useForDecoder() {
    hasDecoder = true;
  }

  /** Whether a decoder that was made with it needs evidence for its tombstones. */
  public boolean decidesTombstones() {
    return decidesTombstones;
  }

  void useForTombstones() {
    decidesTombstones = true;
  }

  boolean hasCollection() {
    return calls != null;
  }

  boolean isUpgraded(String topic) {
    return calls != null && call(calls, collection -> upgraded.test(topic));
  }

  /** How far a fact was raised, at least; 0 if not when first asked since {@link #refresh}. */
  long cachedCount(String fact) {
    return counts.computeIfAbsent(fact, this::count);
  }

  /** The same as of now. */
  long count(String fact) {
    long stored = calls == null ? 0 : call(calls, collection -> stored(fact).count(collection));
    return stores ? stored : Math.max(stored, counts.getOrDefault(fact, 0L));
  }

  /** Makes the count of a fact at least so large; false if it was so already. */
  boolean raise(String fact, long count) {
    boolean raised =
        (calls == null || !stores)
            ? count(fact) < count
            : call(calls, collection -> stored(fact).raise(collection, count));
    counts.merge(fact, count, Math::max);
    return raised;
  }

  static StoredFact stored(String fact) {
    return new StoredFact(
        "kafka-keys:" + UUID.nameUUIDFromBytes(fact.getBytes(StandardCharsets.UTF_8)));
  }

  /** Makes the count of a fact at least 1. */
  void establish(String fact) {
    if (cachedCount(fact) == 0) {
      raise(fact, 1);
    }
  }

  /** Before a row is written, which may be long before the collection shows it. */
  void noteRow() {
    establish(ROW_READ);
  }

  /** Whether the collection has no record, and no reader has read a row for it. */
  boolean hasNothingToDelete() {
    return !hasRecords() && count(ROW_READ) == 0;
  }

  /** Whether the collection has a record, or had one when it was asked before. */
  boolean hasRecords() {
    hadRecords =
        hadRecords
            || (calls != null && call(calls, collection -> finds(collection, ScanRequest.ALL)));
    return hadRecords;
  }

  /** False only if the collection, whose ids are strings, had no such id when first asked. */
  boolean mayHaveIdStartingWith(String prefix) {
    return calls == null
        || prefixes.computeIfAbsent(
            prefix, start -> call(calls, collection -> hasIdStartingWith(collection, start)));
  }

  private static boolean hasIdStartingWith(VectorCollection collection, String prefix) {
    FieldReference id = FieldReference.of(collection.schema().idColumn());
    return finds(collection, ScanRequest.ALL.where(new Filter.StartsWith(id, prefix)));
  }

  private static boolean finds(VectorCollection collection, ScanRequest scan) {
    try (RecordCursor found = collection.scan(scan.returning(Projection.ID_ONLY).limit(1))) {
      return found.hasNext();
    }
  }

  /** No failure here is the fault of the message, which must not become a dead letter for it. */
  private static <T> T call(Calls calls, Function<VectorCollection, T> step) {
    try {
      return calls.call(step);
    } catch (VicinalException e) {
      throw new VicinalException(
          e.category() == ErrorCategory.USER ? ErrorCode.INVALID_CONFIGURATION : e.code(),
          "Cannot compare a message with the collection: " + e.getMessage(),
          e);
    }
  }
}
