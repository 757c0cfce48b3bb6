package io.vicinal.api.internal.scan;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.ReadLevel;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.RecordPatch;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.size.HeapSize;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A delete or patch by filter: one linearizable scan, whose records are written in batches.
 *
 * @param collection that is scanned
 * @param filter which records change
 * @param writer applies a batch
 */
public record FilteredWrite(
    VectorCollection collection, Filter filter, Function<List<Mutation>, WriteResult> writer) {
  private static final int MOST_BATCH_ROWS = 8192;
  private static final long MOST_BATCH_BYTES = 4 << 20;

  /** About what a column takes of a row in which it is null. */
  private static final long NULL_BYTES = 16;

  /** See {@link VectorCollection#deleteWhere}. */
  public WriteResult delete() {
    return run(Mutation.Delete::new, Projection.ID_ONLY, 0);
  }

  /** See {@link VectorCollection#patchWhere}. */
  public WriteResult patch(RecordPatch patch) {
    CollectionSchema schema = collection.schema();
    patch.check(schema);
    // A row has room for all vectors, whether it changes them or not.
    long bytes =
        Float.BYTES * schema.vectorFields().stream().mapToLong(VectorField::dimension).sum()
            + HeapSize.ofValue(patch.attributes())
            + HeapSize.ofValue(patch.sparseVectors());
    // A patch becomes a whole record when it is applied, so what varies in size is read too.
    String[] varying =
        Stream.<TableColumn>concat(schema.attributes().stream(), schema.sparseFields().stream())
            .map(TableColumn::name)
            .toArray(String[]::new);
    return run(patch::forRecord, Projection.of(varying), bytes);
  }

  /** A change counts for its batch with some fields of its record, and so many bytes more. */
  private WriteResult run(Function<RecordId, Mutation> change, Projection weighed, long bytes) {
    long rowBytes = bytes + NULL_BYTES * collection.schema().fieldNames().size();
    // Whoever may not write is refused before the scan, even if nothing matches.
    WriteResult total = writer.apply(List.of());
    ScanRequest scan = ScanRequest.ALL.where(filter).returning(weighed);
    try (RecordCursor matches =
            collection.reading(ReadOptions.of(ReadLevel.LINEARIZABLE)).scan(scan);
        RequestMeter batch = RequestMeter.current().part()) {
      while (matches.hasNext()) {
        batch.requireWanted();
        WriteResult written = batch.call(() -> writer.apply(take(matches, rowBytes, change)));
        total =
            new WriteResult(
                written.sequenceNumber(),
                total.upserted() + written.upserted(),
                total.deleted() + written.deleted());
        batch.clear();
      }
      return total;
    } catch (VicinalException e) {
      long changed = total.upserted() + total.deleted();
      throw changed == 0
          ? e
          : new VicinalException(
              ErrorCode.UNKNOWN_OUTCOME,
              "a write by filter stopped after %d records; send it again for the rest: %s"
                  .formatted(changed, e.getMessage()),
              e);
    }
  }

  private static List<Mutation> take(
      RecordCursor matches, long rowBytes, Function<RecordId, Mutation> change) {
    List<Mutation> batch = new ArrayList<>();
    long room = Math.min(MOST_BATCH_BYTES, RequestMeter.current().batchBytes());
    while (batch.size() < MOST_BATCH_ROWS && room >= 0 && matches.hasNext()) {
      VectorRecord match = matches.next();
      room -= rowBytes + HeapSize.of(match);
      batch.add(change.apply(match.id()));
    }
    return batch;
  }
}
