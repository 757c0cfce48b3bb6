package io.vicinal.core.engine.write;

import io.vicinal.api.TransactionId;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.BatchMessages;
import io.vicinal.core.engine.KnownSchemas;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.transaction.DocumentRules;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * Describes the bytes of a batch in a log: an Arrow message, after a header if the batch has a
 * transaction or a guard. An {@link ExtensionHeader} precedes all that if the batch uses a feature
 * which an older release would misread.
 *
 * <pre>
 *  0        4               8        16
 * +--------+---------------+--------+------------+-------------------
 * | "VTXN" | writer length | number | writer ... | Arrow message ...
 * +--------+---------------+--------+------------+-------------------
 * | "VGRD" | filter length | filter ...          | Arrow message ...
 * +--------+---------------+---------------------+-------------------
 * | "VFIL" | field length  | field ... | column length | column ... | Arrow message ...
 * +--------+---------------+-----------+---------------+------------+-------------------
 * </pre>
 *
 * <p>Integers are little-endian. An Arrow message begins with four bytes 0xff, so that the marker
 * tells them apart. {@code docs/format/transaction.md} and {@code extension.md} say more.
 */
public final class EntryBatchFormat {
  static final int MARKER_OFFSET = 0;
  static final int WRITER_LENGTH_OFFSET = MARKER_OFFSET + Integer.BYTES;
  static final int NUMBER_OFFSET = WRITER_LENGTH_OFFSET + Integer.BYTES;
  static final int WRITER_OFFSET = NUMBER_OFFSET + Long.BYTES;
  static final int FILTER_LENGTH_OFFSET = MARKER_OFFSET + Integer.BYTES;
  static final int FILTER_OFFSET = FILTER_LENGTH_OFFSET + Integer.BYTES;

  private static final int MARKER = 'V' | 'T' << 8 | 'X' << 16 | 'N' << 24;
  private static final int GUARD_MARKER = 'V' | 'G' << 8 | 'R' << 16 | 'D' << 24;
  private static final int BACKFILL_MARKER = 'V' | 'F' << 8 | 'I' << 16 | 'L' << 24;

  private EntryBatchFormat() {}

  /** The bytes of a batch, whose memory is copied once. */
  public static ByteBuffer encode(EntryBatch batch) {
    byte[] extension = extension(batch);
    byte[] header =
        batch
            .transaction()
            .map(EntryBatchFormat::header)
            .or(() -> batch.guard().map(EntryBatchFormat::header))
            .orElseGet(() -> new byte[0]);
    return BatchMessages.encode(
        ByteBuffer.allocate(extension.length + header.length).put(extension).put(header).array(),
        batch.changes());
  }

  /** The extension header of a batch; empty if it needs none. */
  public static byte[] extension(EntryBatch batch) {
    return ExtensionHeader.of(batch).encode();
  }

  /** The version of the schema that the bytes of a batch name; 0 if they name none. */
  public static int schemaId(ByteBuffer bytes, String location) {
    return ExtensionHeader.read(bytes.slice().order(ByteOrder.LITTLE_ENDIAN), location).schemaId();
  }

  /** The rules that the bytes of a batch name. */
  public static DocumentRules rules(ByteBuffer bytes) {
    return ExtensionHeader.rulesIn(bytes);
  }

  /** Whether the bytes of a batch name an attempt. */
  public static boolean hasAttempt(ByteBuffer bytes) {
    return (ExtensionHeader.featuresIn(bytes) & ExtensionHeader.ATTEMPT) != 0;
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

  static byte[] header(WriteGuard guard) {
    return guard
        .backfill()
        .map(names -> header(BACKFILL_MARKER, names.field(), names.column()))
        .orElseGet(() -> header(GUARD_MARKER, guard.sql()));
  }

  private static byte[] header(int marker, String... texts) {
    List<byte[]> encoded =
        Stream.of(texts).map(text -> text.getBytes(StandardCharsets.UTF_8)).toList();
    int length =
        FILTER_LENGTH_OFFSET + encoded.stream().mapToInt(text -> Integer.BYTES + text.length).sum();
    ByteBuffer header = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN).putInt(marker);
    encoded.forEach(text -> header.putInt(text.length).put(text));
    return header.array();
  }

  /** A copy of an Arrow message, behind the header of a guard. */
  public static ByteBuffer guarded(WriteGuard guard, ByteBuffer message) {
    byte[] header = header(guard);
    return ByteBuffer.allocate(header.length + message.remaining())
        .put(header)
        .put(message.duplicate())
        .flip();
  }

  /** Whether the bytes of a batch begin with an extension header. */
  public static boolean isExtended(ByteBuffer bytes) {
    return ExtensionHeader.begins(bytes);
  }

  /** Whether the bytes of a batch without an extension header are those of a transaction. */
  public static boolean isTransaction(ByteBuffer bytes) {
    return bytes.remaining() >= WRITER_OFFSET && marker(bytes) == MARKER;
  }

  /** Whether the bytes of a batch without an extension header have a guard. */
  public static boolean isGuarded(ByteBuffer bytes) {
    return bytes.remaining() >= FILTER_OFFSET
        && (marker(bytes) == GUARD_MARKER || marker(bytes) == BACKFILL_MARKER);
  }

  private static int marker(ByteBuffer bytes) {
    return bytes.slice().order(ByteOrder.LITTLE_ENDIAN).getInt(MARKER_OFFSET);
  }

  /**
   * The inverse of {@link #encode}; arguments and errors are those of {@link BatchMessages#decode}.
   * The caller closes the changes.
   */
  public static EntryBatch decode(
      ByteBuffer bytes, List<Schema> schemas, BufferAllocator allocator, String location) {
    ByteBuffer all = bytes.slice().order(ByteOrder.LITTLE_ENDIAN);
    ExtensionHeader extension = ExtensionHeader.read(all, location);
    ByteBuffer source = all.slice().order(ByteOrder.LITTLE_ENDIAN);
    boolean isGuarded = isGuarded(source);
    Optional<TransactionId> transaction =
        isTransaction(source)
            ? Optional.of(readHeader(source, extension.properties(), location))
            : Optional.empty();
    Optional<WriteGuard> guard =
        isGuarded ? Optional.of(readGuard(source, location)) : Optional.empty();
    return new EntryBatch(
        BatchMessages.decode(source, schemas, allocator, location),
        transaction,
        guard,
        extension.schemaId(),
        extension.time(),
        extension.rules(),
        extension.parseAttempt(location));
  }

  /** As {@link #decode(ByteBuffer, List, BufferAllocator, String)}, in the schema that it names. */
  public static EntryBatch decode(
      ByteBuffer bytes, KnownSchemas schemas, BufferAllocator allocator, String location) {
    return decode(bytes, schemas.batches(schemaId(bytes, location)).schemas(), allocator, location);
  }

  /** See {@link BatchMessages#hasColumns}. */
  public static boolean hasColumns(ByteBuffer bytes, Schema schema, String location) {
    ByteBuffer source = afterExtension(bytes, location);
    if (isTransaction(source)) {
      readHeader(source, Map.of(), location);
    } else if (isGuarded(source)) {
      readGuard(source, location);
    }
    return BatchMessages.hasColumns(source, schema, location);
  }

  /** Whether a batch has a guard. */
  public static boolean hasGuard(ByteBuffer bytes, String location) {
    return isGuarded(afterExtension(bytes, location));
  }

  /** A view of the bytes without their extension header, if they have one. */
  private static ByteBuffer afterExtension(ByteBuffer bytes, String location) {
    ByteBuffer source = bytes.slice().order(ByteOrder.LITTLE_ENDIAN);
    ExtensionHeader unused = ExtensionHeader.read(source, location);
    return source.slice().order(ByteOrder.LITTLE_ENDIAN);
  }

  /** Leaves the source at the message. */
  private static TransactionId readHeader(
      ByteBuffer source, Map<String, String> properties, String location) {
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
      return new TransactionId(writer, number, properties);
    } catch (VicinalException e) {
      throw new DamagedFileException(
          location, NUMBER_OFFSET, "the id of a transaction", number + " of '" + writer + "'", e);
    }
  }

  /** Leaves the source at the message. */
  private static WriteGuard readGuard(ByteBuffer source, String location) {
    boolean isBackfill = source.getInt(MARKER_OFFSET) == BACKFILL_MARKER;
    source.position(FILTER_LENGTH_OFFSET);
    return isBackfill
        ? WriteGuard.ofBackfill(
            readText(source, "a field", location), readText(source, "a column", location))
        : new WriteGuard(readText(source, "a filter", location));
  }

  private static String readText(ByteBuffer source, String what, String location) {
    int offset = source.position();
    int length = source.remaining() < Integer.BYTES ? 0 : source.getInt();
    if (length < 1 || length > source.remaining()) {
      throw new DamagedFileException(
          location, offset, what + " of 1.." + source.remaining() + " bytes", length + " bytes");
    }
    byte[] text = new byte[length];
    source.get(text);
    return new String(text, StandardCharsets.UTF_8);
  }
}
