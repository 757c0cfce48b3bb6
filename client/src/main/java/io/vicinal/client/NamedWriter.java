package io.vicinal.client;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.WriteAttempt;
import io.vicinal.protocol.WriterName;
import io.vicinal.protocol.transaction.WriterEpoch;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a writer's name through reconnects. Its first stream to a collection takes an epoch, and
 * with it the name. Later streams count up within that epoch, so they fence this object's earlier
 * streams, but fail with {@link ErrorCode#WRITER_REPLACED} where a successor has written.
 *
 * <p>Thread safe.
 */
public final class NamedWriter {
  private static final Logger LOG = LoggerFactory.getLogger(NamedWriter.class);

  /** All clients must agree on it, because shards compare their numbers. */
  private static final long STREAMS_PER_EPOCH = 1L << 20;

  /** Bounds the requests of one reconnect, since each adds one entry to the log. */
  private static final long MAX_LOST_EPOCHS = 10_000;

  private final WriterName name;

  /** Keeps former collections too, since a rollback or an alias can bring one back. */
  private final Map<UUID, Long> lastNumbers = new HashMap<>();

  /** A writer that has no epoch yet. */
  public NamedWriter(WriterName name) {
    this.name = name;
  }

  /**
   * Opens the next stream, on any connection. This needs the collection's first shard. Below format
   * version 17 there are no epochs, and the stream fences only those on its own node.
   *
   * @throws VicinalException if the request for an epoch fails, in which case this may be called
   *     again; {@link ErrorCode#WRITER_REPLACED} if the log has gone back far behind this writer's
   *     epoch
   */
  public BatchWriter open(RemoteCollection collection) {
    return collection.openWriter(name, nextAttempt(collection.name(), collection::nextWriterEpoch));
  }

  /** For {@link RemoteCollection#openWriter(WriterName)}, which works without the first shard. */
  static Optional<WriteAttempt> tryFirstAttempt(WriterName name, RemoteCollection collection) {
    try {
      return new NamedWriter(name).nextAttempt(collection.name(), collection::nextWriterEpoch);
    } catch (VicinalException e) {
      // The stream reports any error that concerns it too.
      LOG.warn(
          "Writer '{}' got no epoch of collection '{}', so this stream fences earlier ones only on"
              + " its own node. Open another stream to ask again. Cause: {}",
          name,
          collection.name(),
          e.getMessage());
      return Optional.empty();
    }
  }

  /** Empty without an epoch. */
  synchronized Optional<WriteAttempt> nextAttempt(
      String collection, Supplier<Optional<WriterEpoch>> epochs) {
    Optional<WriterEpoch> granted = epochs.get();
    // A log that has lost entries must reach the held epoch again, or successors would get lower
    // ones. Taking the lower epoch instead would reorder the writers: see decision 0071.
    while (granted.isPresent() && mustCatchUp(granted.get(), collection)) {
      granted = epochs.get();
    }
    return granted.flatMap(this::adopt).map(uuid -> nextAttemptIn(uuid, collection));
  }

  private boolean mustCatchUp(WriterEpoch granted, String collection) {
    Long last = lastNumbers.get(granted.uuid());
    Long epoch = granted.epoch();
    if (last == null || epoch == null) {
      return false;
    }
    long held = last / STREAMS_PER_EPOCH;
    if (held - epoch > MAX_LOST_EPOCHS) {
      throw new VicinalException(
          ErrorCode.WRITER_REPLACED,
          ("Cannot reconnect writer '%s': it has epoch %s, but the log of collection '%s' has gone"
                  + " back to %s. Restart the task, or create a new NamedWriter")
              .formatted(name, held, collection, epoch));
    }
    return epoch <= held;
  }

  private boolean hasNumbersLeft(UUID collection) {
    Long last = lastNumbers.get(collection);
    return last != null && (last + 1) % STREAMS_PER_EPOCH != 0;
  }

  /** Returns the collection's UUID, if this writer now has an epoch of it. */
  private Optional<UUID> adopt(WriterEpoch granted) {
    UUID uuid = granted.uuid();
    Long epoch = granted.epoch();
    if (uuid != null && epoch != null && !hasNumbersLeft(uuid)) {
      lastNumbers.put(uuid, Math.multiplyExact(epoch, STREAMS_PER_EPOCH));
    }
    return Optional.ofNullable(uuid).filter(this::hasNumbersLeft);
  }

  private WriteAttempt nextAttemptIn(UUID uuid, String collection) {
    // With the UUID, an epoch cannot lock the writer out of a collection that takes the name next.
    UUID group = RemoteCollection.idOf(uuid + "/" + collection + "/" + name.group());
    long number = lastNumbers.getOrDefault(uuid, 0L) + 1;
    lastNumbers.put(uuid, number);
    return WriteAttempt.exclusive(
        new WriteAttempt.Writer(group, name.member(), name.members()), number);
  }
}
