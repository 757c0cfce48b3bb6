package io.vicinal.spark.sync;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.DocumentKey;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.document.DocumentBatch;
import io.vicinal.api.internal.document.DocumentBatch.StoredChunks;
import io.vicinal.api.internal.model.TextVectors;
import io.vicinal.spark.write.job.NumberedJob;
import io.vicinal.spark.write.row.RefusedRowException;
import io.vicinal.spark.write.row.RowCheck;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeArrayData;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;
import org.apache.spark.sql.catalyst.util.ArrayData;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * Turns the rows of one task into the chunks of documents, a {@link DocumentBatch} at a time.
 *
 * <p>A sync is the only writer of its target, and commits once. So it replaces a document by plain
 * upserts and by deletes of the chunks that are left over, which segments and directories take too.
 */
final class DocumentBatches implements SyncTask {
  private static final int BATCH_DOCUMENTS = 256;
  private static final long BATCH_BYTES = 16L << 20;

  private final RecordBatches.Settings settings;
  private final NumberedJob.Output output;
  private final Function<List<String>, TextVectors> model;
  private final CollectionSchema schema;
  private final Chunking chunking;
  private final DocumentKey key;
  private final RowCheck documents;
  private final StoredChunks stored;
  private final List<Pending> pending = new ArrayList<>();
  private DocumentBatch batch;
  private long rowBytes;

  private enum Change {
    /** Its commit removes all earlier chunks. */
    LOAD,
    INSERT,
    UPDATE
  }

  /** A document, which has the replacement at the same place of the batch. */
  private record Pending(RecordId id, InternalRow row, Change change) {}

  DocumentBatches(RecordBatches.Settings settings, NumberedJob.Output output) {
    this.settings = settings;
    this.output = output;
    this.model = settings.openModel();
    this.schema = output.schema();
    this.chunking = Chunking.in(schema).orElseThrow();
    this.key = DocumentKey.of(schema);
    this.documents = new RowCheck(chunking.documents(schema), settings.copied());
    this.stored = settings.openEarlier().map(StoredChunks::of).orElse(this::scanRows);
    this.batch = newBatch();
  }

  private DocumentBatch newBatch() {
    return new DocumentBatch("the target", schema, stored, settings.model().tokenCounter());
  }

  /** The chunks that {@link KeptEmbeddings} has brought with the rows of their documents. */
  private void scanRows(ScanRequest unused, Consumer<VectorRecord> each) {
    int column = settings.copied().size();
    for (Pending document : pending) {
      if (settings.hasKept(document.row())) {
        ArrayData chunks = document.row().getArray(column);
        KeptEmbeddings.chunksIn(chunks, number -> key.chunk(document.id(), number), chunking)
            .forEach(each);
      }
    }
  }

  @Override
  public Optional<RecordId> idOf(InternalRow row) {
    return documents.findId(row).filter(this::canBeNumbered);
  }

  /** An id may be too long to take the number of a chunk. */
  private boolean canBeNumbered(RecordId document) {
    try {
      key.chunk(document, Integer.MAX_VALUE);
      return true;
    } catch (VicinalException e) {
      return false;
    }
  }

  @Override
  public void accept(InternalRow row) throws IOException {
    upsert(row.copy(), Change.LOAD);
  }

  @Override
  public void insert(InternalRow row) throws IOException {
    upsert(row, Change.INSERT);
  }

  @Override
  public void update(InternalRow row) throws IOException {
    upsert(row, Change.UPDATE);
  }

  @Override
  public void delete(RecordId id, InternalRow row) throws IOException {
    batch.add(new Mutation.Delete(id));
    hold(new Pending(id, row, Change.UPDATE));
  }

  private void upsert(InternalRow row, Change change) throws IOException {
    Optional<RecordId> id = idOf(row);
    try {
      batch.add(new Mutation.Upsert(documents.record(row)));
    } catch (VicinalException e) {
      refuse(row, e);
      if (id.isEmpty()) {
        return;
      }
      // As a fresh load would, the target has nothing of a row that is left out.
      batch.add(new Mutation.Delete(id.get()));
    }
    hold(new Pending(id.orElseThrow(), row, change));
  }

  private void refuse(InternalRow row, VicinalException reason) {
    String id = documents.findId(row).map(RecordId::toString).orElse(null);
    output.refuse(
        new GenericInternalRow(copiedValues(row)),
        reason instanceof RefusedRowException refusal
            ? refusal
            : new RefusedRowException(id, chunking.text(), reason));
  }

  private void hold(Pending document) throws IOException {
    pending.add(document);
    rowBytes += document.row() instanceof UnsafeRow row ? row.getSizeInBytes() : 0;
    if (pending.size() == BATCH_DOCUMENTS || batch.bytes() + rowBytes >= BATCH_BYTES) {
      finish();
    }
  }

  @Override
  public void finish() throws IOException {
    Map<RecordId, Set<RecordId>> present = presentChunks();
    for (Pending document : pending) {
      if (document.change() == Change.INSERT && present.containsKey(document.id())) {
        throw new ReloadException(document.id());
      }
    }
    Map<Integer, VicinalException> refusals = embed();
    Iterator<Mutation.Replace> replacements = batch.replacements().iterator();
    for (int i = 0; i < pending.size(); i++) {
      Pending document = pending.get(i);
      List<VectorRecord> chunks = List.of();
      VicinalException refusal = refusals.get(i);
      if (refusal != null) {
        refuse(document.row(), refusal);
      } else {
        chunks = checkedChunks(document, replacements.next());
      }
      write(document, chunks, present.getOrDefault(document.id(), Set.of()));
    }
    pending.clear();
    rowBytes = 0;
    batch = newBatch();
  }

  /** The ids of the stored chunks that an update replaces, by their documents. */
  private Map<RecordId, Set<RecordId>> presentChunks() {
    List<RecordId> firsts =
        pending.stream()
            .filter(document -> document.change() != Change.LOAD)
            .map(document -> key.chunk(document.id(), 0))
            .toList();
    Map<RecordId, Set<RecordId>> present = new HashMap<>();
    if (!firsts.isEmpty()) {
      stored.scan(
          ScanRequest.ALL.where(key.around(firsts)).returning(Projection.ID_ONLY),
          chunk ->
              present
                  .computeIfAbsent(key.document(chunk.id()), id -> new HashSet<>())
                  .add(chunk.id()));
    }
    return present;
  }

  /** Returns the errors of the documents whose texts an endpoint refuses, which leave the batch. */
  private Map<Integer, VicinalException> embed() {
    TextVectors result = model.apply(batch.missingTexts());
    batch.supply(result);
    settings.embedded().add(result.vectors().size());
    Map<Integer, VicinalException> refusals = batch.refusals();
    if (!refusals.isEmpty()) {
      batch = batch.without(refusals::containsKey);
    }
    return refusals;
  }

  /** A document is left out whole, also if the model has given one chunk an invalid vector. */
  private List<VectorRecord> checkedChunks(Pending document, Mutation.Replace replacement) {
    try {
      replacement.check(schema);
      return replacement.chunks();
    } catch (VicinalException e) {
      refuse(document.row(), e);
      return List.of();
    }
  }

  private void write(Pending document, List<VectorRecord> chunks, Set<RecordId> present)
      throws IOException {
    Set<RecordId> leftOver = new HashSet<>(present);
    for (VectorRecord chunk : chunks) {
      output.upsert(rowOf(chunk, document.row()));
      leftOver.remove(chunk.id());
    }
    for (RecordId id : leftOver) {
      output.delete(id);
    }
    settings.grow(chunks.size() - present.size());
  }

  private InternalRow rowOf(VectorRecord chunk, InternalRow document) {
    Object[] values = copiedValues(document);
    String[] names = settings.stored().fieldNames();
    List<Object> keyValues = schema.key().values(chunk.id());
    for (int i = 0; i < names.length; i++) {
      if (names[i].equals(chunking.text())) {
        values[i] = UTF8String.fromString((String) chunk.attributes().get(names[i]));
      } else if (names[i].equals(chunking.vector())) {
        DenseVector vector = chunk.vectors().get(names[i]);
        values[i] = vector == null ? null : UnsafeArrayData.fromPrimitiveArray(vector.toArray());
      } else if (names[i].equals(key.chunkColumn().name())) {
        values[i] = keyValues.get(keyValues.size() - 1);
      } else if (i >= settings.copied().size()) {
        values[i] = chunk.attributes().get(names[i]);
      }
    }
    return new GenericInternalRow(values);
  }

  /** The values of a record, of which the columns that only a chunk has are null. */
  private Object[] copiedValues(InternalRow document) {
    StructField[] copied = settings.copied().fields();
    Object[] values = new Object[settings.stored().size()];
    for (int i = 0; i < copied.length; i++) {
      values[i] = document.get(i, copied[i].dataType());
    }
    return values;
  }
}
