package io.vicinal.core.rows;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.NullColumns;
import io.vicinal.core.io.BlockFile;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.MappedRegion;
import io.vicinal.core.memory.DecryptedRows;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.apache.arrow.flatbuf.Message;
import org.apache.arrow.flatbuf.MessageHeader;
import org.apache.arrow.flatbuf.RecordBatch;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.ForeignAllocation;
import org.apache.arrow.memory.util.MemoryUtil;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorLoader;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.message.ArrowBlock;
import org.apache.arrow.vector.ipc.message.ArrowFieldNode;
import org.apache.arrow.vector.ipc.message.ArrowRecordBatch;
import org.apache.arrow.vector.ipc.message.MessageSerializer;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

/**
 * Loads one record batch of a {@link RowsFile}, and verifies ranges of its buffers. Its columns lie
 * in a mapping of their own, which ends after the last user of their buffers. Where the file cannot
 * be mapped, they lie in a verified copy if there is room for it. Otherwise each reader has a
 * {@link PartialCopy}, which is filled where a mapping would be verified. Thread safe, but for such
 * a copy.
 */
final class StoredBatch {
  private static final int CONTINUATION = -1;

  /**
   * Arrow reads the last offset of a buffer when it loads it, before padding of at most 64 bytes.
   */
  private static final int BUFFER_TAIL = 128;

  private final Source source;
  private final ArrowBlock block;

  /** Made at once, since the file may be deleted before the batch is loaded. */
  private @Nullable MappedRegion mapping;

  private final long address;
  private final @Nullable PartialCopy partial;

  private volatile @Nullable BatchLayout layout;

  /** Whether its copy is counted among the {@link DecryptedRows}. */
  private volatile boolean isKept;

  /** The loaded columns that have no null, by the verified header of the batch. */
  private volatile Set<FieldVector> withoutNulls = Set.of();

  /**
   * What the batches of a file have in common.
   *
   * @param stored the columns in the file
   * @param wanted these, and the columns that the collection has got since
   * @param room for copies, if the file cannot be mapped
   */
  record Source(
      BlockFile file,
      Schema stored,
      Schema wanted,
      BufferAllocator allocator,
      DecryptedRows room) {}

  /** A batch that takes over its mapping, if it has one. */
  StoredBatch(Source source, ArrowBlock block, @Nullable MappedRegion mapping) {
    this.source = source;
    this.block = block;
    this.mapping = mapping;
    this.partial = mapping instanceof PartialCopy copy ? copy : null;
    this.address = mapping == null ? 0 : MemoryUtil.getByteBufferAddress(mapping.buffer());
  }

  static int length(ArrowBlock block) {
    return Math.toIntExact(block.getMetadataLength() + block.getBodyLength());
  }

  /** The number of rows, by the header of the batch. */
  int readRowCount() {
    return Math.toIntExact(((RecordBatch) readHeader().header(new RecordBatch())).length());
  }

  /** Whether its columns lie in a mapping or a partial copy, and so need verifying. */
  boolean isMapped() {
    return partial != null || source.file().isMapped();
  }

  /** Whether a page of its mapping is to be read by position before it is touched. */
  boolean isPositional() {
    return source.file().isMapped() && source.file().isPositional();
  }

  /** Whether all reads of its file go to a mapping. */
  boolean isReadByMapping() {
    return !source.file().isPositional();
  }

  /** See {@link BlockFile#isRemote}. */
  boolean isRemote() {
    return source.file().isRemote();
  }

  /** Where its buffers are, by its header. */
  BatchLayout layout() {
    BatchLayout known = layout;
    if (known == null) {
      RecordBatch header = (RecordBatch) readHeader().header(new RecordBatch());
      known = new BatchLayout(source.file(), block, source.stored(), header);
      layout = known;
    }
    return known;
  }

  /** Whether it is one reader's partial copy. */
  boolean isPartial() {
    return partial != null;
  }

  /** Whether readers can use it as it is; it takes the room for a whole copy if it needs one. */
  boolean isInMemory() {
    return isMapped() || isKept || (source.room().room() >= length(block) && tryKeep());
  }

  private synchronized boolean tryKeep() {
    if (!isKept && source.room().tryKeep(length(block))) {
      isKept = true;
    }
    return isKept;
  }

  /** The same batch for one reader, who closes it. */
  StoredBatch partialCopy() {
    BatchLayout known = layout();
    StoredBatch copy =
        new StoredBatch(
            source, block, new PartialCopy(source.file(), block.getOffset(), length(block)));
    copy.layout = known;
    return copy;
  }

  /** Whether its columns may have bytes that were never verified. */
  boolean isVerifiedOnUse() {
    return partial != null || (isMapped() && !source.file().wasReadWhole());
  }

  /** Verifies the bytes {@code from} to {@code to − 1} of a buffer, as {@link BlockFile#verify}. */
  void verify(ArrowBuf buffer, long from, long to, BitSet seen) {
    if (partial != null) {
      verifyOnce(buffer, from, to);
    } else if (holds(buffer, from, to)) {
      source.file().verify(position(buffer) + from, position(buffer) + to, seen, block.getOffset());
    }
  }

  /** The same for a long value of a hit, which would only take room in the block cache. */
  void verifyLone(ArrowBuf buffer, long from, long to, BitSet seen) {
    if (partial == null || !isRemote()) {
      verify(buffer, from, to, seen);
    } else if (holds(buffer, from, to)) {
      partial.fillLone(position(buffer) + from, position(buffer) + to);
    }
  }

  /** The same, as {@link BlockFile#verifyByCopy}. */
  void verifyByCopy(ArrowBuf buffer, long from, long to) {
    if (partial != null) {
      verifyOnce(buffer, from, to);
    } else if (holds(buffer, from, to)) {
      source.file().verifyByCopy(position(buffer) + from, (int) (to - from));
    }
  }

  /** The same, as {@link BlockFile#verifyOnce}. */
  void verifyOnce(ArrowBuf buffer, long from, long to) {
    if (holds(buffer, from, to)) {
      verifyOnce(position(buffer) + from, position(buffer) + to);
    }
  }

  private void verifyOnce(long from, long to) {
    if (partial != null) {
      partial.fill(from, to);
    } else {
      source.file().verifyOnce(from, to);
    }
  }

  /** Arrow allocates some buffers itself, such as the validity of a column without nulls. */
  private boolean holds(ArrowBuf buffer, long from, long to) {
    long start = buffer.memoryAddress() - address;
    return from < to && start >= 0 && start + to <= length(block);
  }

  /** Where a buffer of its mapped columns is in the file. */
  private long position(ArrowBuf buffer) {
    return block.getOffset() + buffer.memoryAddress() - address;
  }

  /** Announces what {@link #load} reads of a remote file, and perhaps all ids. */
  void prefetchLoad(boolean withIds) {
    if (isRemote()) {
      layout().prefetchLoad();
      if (withIds) {
        layout().prefetchIds();
      }
    }
  }

  /** Loads the columns, which the caller closes. After it has succeeded it is not called again. */
  synchronized VectorSchemaRoot load() {
    BlockFile file = source.file();
    Message message = readHeader();
    if (!isMapped()) {
      if (!isKept) {
        isKept = true;
        source.room().add(length(block));
      }
      return completed(load(message, file.map(block.getOffset(), length(block))));
    }
    if (isVerifiedOnUse()) {
      layout().offsetEnds().forEach(end -> verifyOnce(end - BUFFER_TAIL, end));
    }
    MappedRegion region = mapping;
    if (region == null) {
      throw new IllegalStateException("a batch of " + file.location() + " failed to load before");
    }
    mapping = null;
    return completed(load(message, region));
  }

  private Message readHeader() {
    ByteBuffer bytes =
        ByteBuffer.allocate(block.getMetadataLength()).order(ByteOrder.LITTLE_ENDIAN);
    if (partial != null) {
      partial.fill(block.getOffset(), block.getOffset() + bytes.capacity());
      bytes.put(0, partial.buffer(), 0, bytes.capacity());
    } else {
      source.file().read(block.getOffset(), bytes);
    }
    int prefix = bytes.getInt(0) == CONTINUATION ? 2 * Integer.BYTES : Integer.BYTES;
    Message message = Message.getRootAsMessage(bytes.slice(prefix, bytes.capacity() - prefix));
    if (message.headerType() != MessageHeader.RecordBatch) {
      throw new DamagedFileException(
          source.file().location(),
          block.getOffset(),
          "a record batch",
          "a message of type " + message.headerType());
    }
    return message;
  }

  /** Takes over a region that holds the batch. */
  private VectorSchemaRoot load(Message message, MappedRegion region) {
    ArrowBuf memory = source.allocator().wrapForeignAllocation(new MappedAllocation(region));
    VectorSchemaRoot root = VectorSchemaRoot.create(source.stored(), source.allocator());
    boolean loaded = false;
    try {
      ArrowBuf body = memory.slice(block.getMetadataLength(), block.getBodyLength());
      // The batch consumes one use of the memory and has taken one for each of its buffers.
      memory.getReferenceManager().retain();
      try (ArrowRecordBatch batch = MessageSerializer.deserializeRecordBatch(message, body)) {
        new VectorLoader(root).load(batch);
        withoutNulls = withoutNulls(root, batch.getNodes());
      }
      loaded = true;
      return root;
    } catch (IOException e) {
      throw new VicinalException(
          ErrorCode.DAMAGED_FILE,
          "a record batch of " + source.file().location() + " is unreadable",
          e);
    } finally {
      memory.close();
      if (!loaded) {
        root.close();
      }
    }
  }

  private static Set<FieldVector> withoutNulls(VectorSchemaRoot root, List<ArrowFieldNode> nodes) {
    Set<FieldVector> found = Collections.newSetFromMap(new IdentityHashMap<>());
    int node = 0;
    for (FieldVector column : root.getFieldVectors()) {
      if (nodes.get(node).getNullCount() == 0) {
        found.add(column);
      }
      node += nodeCount(column.getField());
    }
    return found;
  }

  private static int nodeCount(Field field) {
    return 1 + field.getChildren().stream().mapToInt(StoredBatch::nodeCount).sum();
  }

  /** Whether a column was written without a null. False where that is not known. */
  boolean hasNoNulls(FieldVector column) {
    return withoutNulls.contains(column);
  }

  /** A batch of all columns, which takes over those that are stored. The others are null. */
  private VectorSchemaRoot completed(VectorSchemaRoot stored) {
    List<FieldVector> columns = new ArrayList<>();
    try {
      for (Field field : source.wanted().getFields()) {
        FieldVector column = stored.getVector(field.getName());
        columns.add(
            column == null
                ? NullColumns.of(field, stored.getRowCount(), source.allocator())
                : column);
      }
      return new VectorSchemaRoot(source.wanted(), columns, stored.getRowCount());
    } catch (RuntimeException | Error e) {
      columns.forEach(FieldVector::close);
      stored.close();
      throw e;
    }
  }

  /** Ends the mapping of a batch that was never loaded, and gives its room back. */
  synchronized void close() {
    if (isKept) {
      source.room().add(-length(block));
    }
    if (mapping != null) {
      mapping.close();
    }
  }

  /** The memory of a mapping, unmapped when Arrow frees it. */
  private static final class MappedAllocation extends ForeignAllocation {
    private final MappedRegion region;

    MappedAllocation(MappedRegion region) {
      super(region.buffer().remaining(), MemoryUtil.getByteBufferAddress(region.buffer()));
      this.region = region;
    }

    @Override
    protected void release0() {
      region.close();
    }
  }
}
