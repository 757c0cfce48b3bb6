package io.vicinal.spark.write;

import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.FieldSuccession;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.arrow.ColumnValues;
import io.vicinal.arrow.SourceColumns;
import io.vicinal.arrow.WriteBatches;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * Finds the stale vectors in the rows of an UPDATE or a MERGE. Spark writes whole rows, so a row
 * with a new text still has its former vector, which a lenient source would store.
 */
final class UpdatedRows {
  private static final int ROWS_PER_LOOKUP = 512;

  private final Consumer<SourceColumns> filler;
  private final VectorCollection collection;
  private final List<EmbeddingSource> sources;
  private final Map<RecordId, RecordId> formerIds = new HashMap<>();

  /** The filler embeds the texts that lack a vector. */
  UpdatedRows(VectorCollection collection, Consumer<SourceColumns> filler) {
    this.filler = filler;
    this.collection = collection;
    this.sources = SourceProperties.lenient(collection.schema());
  }

  /** Notes that the row with the id {@code after} was read from the record {@code before}. */
  void add(RecordId before, RecordId after) {
    if (!sources.isEmpty()) {
      formerIds.put(after, before);
    }
  }

  /**
   * Replaces each vector that equals the stored vector although its text has changed. If the new
   * text gets no vector, only a field that is not nullable keeps the former vector.
   */
  void replaceStale(VectorSchemaRoot batch) {
    Map<Integer, VectorRecord> stored = takeStored(batch);
    for (EmbeddingSource source : sources) {
      SourceColumns columns = new SourceColumns(batch, source);
      if (columns.clearStale(stored)) {
        filler.accept(columns);
        if (!collection.schema().vectorField(source.field()).nullable()
            && columns.vectorCount() < batch.getRowCount()) {
          requireNoStandby(source);
          columns.restore(stored);
        }
      }
    }
  }

  /** The undo of a change of model can find a missing vector, but not a stale one. */
  private void requireNoStandby(EmbeddingSource source) {
    if (FieldSuccession.isStandby(collection.schema(), source.field())) {
      throw new VicinalException(
          ErrorCode.INVALID_RECORD,
          ("Cannot update '%s' in '%s': the old model gave no vector for '%s', which is not"
                  + " nullable. Set that vector too, or drop the field to end the change of model")
              .formatted(source.column(), collection.name(), source.field()));
    }
  }

  /** Returns the stored record of each updated row by the row's position, and forgets the rows. */
  private Map<Integer, VectorRecord> takeStored(VectorSchemaRoot batch) {
    Map<RecordId, Integer> rows = new HashMap<>();
    for (int row = 0; row < batch.getRowCount() && !formerIds.isEmpty(); row++) {
      RecordId id = ColumnValues.readId(collection.schema().idType(), WriteBatches.ids(batch), row);
      RecordId former = formerIds.remove(id);
      if (former != null) {
        rows.put(former, row);
      }
    }
    List<RecordId> ids = List.copyOf(rows.keySet());
    Map<Integer, VectorRecord> stored = new HashMap<>();
    for (int from = 0; from < ids.size(); from += ROWS_PER_LOOKUP) {
      collection
          .get(ids.subList(from, Math.min(ids.size(), from + ROWS_PER_LOOKUP)), textsAndVectors())
          .forEach(record -> stored.put(rows.get(record.id()), record));
    }
    return stored;
  }

  private Projection textsAndVectors() {
    return Projection.of(
        sources.stream()
            .flatMap(source -> Stream.of(source.column(), source.field()))
            .distinct()
            .toArray(String[]::new));
  }
}
