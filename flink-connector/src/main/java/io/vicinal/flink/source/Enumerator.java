package io.vicinal.flink.source;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteCollection;
import io.vicinal.flink.source.Follower.Plan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.flink.api.connector.source.SourceEvent;
import org.apache.flink.api.connector.source.SplitEnumerator;
import org.apache.flink.api.connector.source.SplitEnumeratorContext;
import org.apache.flink.api.connector.source.SplitsAssignment;
import org.apache.flink.api.connector.source.SupportsHandleExecutionAttemptSourceEvent;
import org.apache.flink.util.FlinkRuntimeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands out the splits of a source, and leads those of a changelog from position to position. For
 * the thread of its coordinator, but for {@link #close}, which is why all is synchronized.
 *
 * <ol>
 *   <li>A split stays with its reader, which keeps the changes of an id in order. So the progress
 *       is in the readers' state alone.
 *   <li>A reader says when a split has reached a position, and is told the next. When all have
 *       reached the newest, the node is polled for a newer one.
 *   <li>Flink takes this part of a checkpoint first. What readers have said by then, they have
 *       reached in theirs, so the checkpoint needs nothing older.
 *   <li>A restored split goes through all positions that were made since, and emits the same
 *       changes again. A sink that has seen an insert before a failure also sees its delete.
 * </ol>
 */
final class Enumerator
    implements SplitEnumerator<VicinalSplit, EnumeratorState>,
        SupportsHandleExecutionAttemptSourceEvent {
  private static final Logger LOG = LoggerFactory.getLogger(Enumerator.class);

  private final SourceOptions options;
  private final SplitEnumeratorContext<VicinalSplit> context;
  private final NodeThread node;
  private final Follower follower;
  private final Positions positions = new Positions();
  private final List<VicinalSplit> unassigned;
  private final Map<Integer, Report> reports = new HashMap<>();
  private int parts;
  private Phase phase = Phase.NEW;

  /** Whether a checkpoint may know of the source's positions. */
  private boolean mayBeRestored;

  private enum Phase {
    NEW,
    OPENING,
    READING,
    POLLING,
    CLOSED
  }

  /** The last position that a split has reached. */
  private record Report(int part, int subtask, String position) {}

  Enumerator(
      SourceOptions options, SplitEnumeratorContext<VicinalSplit> context, EnumeratorState state) {
    this.options = options;
    this.context = context;
    this.node = new NodeThread("vicinal-enumerator", options);
    this.follower = new Follower(options, state.follower());
    this.unassigned = new ArrayList<>(state.unassigned());
    this.parts = state.parts();
    this.mayBeRestored = parts > 0;
  }

  /** It opens with the first reader: a source that had ended before a restart gets none. */
  @Override
  public void start() {}

  @Override
  public synchronized void addReader(int subtask) {
    if (phase == Phase.NEW) {
      open();
    }
    if (parts > 0) {
      assign(subtask);
    }
  }

  private void open() {
    phase = Phase.OPENING;
    if (parts == 0) {
      int parallelism = context.currentParallelism();
      ask(Duration.ZERO, collection -> follower.plan(collection, parallelism), this::begin);
    } else if (options.isChangelog()) {
      ask(Duration.ZERO, follower::positions, this::resume);
    }
    // Flink closes the job's class loader without waiting for close(). This loads the classes that
    // end a connection, whose thread would otherwise stay in the JobManager.
    node.disconnect();
  }

  private void begin(Plan plan) {
    phase = Phase.READING;
    plan.made().ifPresent(positions::add);
    parts = plan.splits().size();
    unassigned.addAll(plan.splits());
    context.registeredReaders().keySet().forEach(this::assign);
  }

  private void resume(List<String> inherited) {
    phase = Phase.READING;
    positions.inherit(inherited);
    reports.values().forEach(this::lead);
  }

  private void assign(int subtask) {
    List<VicinalSplit> own =
        unassigned.stream()
            .filter(split -> split.part() % context.currentParallelism() == subtask)
            .toList();
    unassigned.removeAll(own);
    if (!own.isEmpty()) {
      context.assignSplits(new SplitsAssignment<>(Map.of(subtask, own)));
    }
    if (!options.isChangelog()) {
      context.signalNoMoreSplits(subtask);
    }
  }

  @Override
  public void handleSplitRequest(int subtask, @Nullable String host) {
    throw new IllegalStateException("subtask " + subtask + " asks for a split; they are pushed");
  }

  /** Flink calls it of every subtask that goes back to a checkpoint, also without a split. */
  @Override
  public synchronized void addSplitsBack(List<VicinalSplit> splits, int subtask) {
    unassigned.addAll(splits);
    reports.values().removeIf(report -> report.subtask() == subtask);
  }

  @Override
  public void handleSourceEvent(int subtask, int attempt, SourceEvent event) {
    handleSourceEvent(subtask, event);
  }

  @Override
  public synchronized void handleSourceEvent(int subtask, SourceEvent event) {
    SplitEvent.Reached reached = (SplitEvent.Reached) event;
    Report report = new Report(reached.part(), subtask, reached.position());
    reports.put(report.part(), report);
    if (options.isChangelog() && (phase == Phase.READING || phase == Phase.POLLING)) {
      lead(report);
    }
  }

  /** Tells a resting split its next position, or looks for one if it is the last to need it. */
  private void lead(Report report) {
    if (!positions.contains(report.position())) {
      String missing = "no snapshot '" + report.position() + "'";
      throw Positions.gone(
          options.target(), new VicinalException(ErrorCode.UNKNOWN_SNAPSHOT, missing));
    }
    Optional<String> next = positions.after(report.position());
    if (next.isEmpty()) {
      pollIfAllAreAt(report.position());
    } else if (context.registeredReaders().containsKey(report.subtask())) {
      context.sendEventToSourceReader(
          report.subtask(), new SplitEvent.GoOn(report.part(), next.get()));
    }
  }

  private void pollIfAllAreAt(String newest) {
    if (phase == Phase.READING
        && at(newest).size() == parts
        && options.reading() instanceof Reading.Changelog changelog) {
      phase = Phase.POLLING;
      ask(
          changelog.pollInterval(),
          collection -> follower.next(collection, newest),
          next -> polled(newest, next));
    }
  }

  private void polled(String newest, Optional<String> next) {
    phase = Phase.READING;
    next.ifPresent(positions::add);
    at(newest).forEach(this::lead);
  }

  private List<Report> at(String position) {
    return reports.values().stream().filter(each -> each.position().equals(position)).toList();
  }

  @Override
  public synchronized EnumeratorState snapshotState(long checkpoint) {
    mayBeRestored |= parts > 0;
    if (parts == 0 || reports.size() < parts) {
      positions.checkpointAnywhere(checkpoint);
    } else if (options.isChangelog()) {
      positions.checkpointFrom(
          checkpoint, reports.values().stream().map(Report::position).toList());
    } else {
      positions.checkpointFrom(checkpoint, List.of());
    }
    return new EnumeratorState(options.isChangelog(), follower.name(), parts, unassigned);
  }

  @Override
  public synchronized void notifyCheckpointComplete(long checkpoint) {
    List<String> released = positions.completed(checkpoint);
    if (!released.isEmpty()) {
      follower.release(released);
      ask(Duration.ZERO, follower::deleteReleased, gone -> LOG.debug("deleted {}", gone));
    }
  }

  @Override
  public synchronized void notifyCheckpointAborted(long checkpoint) {
    positions.aborted(checkpoint);
  }

  /** Goes on with the answer in the coordinator's thread, where an exception fails the job. */
  private <T> void ask(Duration pause, Function<RemoteCollection, T> request, Consumer<T> then) {
    if (phase != Phase.CLOSED) {
      var unused =
          node.callAfter(pause, request)
              .whenComplete((answer, failure) ->
                  context.runInCoordinatorThread(() -> answered(answer, failure, then)));
    }
  }

  private synchronized <T> void answered(T answer, @Nullable Throwable failure, Consumer<T> then) {
    if (phase == Phase.CLOSED) {
      return;
    }
    if (failure != null) {
      throw new FlinkRuntimeException("cannot read " + options.target(), failure);
    }
    then.accept(answer);
  }

  @Override
  public void close() {
    synchronized (this) {
      phase = Phase.CLOSED;
      if (!mayBeRestored) {
        follower.release(positions.own());
      }
    }
    node.close(follower::finish);
  }
}
