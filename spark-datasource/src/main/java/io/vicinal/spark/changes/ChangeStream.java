package io.vicinal.spark.changes;

import io.vicinal.api.ChangeCounts;
import io.vicinal.api.ChangeRange;
import io.vicinal.api.ChangeType;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.client.ChangeFollower;
import io.vicinal.client.ChangeFollower.Step;
import io.vicinal.spark.changes.StreamSettings.Start;
import io.vicinal.spark.connection.PositionOptions;
import io.vicinal.spark.connection.TableOption;
import java.util.Optional;
import java.util.UUID;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;
import org.apache.spark.sql.connector.read.streaming.MicroBatchStream;
import org.apache.spark.sql.connector.read.streaming.Offset;
import org.apache.spark.sql.connector.read.streaming.ReadLimit;
import org.apache.spark.sql.connector.read.streaming.ReadMaxRows;
import org.apache.spark.sql.connector.read.streaming.SupportsTriggerAvailableNow;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.jspecify.annotations.Nullable;

/**
 * The changes of a collection in micro-batches. For the thread of its query.
 *
 * <p>A micro-batch is a range of changes or, under a limit, some parts of one. Its end offset names
 * the range, so that it has the same rows when it is run again, and the stream needs no file of its
 * own. That holds for the first, too: a stream of new changes begins with a micro-batch without
 * rows, by which Spark stores where "new" begins.
 */
public final class ChangeStream implements MicroBatchStream, SupportsTriggerAvailableNow {
  private final ChangeTasks tasks;
  private final StreamSettings settings;
  private final CaseInsensitiveStringMap options;
  private @Nullable ChangeFollower follower;
  private long rangesLeft = Long.MAX_VALUE;

  /**
   * A stream, which asks no node before Spark asks it.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} naming an option that is wrong
   */
  public ChangeStream(ChangeTasks tasks, CaseInsensitiveStringMap options) {
    this.tasks = tasks;
    this.settings = StreamSettings.of(options);
    this.options = options;
    PositionOptions.in(options).checkStream();
  }

  @Override
  public Offset initialOffset() {
    return ChangeOffset.START;
  }

  @Override
  public Offset deserializeOffset(String json) {
    return ChangeOffset.parse(json);
  }

  @Override
  public ReadLimit getDefaultReadLimit() {
    return settings.maxRows().map(ReadLimit::maxRows).orElseGet(ReadLimit::allAvailable);
  }

  /** The query finishes the range that it was in, and reads one more up to the present. */
  @Override
  public void prepareForTriggerAvailableNow() {
    rangesLeft = 1;
  }

  @Override
  public Offset latestOffset() {
    throw new UnsupportedOperationException("Spark tells a stream with limits where it is");
  }

  @Override
  public Offset latestOffset(Offset start, ReadLimit limit) {
    Optional<Progress> reached = ChangeOffset.progress(start);
    int parts = limit instanceof ReadMaxRows ? tasks.shards() : Integer.MAX_VALUE;
    return reached
        .filter(progress -> !progress.isAtEnd())
        .or(() -> nextRange(reached, limit))
        .<Offset>map(progress -> ChangeOffset.of(progress.after(parts)))
        .orElse(start);
  }

  private Optional<Progress> nextRange(Optional<Progress> reached, ReadLimit limit) {
    if (rangesLeft == 0) {
      return Optional.empty();
    }
    String name = reached.map(Progress::follower).orElseGet(() -> UUID.randomUUID().toString());
    Optional<Step> step =
        reached.isPresent() ? follower(name).next(reached.get().to()) : first(follower(name));
    rangesLeft--;
    step.ifPresent(found -> refuseUnseenDeletes(found, follower(name)));
    return step.map(found -> Progress.before(name, found.range(), parts(found.counts(), limit)));
  }

  /** Only a query without a checkpoint comes here, so another start cannot stop one that runs. */
  private Optional<Step> first(ChangeFollower positions) {
    PositionOptions.in(options)
        .checkStreamStart(TableOption.STREAM_START.require(options, "all").trim());
    if (settings.start() instanceof Start.After after) {
      return positions.next(after.snapshot());
    } else if (settings.start() instanceof Start.New) {
      String now = positions.mark();
      return Optional.of(new Step(ChangeRange.between(now, now), ChangeCounts.NONE));
    }
    return Optional.of(positions.begin());
  }

  /** A part for each shard and micro-batch. Hashes fill them evenly, but not to the row. */
  private int parts(ChangeCounts counts, ReadLimit limit) {
    long rows = counts.rows(tasks.selection().types());
    long most = limit instanceof ReadMaxRows limited ? limited.maxRows() : Long.MAX_VALUE;
    long batches = rows == 0 ? 0 : (rows - 1) / most + 1;
    return tasks.shards() * (int) Math.min(batches, Integer.MAX_VALUE / tasks.shards());
  }

  private void refuseUnseenDeletes(Step step, ChangeFollower positions) {
    ChangeCounts counts = step.counts();
    if (counts.deleted() > 0
        && !tasks.selection().types().contains(ChangeType.DELETE)
        && !settings.skipsDeletes()) {
      // No offset will name its end, and each restart would leave another.
      positions.abandon(step);
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          ("%d records of collection '%s' were deleted, which a stream of its table cannot show;"
                  + " expected a stream of the table '%2$s.changes', or the option '%s' = 'skip'")
              .formatted(
                  counts.deleted(), tasks.collection().name(), TableOption.STREAM_DELETES.key()));
    }
  }

  @Override
  public InputPartition[] planInputPartitions(Offset start, Offset end) {
    Progress to = ChangeOffset.progress(end).orElseThrow();
    int first = ChangeOffset.progress(start).map(from -> firstPart(from, to)).orElse(0);
    return tasks.of(to.range(), first, to.done(), to.parts());
  }

  /** Offsets that are further apart, as asynchronous tracking leaves them, would lose changes. */
  private static int firstPart(Progress start, Progress end) {
    if (start.range().equals(end.range())) {
      return start.done();
    } else if (start.isAtEnd() && start.to().equals(end.from())) {
      return 0;
    }
    throw new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        "a micro-batch from "
            + start
            + " to "
            + end
            + "; expected a checkpoint that has the offsets of every micro-batch");
  }

  @Override
  public PartitionReaderFactory createReaderFactory() {
    return tasks.readers();
  }

  @Override
  public void commit(Offset end) {
    ChangeOffset.progress(end)
        .ifPresent(progress -> follower(progress.follower()).release(progress.oldestNeeded()));
  }

  /** The position stays, for the next run of the query. */
  @Override
  public void stop() {}

  private ChangeFollower follower(String name) {
    if (follower == null) {
      follower = tasks.collection().open().changes().follower(name, settings.keepFor());
    }
    return follower;
  }

  /** How the progress of a query names its source. */
  @Override
  public String toString() {
    return "changes of " + tasks.collection();
  }
}
