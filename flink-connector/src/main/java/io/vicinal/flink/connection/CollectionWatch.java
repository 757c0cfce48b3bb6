package io.vicinal.flink.connection;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.Daemons;
import io.vicinal.api.internal.model.ModelChange;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.internal.KnownSchema;
import io.vicinal.client.internal.WriterSession;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.apache.flink.api.common.operators.MailboxExecutor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that a sink's collection is no longer the one that the job has written to, by comparing
 * UUIDs. Writers check when they connect; a thread polls for the sake of quiet streams. Thread
 * safe.
 */
public final class CollectionWatch implements AutoCloseable {
  /** The remedy for a collection that lacks changes, or has records that the source has deleted. */
  public static final String RELOAD =
      "To load everything again, start the job without state into a new, empty collection";

  private static final Logger LOG = LoggerFactory.getLogger(CollectionWatch.class);
  private static final long POLL_MILLIS = 2_000;

  private final Target target;
  private final Reaction onReplaced;
  private final WriterSchema schema;
  private final Optional<RenameWatch> renames;
  private final WriterSession session;
  private volatile UnaryOperator<RemoteCollection> naming = UnaryOperator.identity();
  private volatile @Nullable KnownSchema columns;
  private volatile @Nullable CollectionSchema lastSchema;
  private final CountDownLatch closed = new CountDownLatch(1);
  private @Nullable Thread poller;

  /** Mirrors the sink's public option, whose package depends on this one. */
  public enum Reaction {
    WARN,
    FAIL
  }

  /**
   * A watch that does not poll yet.
   *
   * @param restored a writer's state, of which entries for other names are ignored
   * @param tag see {@link KnownCollection#tag}
   * @param initial for a writer whose state names no schema
   * @param renames of a writer whose elements name their fields
   */
  public CollectionWatch(
      Target target,
      Collection<KnownCollection> restored,
      Reaction onReplaced,
      String tag,
      InitialSchema initial,
      Optional<RenameWatch> renames) {
    // Looking at a collection must not create it.
    this.target = target.existing();
    this.onReplaced = onReplaced;
    List<KnownCollection> own =
        restored.stream().filter(entry -> entry.name().equals(target.collection())).toList();
    Optional<UUID> known = own.stream().map(KnownCollection::uuid).reduce((first, last) -> last);
    this.session = new WriterSession(known, Map.of());
    this.schema = new WriterSchema(this.target, own, tag, initial);
    this.renames = renames;
  }

  /** The same for a writer that begins in the current schema. */
  public CollectionWatch(
      Target target, Collection<KnownCollection> restored, Reaction onReplaced, String tag) {
    this(target, restored, onReplaced, tag, InitialSchema.CURRENT, Optional.empty());
  }

  /** Polls until closed, and fails the task through its mailbox. For the task's thread. */
  public void start(Patience patience, MailboxExecutor mailbox) {
    poller = Daemons.thread("vicinal-watch " + target.collection(), () -> poll(patience, mailbox));
    poller.setContextClassLoader(ConnectorClassLoader.get());
    poller.start();
  }

  private void poll(Patience patience, MailboxExecutor mailbox) {
    try (RetryingClient calls = new RetryingClient(target, patience)) {
      while (!closed.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        pollOnce(calls);
      }
    } catch (InterruptedException | RuntimeException e) {
      if (closed.getCount() > 0) {
        mailbox.execute(
            () -> {
              throw e;
            },
            "report a changed collection");
      }
    }
  }

  private void pollOnce(RetryingClient calls) {
    Optional<UUID> before = session.uuid();
    try {
      calls.attempt(collection -> {
        Optional<UUID> found = check(collection);
        renames.ifPresent(watch -> watch.check(collection));
        warnOfAnotherModel(collection);
        return found;
      });
    } catch (VicinalException e) {
      switch (e.code()) {
        case WRITER_REPLACED, CONDITION_FAILED -> throw e;
        case UNKNOWN_COLLECTION ->
            session.adopt(before, Optional.empty(), () -> report("dropped or renamed"));
        default -> LOG.debug("Cannot check {}; a write would report the same", target, e);
      }
    }
  }

  /** The sink cannot tell which model makes the vectors that it is given, so it only warns. */
  private void warnOfAnotherModel(RemoteCollection collection) {
    CollectionSchema before = lastSchema;
    if (before == null) {
      return;
    }
    CollectionSchema now = collection.currentSchema();
    lastSchema = now;
    ModelChange.changedField(before, now)
        .ifPresent(field ->
            LOG.warn(
                "Vector field '{}' of {} no longer names its former model. If this job still"
                    + " embeds with that model, stop it",
                Printable.of(field),
                Printable.of(target.toString())));
  }

  /**
   * Asks the node for the UUID, and reports a new one.
   *
   * @return none if the node is too old to tell
   */
  public Optional<UUID> check(RemoteCollection collection) {
    return session.check(collection, () -> report("replaced, rolled back or switched by alias"));
  }

  /** Sets what names the models of the job's vectors, before the writer connects. */
  public void nameModelsWith(UnaryOperator<RemoteCollection> models) {
    naming = models;
  }

  /** The collection in the schema that this job writes; see {@link WriterSchema}. */
  public RemoteCollection inWriterSchema(RemoteCollection current) {
    RemoteCollection selected = schema.select(current);
    renames.ifPresent(watch -> watch.begin(selected, current));
    if (columns == null) {
      columns = KnownSchema.of(selected);
      lastSchema = current.schema();
    }
    return naming.apply(selected);
  }

  /** The columns that the writer, which has connected, began with. */
  public KnownSchema writerColumns() {
    return Objects.requireNonNull(columns, "the writer has not connected");
  }

  /** Fails if a row so far has lost the value of a renamed column. */
  public void requireNoLostFields(RetryingClient calls) throws InterruptedException {
    if (renames.isPresent() && !renames.get().isChecked()) {
      calls.run(renames.get()::check);
    }
  }

  /** After a failure the state keeps the old UUID, so a restart fails too. */
  private void report(String event) {
    String loss =
        Printable.of(target + " was " + event + ", and may lack what this job has written");
    if (onReplaced == Reaction.FAIL) {
      throw new VicinalException(
          ErrorCode.WRITER_REPLACED,
          "Cannot write: %s. %s. If it is complete, set 'sink.on-replaced-collection' to 'warn'"
              .formatted(loss, RELOAD));
    }
    LOG.warn("The {}. New rows go to the collection that has this name. {}", loss, RELOAD);
  }

  /** The UUID at the last check. */
  public Optional<UUID> uuid() {
    return session.uuid();
  }

  /** What a checkpoint keeps. */
  public List<KnownCollection> state() {
    return uuid().map(schema::state).stream().toList();
  }

  /** Stops polling, without waiting long for a node that is silent. For the task's thread. */
  @Override
  public void close() {
    closed.countDown();
    if (poller != null) {
      poller.interrupt();
      try {
        poller.join(POLL_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
