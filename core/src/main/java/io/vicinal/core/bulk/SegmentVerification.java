package io.vicinal.core.bulk;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IndexType;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.index.IndexFault;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.key.KeyShards;
import io.vicinal.core.key.ShardKeys;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.rows.SegmentSchema;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.segment.SegmentDescriptor;
import io.vicinal.core.segment.SegmentFiles;
import io.vicinal.core.segment.StoredIndex;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.compare.VectorEqualsVisitor;
import org.apache.arrow.vector.validate.ValidateUtil;
import org.apache.arrow.vector.validate.ValidateVectorBufferVisitor;
import org.roaringbitmap.RoaringBitmap;

/**
 * Checks a segment from outside before it is logged. Checksums say nothing about who computed them:
 * so its records are checked as those of a write are, and its indexes against them. That covers
 * checksums, columns, each id's shard, keys, graphs, postings and a sample of the quantized
 * vectors.
 */
final class SegmentVerification {
  private static final int CODED_SAMPLE = 100;
  private static final int MOST_BATCHES = 1024;
  private static final long MOST_EXPANDED_BYTES = 256L << 20;

  private SegmentVerification() {}

  /** Reads all of a segment. */
  static SegmentUpload.Verified verify(
      StorageDirectory home,
      long id,
      FileChecksum descriptor,
      CollectionSpec spec,
      int firstShards,
      BufferAllocator allocator) {
    SegmentFiles files = SegmentFiles.open(home, id, descriptor, SchemaHistory.of(spec.schema()));
    // A replica of an earlier release would stop at it, and its added files are not verified here.
    require(
        files.descriptor().layout().isEmpty(),
        SegmentDescriptor.FILE
            + " has version 2, which only a node writes; expected a segment from SegmentBuilder");
    // Only a field that asks for one proves that every replica can read it.
    for (VectorField field : files.fieldsOnDisk()) {
      require(
          field.index() == IndexType.IVF,
          "'%s' has an inverted file; expected a graph, since the field's index is not ivf"
              .formatted(field.name()));
    }
    for (String file : files.directory().list()) {
      require(
          file.equals(SegmentDescriptor.FILE) || files.names().contains(file),
          "'" + file + "' is none of its files; expected " + files.names());
    }
    // The rows first: indexes are read on the understanding that these are sound.
    SegmentRecords records =
        records(files, new CollectionSpec(spec.name(), spec.schema(), firstShards), allocator);
    int shard = records.shard();
    // Uploads are verified side by side, before anybody asks whether the heap has room for them.
    SealedSegment segment = SealedSegment.openMapped(files, descriptor, allocator);
    try {
      requireIndexes(files, segment.rows());
      return new SegmentUpload.Verified(
          firstShards == spec.shards()
              ? Map.of(shard, RoaringBitmap.bitmapOfRange(0, segment.rows().count()))
              : rowsByShard(segment.rows(), spec),
          segment.demand(segment.rows().count()).heap(),
          files.directory(),
          spec.schema().hasMutablePartitionKey() ? List.copyOf(records.ids()) : List.of());
    } finally {
      segment.release();
    }
  }

  private static Map<Integer, RoaringBitmap> rowsByShard(Rows rows, CollectionSpec spec) {
    Map<Integer, RoaringBitmap> shards = new TreeMap<>();
    int next = 0;
    for (RowGroup rowGroup : rows.rowGroups()) {
      try (RowGroup open = rowGroup.open()) {
        // A partial copy has only what is asked for by its name.
        open.columns().getFieldVectors().forEach(column -> open.column(column.getName()));
        IntToLongFunction keys = ShardKeys.of(spec.schema()).in(open.columns());
        for (int row = 0; row < open.rowCount(); row++) {
          int shard = KeyShards.of(keys.applyAsLong(row), spec.shards());
          shards.computeIfAbsent(shard, each -> new RoaringBitmap()).add(next++);
        }
      }
    }
    return shards;
  }

  private static SegmentRecords records(
      SegmentFiles files, CollectionSpec spec, BufferAllocator allocator) {
    files.verify(SegmentFiles.ROWS);
    requireColumns(files, spec.schema());
    SegmentRecords records = new SegmentRecords(spec);
    Rows rows = files.rows(allocator);
    try {
      for (RowGroup rowGroup : rows.rowGroups()) {
        try (RowGroup open = rowGroup.open()) {
          admit(open, spec, records, allocator);
        }
      }
      return records;
    } catch (ValidateUtil.ValidateException e) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, SegmentFiles.ROWS + ": " + e.getMessage(), e);
    } finally {
      rows.release();
    }
  }

  /** Reads only the footer of the rows. */
  static void requireColumns(SegmentFiles files, CollectionSchema schema) {
    files.requireBoundedRows(MOST_BATCHES);
    Optional<VectorField> unrounded = SegmentSchema.unrounded(files.directory(), schema);
    if (unrounded.isPresent()) {
      throw Invalid.argument(
          ("'%s' has float32 vectors, and the field's precision is float16; build the segment"
                  + " for this collection with release 0.3 or later, or have Spark send rows with"
                  + " write-mode 'direct'")
              .formatted(unrounded.get().name()));
    }
    // A replica of an earlier release would stop at the entry that brings it.
    require(
        !SegmentSchema.lacksColumns(files.directory(), schema),
        SegmentFiles.ROWS + " lacks columns; expected all of " + schema.fieldNames());
  }

  private static void admit(
      RowGroup rowGroup, CollectionSpec spec, SegmentRecords records, BufferAllocator allocator) {
    require(rowGroup.rowCount() > 0, "a batch of " + SegmentFiles.ROWS + " has no rows");
    requireExpandable(rowGroup, spec.schema());
    // A partial copy has only what is asked for by its name.
    rowGroup.columns().getFieldVectors().forEach(column -> rowGroup.column(column.getName()));
    requireSoundBuffers(rowGroup);
    require(
        SegmentSchema.sequenceNumbers(rowGroup.columns()).getNullCount() == 0,
        "a row has no " + SegmentSchema.SEQUENCE);
    try (VectorSchemaRoot batch =
        WriteBatches.of(spec.schema()).conform(rowGroup.columns().removeVector(0), allocator)) {
      requireUnconverted(rowGroup, batch, spec.schema());
      CheckedBatch checked = CheckedBatch.of(batch, spec.schema());
      records.admit(checked, checked.all());
    }
  }

  /** What is checked must be what is stored. A column that was moved, not copied, is empty now. */
  private static void requireUnconverted(
      RowGroup rowGroup, VectorSchemaRoot batch, CollectionSchema schema) {
    for (Attribute attribute : schema.attributes()) {
      FieldVector stored = rowGroup.column(attribute.name());
      require(
          stored.getValueCount() == 0
              || VectorEqualsVisitor.vectorEquals(
                  stored, batch.getVector(attribute.name()), (left, right) -> true),
          "column '%s' of %s is not as a node stores it; expected UUIDs in lower case"
              .formatted(attribute.name(), SegmentFiles.ROWS));
    }
  }

  /** Mapping the file has compared the types; Arrow's own check of them refuses every map. */
  private static void requireSoundBuffers(RowGroup rowGroup) {
    for (FieldVector column : rowGroup.columns().getFieldVectors()) {
      require(
          column.getValueCount() == rowGroup.rowCount(),
          "column '%s' of %s has %s values; expected %s"
              .formatted(
                  column.getName(),
                  SegmentFiles.ROWS,
                  column.getValueCount(),
                  rowGroup.rowCount()));
      column.accept(new ValidateVectorBufferVisitor(), null);
    }
  }

  /** A null vector takes no room in the file, and that of a vector in a batch that is read. */
  private static void requireExpandable(RowGroup rowGroup, CollectionSchema schema) {
    long rowBytes =
        schema.vectorFields().stream()
            .filter(VectorField::nullable)
            .mapToLong(field -> (long) field.dimension() * Float.BYTES)
            .sum();
    long mostRows = MOST_EXPANDED_BYTES / Math.max(1, rowBytes);
    require(
        rowGroup.rowCount() <= mostRows,
        "a batch of %s has %s rows; expected at most %s"
            .formatted(SegmentFiles.ROWS, rowGroup.rowCount(), mostRows));
  }

  private static void requireIndexes(SegmentFiles files, Rows rows) {
    // Opening the segment has compared this with the file of keys.
    int keys = files.descriptor().keys();
    require(keys == rows.count(), keys + " keys for " + rows.count() + " rows");
    for (StoredIndex<?, ?> index : files.indexes(rows)) {
      List<IndexFault> faults = index.verify(row -> true, CODED_SAMPLE);
      if (!faults.isEmpty()) {
        throw Invalid.argument(faults.get(0).file() + ": " + faults.get(0).description());
      }
    }
  }

  static void require(boolean legal, String fault) {
    if (!legal) {
      throw Invalid.argument(fault);
    }
  }
}
