package io.vicinal.spark.sync;

import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.model.EmbeddingCache;
import io.vicinal.api.internal.model.TextVectors;
import io.vicinal.client.RemoteCollection;
import io.vicinal.spark.checkpoint.SyncCheckpoint;
import io.vicinal.spark.connection.Connections;
import io.vicinal.spark.write.job.NumberedJob;
import io.vicinal.spark.write.row.RefusedRowException;
import java.io.IOException;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.JoinedRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeArrayData;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.unsafe.types.UTF8String;
import org.apache.spark.util.LongAccumulator;
import org.jspecify.annotations.Nullable;

/**
 * Turns the rows of one task into records. It looks their ids up in batches: a new key that the
 * collection has is a duplicate, and a text that has not changed keeps its vector. For a directory
 * or a replacement, {@link KeptEmbeddings} brings those vectors with the rows. In a directory, a
 * count finds duplicates.
 */
final class RecordBatches implements SyncTask {
  private static final int BATCH_ROWS = 512;

  private final Settings settings;
  private final NumberedJob.Output output;
  private final Function<List<String>, TextVectors> model;
  private final Optional<RemoteCollection> earlier;
  private final List<Pending> batch = new ArrayList<>();

  /**
   * What the tasks of a job share.
   *
   * @param earlier where stored embeddings are found
   * @param copied the first columns of each row
   * @param stored the columns of the records
   * @param embedded counts the records that get a new embedding
   * @param growth for a directory: counts inserts less deletes
   * @param checkpoint keeps new embeddings until the sync has committed
   * @param reloads whether the user has asked to embed all rows again
   */
  record Settings(
      Earlier earlier,
      StructType copied,
      StructType stored,
      ColumnMapping mapping,
      SyncModel model,
      LongAccumulator embedded,
      @Nullable LongAccumulator growth,
      SyncCheckpoint.@Nullable Tasks checkpoint,
      boolean reloads)
      implements Serializable {
    private static final long serialVersionUID = 1L;

    /** Whether a row has something in the column of {@link KeptEmbeddings}. */
    boolean hasKept(InternalRow row) {
      return earlier instanceof Earlier.InRows && !row.isNullAt(copied.size());
    }

    SyncTask open(NumberedJob.Output output) {
      return mapping.hasChunks()
          ? new DocumentBatches(this, output)
          : new RecordBatches(this, output);
    }

    /** The model for one task, behind the checkpoint. */
    Function<List<String>, TextVectors> openModel() {
      Function<List<String>, TextVectors> calls = texts -> model.embed(texts, mapping.model());
      if (checkpoint == null) {
        return calls;
      }
      EmbeddingCache cache = checkpoint.open();
      return texts -> cache.embed(scope(), texts, model.textsPerCall(), calls);
    }

    /** Keeps the vectors of a failed sync from one that is meant to correct them. */
    private String scope() {
      return String.join(
          "\n", mapping.model(), model.deployment().orElse(""), reloads ? "reload" : "");
    }

    Optional<RemoteCollection> openEarlier() {
      return earlier instanceof Earlier.InCollection found
          ? Optional.of(Connections.to(found.connection()).collection(found.collection()))
          : Optional.empty();
    }

    void grow(int records) {
      if (growth != null) {
        growth.add(records);
      }
    }
  }

  private record Pending(InternalRow row, Optional<RecordId> id, boolean isNew) {}

  RecordBatches(Settings settings, NumberedJob.Output output) {
    this.settings = settings;
    this.output = output;
    this.model = settings.openModel();
    this.earlier = settings.openEarlier();
  }

  @Override
  public Optional<RecordId> idOf(InternalRow row) {
    return output.idOf(row);
  }

  /** Takes a row of a full load. */
  @Override
  public void accept(InternalRow row) throws IOException {
    if (settings.mapping().embeds()) {
      add(row.copy(), false);
    } else {
      output.upsert(copiedColumns(row));
    }
  }

  @Override
  public void insert(InternalRow row) throws IOException {
    settings.grow(1);
    add(row, true);
  }

  @Override
  public void update(InternalRow row) throws IOException {
    add(row, false);
  }

  @Override
  public void delete(RecordId id, InternalRow row) throws IOException {
    settings.grow(-1);
    output.delete(id);
  }

  private void add(InternalRow row, boolean isNew) throws IOException {
    batch.add(new Pending(row, idOf(row), isNew));
    if (batch.size() == BATCH_ROWS) {
      finish();
    }
  }

  @Override
  public void finish() throws IOException {
    Map<RecordId, VectorRecord> stored = earlier.map(this::lookUp).orElse(Map.of());
    for (Pending pending : batch) {
      Optional<VectorRecord> record = pending.id().map(stored::get);
      if (pending.isNew() && record.isPresent()) {
        throw new ReloadException(record.get().id());
      }
    }
    if (settings.mapping().embeds()) {
      embedAndWrite(stored);
    } else {
      for (Pending pending : batch) {
        output.upsert(copiedColumns(pending.row()));
      }
    }
    batch.clear();
  }

  private Map<RecordId, VectorRecord> lookUp(RemoteCollection collection) {
    ColumnMapping mapping = settings.mapping();
    List<RecordId> ids =
        batch.stream()
            .filter(pending -> pending.isNew() || mapping.embeds())
            .flatMap(pending -> pending.id().stream())
            .toList();
    Projection fields = Projection.ID_ONLY;
    if (mapping.embeds()) {
      fields =
          isKeyedByText()
              ? Projection.of(mapping.vector())
              : Projection.of(mapping.vector(), textColumn());
    }
    Map<RecordId, VectorRecord> found = new HashMap<>();
    if (!ids.isEmpty()) {
      collection.get(ids, fields).forEach(record -> found.put(record.id(), record));
    }
    return found;
  }

  /** New texts are embedded together. A row whose text an endpoint refuses is invalid. */
  private void embedAndWrite(Map<RecordId, VectorRecord> stored) throws IOException {
    int ordinal = settings.copied().fieldIndex(textColumn());
    Map<Integer, ArrayData> kept = new HashMap<>();
    Map<Integer, String> texts = new LinkedHashMap<>();
    for (int i = 0; i < batch.size(); i++) {
      Pending pending = batch.get(i);
      if (pending.row().isNullAt(ordinal)) {
        continue;
      }
      UTF8String text = pending.row().getUTF8String(ordinal);
      Optional<ArrayData> vector =
          keptEmbedding(pending.row(), text, pending.id().map(stored::get));
      if (vector.isPresent()) {
        kept.put(i, vector.get());
      } else {
        texts.put(i, text.toString());
      }
    }
    TextVectors result = model.apply(List.copyOf(texts.values()));
    for (int i = 0; i < batch.size(); i++) {
      String text = texts.get(i);
      if (text == null) {
        output.upsert(withVector(batch.get(i), kept.get(i)));
      } else {
        writeEmbedded(batch.get(i), text, result);
      }
    }
  }

  private void writeEmbedded(Pending pending, String text, TextVectors result) throws IOException {
    String id = pending.id().map(RecordId::toString).orElse(null);
    Optional<VicinalException> refusal = result.refusal("record " + id, List.of(text));
    if (refusal.isPresent()) {
      output.leaveOut(
          withVector(pending, null), new RefusedRowException(id, textColumn(), refusal.get()));
    } else {
      float[] vector = Objects.requireNonNull(result.vectors().get(text));
      output.upsert(withVector(pending, UnsafeArrayData.fromPrimitiveArray(vector)));
      settings.embedded().add(1);
    }
  }

  private InternalRow withVector(Pending pending, @Nullable ArrayData vector) {
    return new JoinedRow(
        copiedColumns(pending.row()), new GenericInternalRow(new Object[] {vector}));
  }

  private Optional<ArrayData> keptEmbedding(
      InternalRow row, UTF8String text, Optional<VectorRecord> stored) {
    if (settings.hasKept(row)) {
      return Optional.of(row.getArray(settings.copied().size()));
    }
    return stored
        .filter(record ->
            isKeyedByText() || text.toString().equals(record.attributes().get(textColumn())))
        .map(record -> record.vectors().get(settings.mapping().vector()))
        .map(vector -> UnsafeArrayData.fromPrimitiveArray(vector.toArray()));
  }

  private String textColumn() {
    return settings.mapping().textColumn(settings.copied()).name();
  }

  private boolean isKeyedByText() {
    return earlier.orElseThrow().schema().key().names().contains(textColumn());
  }

  private InternalRow copiedColumns(InternalRow row) {
    StructField[] columns = settings.copied().fields();
    if (row.numFields() == columns.length) {
      return row;
    }
    Object[] values = new Object[columns.length];
    Arrays.setAll(values, i -> row.get(i, columns[i].dataType()));
    return new GenericInternalRow(values);
  }
}
