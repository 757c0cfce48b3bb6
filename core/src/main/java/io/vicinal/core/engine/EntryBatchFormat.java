package io.vicinal.core.engine;

import io.vicinal.api.TransactionId;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.BatchMessages;
import io.vicinal.core.io.DamagedFileException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * The bytes of a batch in a log: an Arrow message, before which a transaction has a header.
 *
 * <pre>
 *  0        4               8        16
 * +--------+---------------+--------+------------+-------------------
 * | "VTXN" | writer length | number | writer ... | Arrow message ...
 * +--------+---------------+--------+------------+-------------------
 * </pre>
 *
 * <p>Integers are little-endian. An Arrow message begins with four bytes 0xff, so that the marker
 * tells the two apart. {@code docs/format/transaction.md} says more.
 */
public final class EntryBatchFormat {
  static final int MARKER_OFFSET = 0;
  static final int WRITER_LENGTH_OFFSET = MARKER_OFFSET + Integer.BYTES;
  static final int NUMBER_OFFSET = WRITER_LENGTH_OFFSET + Integer.BYTES;
  static final int WRITER_OFFSET = NUMBER_OFFSET + Long.BYTES;

  private static final int MARKER = 'V' | 'T' << 8 | 'X' << 16 | 'N' << 24;

  private EntryBatchFormat() {}

  /** The bytes of a batch, whose memory is copied once. */
  public static ByteBuffer encode(EntryBatch batch) {
    return batch
        .transaction()
        .map(transaction -> BatchMessages.encode(header(transaction), batch.changes()))
        .orElseGet(() -> BatchMessages.encode(batch.changes()));
  }

  static byte[] header(TransactionId transaction) {
    byte[] writer = transaction.writer().getBytes(StandardCharsets.US_ASCII);
    byte[] header = new byte[WRITER_OFFSET + writer.length];
    ByteBuffer.wrap(header)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putInt(MARKER_OFFSET, MARKER)
        .putInt(WRITER_LENGTH_OFFSET, writer.length)
        .putLong(NUMBER_OFFSET, transaction.number())
        .put(WRITER_OFFSET, writer);
    return header;
  }

  /** Whether the bytes of a batch are those of a transaction. */
  public static boolean isTransaction(ByteBuffer bytes) {
    return bytes.remaining() >= WRITER_OFFSET
        && bytes.slice().order(ByteOrder.LITTLE_ENDIAN).getInt(MARKER_OFFSET) == MARKER;
  }

  /**
   * The inverse of {@link #encode}; arguments and errors are those of {@link BatchMessages#decode}.
   * The caller closes the changes.
   */
  public static EntryBatch decode(
      ByteBuffer bytes, List<Schema> schemas, BufferAllocator allocator, String location) {
    if (!isTransaction(bytes)) {
      return EntryBatch.of(BatchMessages.decode(bytes, schemas, allocator, location));
    }
    ByteBuffer source = bytes.slice().order(ByteOrder.LITTLE_ENDIAN);
    TransactionId transaction = readHeader(source, location);
    return EntryBatch.of(transaction, BatchMessages.decode(source, schemas, allocator, location));
  }

  /** See {@link BatchMessages#hasColumns}. */
  static boolean hasColumns(ByteBuffer bytes, Schema schema, String location) {
    ByteBuffer source = bytes.slice().order(ByteOrder.LITTLE_ENDIAN);
    if (isTransaction(bytes)) {
      readHeader(source, location);
    }
    return BatchMessages.hasColumns(source, schema, location);
  }

  /** Leaves the source at the message. */
  private static TransactionId readHeader(ByteBuffer source, String location) {
    int length = source.getInt(WRITER_LENGTH_OFFSET);
    int most = Math.min(TransactionId.MAX_WRITER_LENGTH, source.limit() - WRITER_OFFSET);
    if (length < 1 || length > most) {
      throw new DamagedFileException(
          location, WRITER_LENGTH_OFFSET, "a writer of 1.." + most + " bytes", length + " bytes");
    }
    byte[] text = new byte[length];
    source.position(WRITER_OFFSET).get(text);
    String writer = new String(text, StandardCharsets.US_ASCII);
    long number = source.getLong(NUMBER_OFFSET);
    try {
      return new TransactionId(writer, number);
    } catch (VicinalException e) {
      throw new DamagedFileException(
          location, NUMBER_OFFSET, "the id of a transaction", number + " of '" + writer + "'", e);
    }
  }
}
