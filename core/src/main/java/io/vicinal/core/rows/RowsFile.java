package io.vicinal.core.rows;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.BlockFile;
import io.vicinal.core.io.ChecksummedOutput;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.MappedRegion;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.memory.DecryptedRows;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.arrow.flatbuf.Footer;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.ArrowFileWriter;
import org.apache.arrow.vector.ipc.message.ArrowBlock;
import org.apache.arrow.vector.ipc.message.ArrowFooter;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * The rows of a sealed segment: an Arrow IPC file that pyarrow, DuckDB and Polars open, each record
 * batch a row group. It has no frame of ours; length and checksum are in the segment's descriptor.
 *
 * <p>Each batch is mapped by itself, so that a file may be larger than a mapping ({@link
 * StoredBatch}).
 */
public final class RowsFile {
  public static final String FILE = "rows.arrow";

  private static final byte[] MAGIC = "ARROW1".getBytes(StandardCharsets.US_ASCII);
  private static final int TAIL = Integer.BYTES + MAGIC.length;

  /** Enough for more batches than 2³¹ rows make. */
  private static final int MOST_FOOTER_BYTES = 16 << 20;

  private RowsFile() {}

  /** Writes and syncs the file; its name is the caller's to sync. */
  public static FileChecksum write(
      StorageDirectory directory,
      Schema schema,
      Iterable<RowGroup> rowGroups,
      BufferAllocator allocator) {
    try (ChecksummedOutput output = ChecksummedOutput.create(directory, FILE);
        VectorSchemaRoot root = VectorSchemaRoot.create(schema, allocator);
        ArrowFileWriter writer = new ArrowFileWriter(root, null, output)) {
      writer.start();
      for (RowGroup rowGroup : rowGroups) {
        share(rowGroup, root);
        writer.writeBatch();
        root.clear();
      }
      writer.end();
      output.sync();
      return output.fileChecksum();
    } catch (IOException e) {
      throw new VicinalException(
          ErrorCode.STORAGE_FAILURE, "writing " + FILE + " in " + directory.location(), e);
    }
  }

  private static void share(RowGroup rowGroup, VectorSchemaRoot root) {
    for (FieldVector target : root.getFieldVectors()) {
      rowGroup
          .column(target.getName())
          .makeTransferPair(target)
          .splitAndTransfer(0, rowGroup.rowCount());
    }
    root.setRowCount(rowGroup.rowCount());
  }

  /**
   * Opens the batches of the file; the caller is the first user of each row group. Columns that the
   * collection has got since the file was written are null.
   *
   * @param file that of the directory; it stays open for as long as the row groups are used
   * @param batchRows the rows of each batch, for a file that was not read whole. A batch is then
   *     loaded at its first use
   * @throws DamagedFileException when it is not an Arrow file with these columns
   */
  public static List<RowGroup> open(
      StorageDirectory directory,
      BlockFile file,
      List<Integer> batchRows,
      CollectionSchema collection,
      BufferAllocator allocator,
      DecryptedRows room) {
    ArrowFooter footer = footer(file);
    StoredBatch.Source source =
        new StoredBatch.Source(
            file, stored(file, footer, collection), SegmentSchema.of(collection), allocator, room);
    List<ArrowBlock> blocks = footer.getRecordBatches();
    require(
        file,
        file.wasReadWhole() || batchRows.size() == blocks.size(),
        0,
        batchRows.size() + " batches",
        "" + blocks.size());
    blocks.forEach(
        block -> file.prefetch(block.getOffset(), block.getOffset() + block.getMetadataLength()));
    List<RowGroup> rowGroups = new ArrayList<>();
    try (ReadableFile mappable = file.isMapped() ? directory.open(FILE) : null) {
      for (ArrowBlock block : blocks) {
        MappedRegion mapping =
            mappable == null ? null : mappable.map(block.getOffset(), StoredBatch.length(block));
        StoredBatch batch = new StoredBatch(source, block, mapping);
        if (file.isRemote()) {
          // Now, or every search would wait for headers before it can ask for anything else.
          batch.layout();
        }
        if (!file.wasReadWhole()) {
          rowGroups.add(RowGroup.unloaded(batch, batchRows.get(rowGroups.size())));
        } else {
          rowGroups.add(
              batch.isInMemory()
                  ? RowGroup.loaded(batch)
                  : RowGroup.unloaded(batch, batch.readRowCount()));
        }
      }
      return rowGroups;
    } catch (RuntimeException | Error e) {
      rowGroups.forEach(RowGroup::release);
      throw e;
    }
  }

  private static Schema stored(BlockFile file, ArrowFooter footer, CollectionSchema collection) {
    List<Field> found = footer.getSchema().getFields();
    Schema stored =
        SegmentSchema.earlier(
            collection, found.stream().map(Field::getName).collect(Collectors.toSet()));
    if (!found.equals(stored.getFields())) {
      throw new DamagedFileException(
          file.location(),
          0,
          "the columns " + describe(SegmentSchema.of(collection)),
          describe(footer.getSchema()));
    }
    return stored;
  }

  /** The names of the columns in the file. */
  public static List<String> columns(StorageDirectory directory) {
    return fields(directory).stream().map(Field::getName).toList();
  }

  /** The columns in the file. */
  static List<Field> fields(StorageDirectory directory) {
    try (ReadableFile file = directory.open(FILE)) {
      return footer(file).getSchema().getFields();
    }
  }

  /** With what Arrow leaves out, such as the metric of a vector field. */
  private static String describe(Schema schema) {
    return schema.getFields().stream()
        .map(field -> field + (field.getMetadata().isEmpty() ? "" : " " + field.getMetadata()))
        .toList()
        .toString();
  }

  /**
   * Refuses, before anything is mapped, more batches than that, or more bytes in them than the file
   * has.
   */
  public static void requireBounded(StorageDirectory directory, int mostBatches) {
    try (ReadableFile file = directory.open(FILE)) {
      List<ArrowBlock> blocks = footer(file).getRecordBatches();
      require(
          file,
          blocks.size() <= mostBatches,
          0,
          "at most " + mostBatches + " batches",
          "" + blocks.size());
      long end = 0;
      for (ArrowBlock block : blocks) {
        require(
            file,
            block.getOffset() >= end && block.getMetadataLength() > 0 && block.getBodyLength() >= 0,
            end,
            "batches one after the other",
            "one at " + block.getOffset());
        end = block.getOffset() + block.getMetadataLength() + block.getBodyLength();
      }
    }
  }

  private static ArrowFooter footer(ReadableFile file) {
    long length = file.length();
    require(file, length >= MAGIC.length + TAIL, 0, "an Arrow file", length + " bytes");
    ByteBuffer tail = ByteBuffer.allocate(TAIL).order(ByteOrder.LITTLE_ENDIAN);
    file.read(length - TAIL, tail);
    int footerLength = tail.getInt(0);
    byte[] magic = Arrays.copyOfRange(tail.array(), Integer.BYTES, TAIL);
    require(
        file,
        Arrays.equals(magic, MAGIC)
            && footerLength > 0
            && footerLength <= Math.min(MOST_FOOTER_BYTES, length - TAIL),
        length - TAIL,
        "the end of an Arrow file",
        "a footer of " + footerLength + " bytes and " + Arrays.toString(magic));
    ByteBuffer bytes = ByteBuffer.allocate(footerLength).order(ByteOrder.LITTLE_ENDIAN);
    file.read(length - TAIL - footerLength, bytes);
    return new ArrowFooter(Footer.getRootAsFooter(bytes.rewind()));
  }

  private static void require(
      ReadableFile file, boolean legal, long offset, String expected, String found) {
    if (!legal) {
      throw new DamagedFileException(file.location(), offset, expected, found);
    }
  }
}
