package io.vicinal.flink.source;

import io.vicinal.api.ChangeSelection;
import io.vicinal.api.ChangeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.ReadLevel;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.RecordId;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.AfterFailure;
import io.vicinal.arrow.ChangeColumns;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.client.BatchStream;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.ScanEndpoint;
import io.vicinal.protocol.DoGetRequest;
import io.vicinal.protocol.FlightScanRequest;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.records.ResponseColumns;
import io.vicinal.protocol.search.ReadOptionsJson;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the rows of a split that are not emitted yet, batch by batch. For the {@link NodeThread}.
 *
 * <p>A batch is asked for only when the one before is emitted. So a stream that breaks is read anew
 * just as one of a restored split is: from its start, without the ids that the split has.
 */
final class SplitFetch implements AutoCloseable {
  private final SourceOptions options;
  private final VicinalSplit split;
  private @Nullable Attempt attempt;

  /**
   * All that a range says of one id; no checkpoint comes between the two images of an update.
   *
   * @param before the image before an update; null of others
   */
  record Change(ChangeType type, @Nullable VectorRecord before, VectorRecord record) {}

  SplitFetch(SourceOptions options, VicinalSplit split) {
    this.options = options;
    this.split = split;
  }

  VicinalSplit split() {
    return split;
  }

  /** The name under which a scan finds the split's records. */
  String address(String collection) {
    return AttachedVersion.isIn(options, split)
        ? collection
        : new SnapshotAddress(collection, split.range().to()).toString();
  }

  /**
   * Some changes; none after the last, when the stream is closed.
   *
   * @param schema in which the reader expects them
   */
  List<Change> next(RemoteCollection collection, CollectionSchema schema) {
    try {
      boolean resumes = attempt == null && split.emitted().size() > 0;
      if (attempt == null) {
        RecordBatches layout = RecordBatches.of(schema, options.projection());
        attempt = new Attempt(layout, collection.openScan(endpoint(collection)));
        requireColumns(layout, attempt.batches);
      }
      if (resumes && AttachedVersion.isIn(options, split)) {
        // The stream has sent its columns, so the node has chosen its version.
        AttachedVersion.requireSame(options, split, collection);
      }
      List<Change> changes = attempt.next();
      if (changes.isEmpty()) {
        close();
      }
      return changes;
    } catch (VicinalException e) {
      // The first error decides whether the split is tried again.
      AfterFailure.attempt(e, this::close);
      throw e.code() == ErrorCode.UNKNOWN_SNAPSHOT ? Positions.gone(options.target(), e) : e;
    }
  }

  private void requireColumns(RecordBatches layout, BatchStream batches) {
    try {
      ResponseColumns.require(layout.schema(), batches.schema());
    } catch (VicinalException e) {
      throw new VicinalException(
          e.code(),
          "Cannot go on reading %s. Start the job again with its current columns. %s"
              .formatted(options.target(), e.getMessage()),
          e);
    }
  }

  private ScanEndpoint endpoint(RemoteCollection collection) {
    if (options.reading() instanceof Reading.Scan scan) {
      String name = address(collection.name());
      // No collection was created with 0 shards, so the ticket has their number, for after a split.
      FlightScanRequest shard =
          FlightScanRequest.of(name, scan.request().returning(options.projection()))
              .ofShard(name, split.part(), split.parts(), 0);
      if (AttachedVersion.isIn(options, split)) {
        shard = shard.reading(ReadOptionsJson.of(ReadOptions.of(ReadLevel.LINEARIZABLE)));
      }
      return new ScanEndpoint(options.target().uri(), Json.writeString(DoGetRequest.of(shard)));
    }
    ChangeSelection part =
        ChangeSelection.ALL.returning(options.projection()).inPart(split.part(), split.parts());
    return collection.changes().endpoint(split.range(), part);
  }

  @Override
  public void close() {
    Attempt ended = attempt;
    attempt = null;
    if (ended != null) {
      ended.batches.close();
    }
  }

  /** One stream of the split's rows. */
  private final class Attempt {
    private final BatchStream batches;
    private final RecordBatches layout;
    private final Predicate<RecordId> isEmitted = split.emitted().membership();
    private final int emitted = split.emitted().size();
    private int skipped;
    private @Nullable VectorRecord before;

    Attempt(RecordBatches layout, BatchStream batches) {
      this.batches = batches;
      this.layout = layout;
    }

    List<Change> next() {
      List<Change> changes = new ArrayList<>();
      while (changes.isEmpty() && batches.loadNext()) {
        for (int row = 0; row < batches.root().getRowCount(); row++) {
          read(batches.root(), row, changes);
        }
      }
      if (changes.isEmpty()) {
        checkSkipped();
      }
      return changes;
    }

    private void read(VectorSchemaRoot batch, int row, List<Change> changes) {
      ChangeType type = options.isChangelog() ? ChangeColumns.type(batch, row) : ChangeType.INSERT;
      if (emitted > 0 && isEmitted.test(layout.readId(batch, row))) {
        skipped += type == ChangeType.UPDATE_PREIMAGE ? 0 : 1;
      } else if (type == ChangeType.UPDATE_PREIMAGE) {
        before = layout.read(batch, row);
      } else {
        changes.add(new Change(type, before, layout.read(batch, row)));
        before = null;
      }
    }

    /** Also tells of two strings with one fingerprint, the second of which would be lost. */
    private void checkSkipped() {
      boolean limited = options.reading() instanceof Reading.Scan scan && scan.limit() != null;
      if (skipped != emitted && !limited) {
        throw new VicinalException(
            ErrorCode.INVALID_CONFIGURATION,
            ("%s, %s: %d of its rows count as emitted before it was opened again; expected %d. Was"
                    + " the filter changed, or the snapshot replaced? Start the job without state")
                .formatted(options.target(), split, skipped, emitted));
      }
    }
  }
}
