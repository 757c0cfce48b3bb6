package io.vicinal.client.internal;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriterClaim;
import io.vicinal.client.RemoteCollection;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the UUID of a stream's collection and the last commits of its writers, and so detects a
 * replacement or a rollback. A session spans connections, so each call takes a handle. Thread safe.
 */
public final class WriterSession {
  private static final Logger LOG = LoggerFactory.getLogger(WriterSession.class);

  private final Map<String, Long> lastCommits;
  private volatile Optional<UUID> uuid;
  private volatile @Nullable Boolean keepsProperties;

  /** Begins a session that knows nothing of its collection. */
  public WriterSession() {
    this(Optional.empty(), Map.of());
  }

  /** Resumes a session with what a checkpoint has kept. */
  public WriterSession(Optional<UUID> uuid, Map<String, Long> lastCommits) {
    this.uuid = uuid;
    this.lastCommits = new ConcurrentHashMap<>(lastCommits);
  }

  /** Returns the UUID at the last check. */
  public Optional<UUID> uuid() {
    return uuid;
  }

  /** Asks for the collection's UUID, and {@link #adopt}s it. Nodes before 0.3.0 return none. */
  public Optional<UUID> check(RemoteCollection collection, Runnable onReplaced) {
    Optional<UUID> before = uuid;
    Optional<UUID> found = collection.uuid();
    if (found.isPresent()) {
      adopt(before, found, onReplaced);
    }
    return found;
  }

  /**
   * Takes the UUID that a request found, unless another thread has changed it since {@code before}.
   * If {@code onReplaced} throws, the session keeps the old UUID, and the next check reports again.
   */
  public synchronized void adopt(Optional<UUID> before, Optional<UUID> found, Runnable onReplaced) {
    if (before.equals(uuid)) {
      if (before.isPresent() && !before.equals(found)) {
        onReplaced.run();
      }
      uuid = found;
    }
  }

  /** Fences the former owner of a writer id, and then reads the id's last commit. */
  public WriterClaim claim(RemoteCollection collection, String writer) {
    WriterClaim claim = collection.staging().claim(writer);
    lastCommits.put(writer, collection.lastCommitted(writer));
    return claim;
  }

  /** Returns the number of a writer's last commit that this session knows, or 0. */
  public long lastCommit(String writer) {
    return lastCommits.getOrDefault(writer, 0L);
  }

  /** Returns the collection's number for a writer, if it is below {@link #lastCommit}. */
  public OptionalLong rolledBackTo(RemoteCollection collection, String writer) {
    long found = collection.lastCommitted(writer);
    if (found < lastCommit(writer)) {
      // This node of a cluster may only be behind.
      collection.awaitLatest();
      found = collection.lastCommitted(writer);
    }
    return found < lastCommit(writer) ? OptionalLong.of(found) : OptionalLong.empty();
  }

  /**
   * Sends a commit and remembers its number. The properties only describe that number, so they are
   * left out if they would take room that other writers rely on, or once the collection has had no
   * room.
   */
  public void commit(RemoteCollection collection, TransactionId id, Consumer<TransactionId> send) {
    if (keepsProperties == null) {
      keepsProperties = collection.raisesPropertyLimit();
    }
    TransactionId bare = new TransactionId(id.writer(), id.number());
    TransactionId first = keepsProperties ? id : bare;
    try {
      send.accept(first);
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.TOO_LARGE || first.properties().isEmpty()) {
        throw e;
      }
      send.accept(bare);
      keepsProperties = false;
      LOG.warn(
          "commits to collection {} leave out their properties until this writer restarts: {}",
          collection.name(),
          e.getMessage());
    }
    lastCommits.put(id.writer(), id.number());
  }
}
