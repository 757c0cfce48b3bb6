package io.vicinal.tools.verify;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Projection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.document.TokenCounter;
import io.vicinal.api.internal.size.WireSize;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.arrow.digest.HashedBatch;
import io.vicinal.client.MutationSize;
import io.vicinal.client.verify.ComparedColumns;
import io.vicinal.client.verify.DocumentSplit;
import io.vicinal.tools.load.FileRecords;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * Reads and hashes the rows of several paths as one table.
 *
 * @param schema that the records must fit
 * @param ofRows the same, unless the rows are documents
 * @param recordsOfRow the chunks of a document, or else the row itself
 */
public record FileSource(
    List<FileRecords> files,
    ComparedColumns columns,
    CollectionSchema schema,
    CollectionSchema ofRows,
    Function<VectorRecord, List<VectorRecord>> recordsOfRow) {
  private static final int BATCH_ROWS = 1024;
  private static final long BATCH_BYTES = 4L << 20;

  /**
   * The source of a collection.
   *
   * @param embedded text columns by vector field, beside those that the collection declares
   * @param counters by vector field, for files of documents
   * @throws VicinalException if the paths do not have the same columns, lack the key, or number
   *     their rows separately
   */
  public static FileSource of(
      List<FileRecords> files,
      CollectionSchema collection,
      Map<String, String> embedded,
      Function<String, TokenCounter> counters) {
    List<Path> numbered =
        files.stream().filter(FileRecords::hasRowNumbersAsIds).map(FileRecords::path).toList();
    if (numbered.size() > 1) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          ("Cannot verify: the ids of %s and %s would both start at 0; pass the one directory"
                  + " that holds all .npy files")
              .formatted(numbered.get(0), numbered.get(1)));
    }
    FileRecords first = files.get(0);
    for (FileRecords other : files) {
      if (!other.columns().equals(first.columns())) {
        throw new VicinalException(
            ErrorCode.INVALID_ARGUMENT,
            "Cannot verify: %s has the columns %s, and %s has %s; expected the same in every path"
                .formatted(first.path(), first.columns(), other.path(), other.columns()));
      }
    }
    List<String> added = DocumentSplit.addedColumns(collection, first.columns());
    Set<String> given = new HashSet<>(first.columns());
    given.addAll(added);
    ComparedColumns columns = ComparedColumns.of(collection, given, embedded);
    CollectionSchema schema = columns.sourceSchema(collection);
    if (added.isEmpty()) {
      return new FileSource(files, columns, schema, schema, List::of);
    }
    Chunking chunking = Chunking.in(collection).orElseThrow();
    DocumentSplit split = new DocumentSplit(collection, counters.apply(chunking.vector()));
    return new FileSource(
        files,
        columns,
        schema,
        columns.sourceSchema(chunking.documents(collection)),
        split::chunks);
  }

  /** Reads all rows in hashed batches, and returns the struct fields that any path lacks. */
  List<String> read(BufferAllocator allocator, BiConsumer<HashedBatch, List<VectorRecord>> each) {
    Batches batches = new Batches(allocator, each);
    List<String> lacking = new ArrayList<>();
    files.forEach(file ->
        lacking.addAll(file.read(ofRows, row -> recordsOfRow.apply(row).forEach(batches::add))));
    batches.flush();
    return lacking;
  }

  private final class Batches {
    private final BufferAllocator allocator;
    private final BiConsumer<HashedBatch, List<VectorRecord>> each;
    private final RecordBatches layout = RecordBatches.of(schema, Projection.ALL);
    private final long vectorBytes = MutationSize.ofVectors(schema);
    private final List<VectorRecord> records = new ArrayList<>();
    private long bytes;

    Batches(BufferAllocator allocator, BiConsumer<HashedBatch, List<VectorRecord>> each) {
      this.allocator = allocator;
      this.each = each;
    }

    void add(VectorRecord record) {
      records.add(record);
      bytes += vectorBytes + WireSize.VALUES.ofFields(record);
      if (records.size() == BATCH_ROWS || bytes >= BATCH_BYTES) {
        flush();
      }
    }

    void flush() {
      try (VectorSchemaRoot batch = VectorSchemaRoot.create(layout.schema(), allocator)) {
        layout.fill(batch, records);
        each.accept(
            new HashedBatch(schema, columns.fields(), Collections.emptySortedMap(), batch),
            records);
      }
      records.clear();
      bytes = 0;
    }
  }
}
