package io.vicinal.cluster.raft.entry;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.WriteAttempt;
import io.vicinal.arrow.BatchMessage;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.core.engine.write.EntryBatch;
import io.vicinal.core.engine.write.EntryBatchFormat;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.UnsupportedFormatException;
import io.vicinal.core.transaction.DocumentRules;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * An entry of a replicated log.
 *
 * @param version the oldest of the format that has what is in it
 * @param type what it does
 * @param parts what it does it with; see {@link EntryType}
 */
public record LogEntry(int version, EntryType type, List<ByteBuffer> parts) {
  /** Copies the list, not the bytes. */
  public LogEntry {
    parts = List.copyOf(parts);
  }

  /** An entry of the version that introduced a feature. */
  public LogEntry(Feature feature, EntryType type, List<ByteBuffer> parts) {
    this(feature.version(), type, parts);
  }

  /** An entry of the first version. */
  public LogEntry(EntryType type, List<ByteBuffer> parts) {
    this(EntryDescriptor.VERSIONS.oldest(), type, parts);
  }

  /** An entry of one part. */
  public static LogEntry of(EntryType type, ByteBuffer part) {
    return new LogEntry(type, List.of(part));
  }

  /** An entry of batches of which some have the columns of patches and conditions. */
  public static LogEntry ofConditionalWrites(List<ByteBuffer> batches) {
    return new LogEntry(Feature.CONDITIONS, EntryType.WRITE, batches);
  }

  /** An entry of batches of which some are transactions. */
  public static LogEntry ofTransactions(List<ByteBuffer> batches) {
    return new LogEntry(Feature.TRANSACTIONS, EntryType.WRITE, batches);
  }

  /** The feature that an entry needs if some of its batches have an extension header. */
  public static Feature featureOfExtended(List<ByteBuffer> batches) {
    if (batches.stream().anyMatch(EntryBatchFormat::hasAttempt)) {
      return Feature.WRITE_ATTEMPTS;
    }
    return batches.stream().allMatch(each -> EntryBatchFormat.rules(each) == DocumentRules.BASIC)
        ? Feature.EXTENDED_BATCHES
        : Feature.DOCUMENT_RULES;
  }

  /** The size of an entry of so many parts, which have so many bytes together. */
  public static long encodedBytes(int parts, long partBytes) {
    return EntryDescriptor.partsStart(parts) + partBytes;
  }

  /** The bytes of this entry; the parts are copied once. */
  public ByteBuffer encode() {
    List<ByteBuffer> pieces = pieces();
    ByteBuffer target = ByteBuffer.allocate(pieces.stream().mapToInt(ByteBuffer::remaining).sum());
    pieces.forEach(piece -> target.put(piece.duplicate()));
    return target.flip();
  }

  /**
   * The bytes of an entry of batches without patches and conditions, which are copied once.
   *
   * @param schemaId the version of the schema that they are in
   * @param time as in {@link EntryBatch}
   * @param rules those of the collection
   */
  public static ByteBuffer encodeWrites(
      List<VectorSchemaRoot> batches,
      int schemaId,
      OptionalLong time,
      DocumentRules rules,
      Optional<WriteAttempt> attempt) {
    byte[] extension =
        EntryBatchFormat.extension(
            EntryBatch.of(batches.get(0)).inSchema(schemaId).at(time).under(rules).by(attempt));
    int version =
        extension.length > 0
            ? featureOfExtended(List.of(ByteBuffer.wrap(extension))).version()
            : EntryDescriptor.VERSIONS.oldest();
    List<BatchMessage> messages = new ArrayList<>(batches.size());
    try {
      batches.forEach(batch -> messages.add(BatchMessage.of(batch)));
      int[] lengths =
          messages.stream().mapToInt(message -> extension.length + message.bytes()).toArray();
      ByteBuffer head = head(version, EntryType.WRITE, lengths);
      ByteBuffer target = ByteBuffer.allocate(head.remaining() + IntStream.of(lengths).sum());
      target.put(head);
      messages.forEach(message -> message.writeTo(target.put(extension)));
      return target.flip();
    } finally {
      messages.forEach(BatchMessage::close);
    }
  }

  /** What the bytes of this entry consist of: what comes before the parts, and the parts. */
  List<ByteBuffer> pieces() {
    List<ByteBuffer> pieces = new ArrayList<>(parts.size() + 1);
    pieces.add(head(version, type, parts.stream().mapToInt(ByteBuffer::remaining).toArray()));
    pieces.addAll(parts);
    return pieces;
  }

  /** What comes before parts of those lengths. */
  private static ByteBuffer head(int version, EntryType type, int[] lengths) {
    long bytes = encodedBytes(lengths.length, IntStream.of(lengths).asLongStream().sum());
    if (bytes > Integer.MAX_VALUE) {
      throw new VicinalException(
          ErrorCode.TOO_LARGE, "a write of " + bytes + " bytes; expected less than 2 GiB");
    }
    ByteBuffer head =
        ByteBuffer.allocate(EntryDescriptor.partsStart(lengths.length))
            .order(ByteOrder.LITTLE_ENDIAN);
    head.put((byte) version);
    head.put((byte) type.code());
    head.putShort((short) 0);
    head.putInt(lengths.length);
    IntStream.of(lengths).forEach(head::putInt);
    return head.flip();
  }

  /**
   * The inverse of {@link #encode}; the parts are views of the bytes.
   *
   * @param location where the bytes are from, for messages
   * @throws UnsupportedFormatException when a newer release wrote it
   * @throws DamagedFileException when it is none of ours
   */
  public static LogEntry decode(ByteBuffer bytes, String location) {
    ByteBuffer source = bytes.slice().order(ByteOrder.LITTLE_ENDIAN);
    require(
        source.remaining() >= EntryDescriptor.HEADER_BYTES,
        location,
        0,
        "a header of " + EntryDescriptor.HEADER_BYTES + " bytes",
        source.remaining() + " bytes");
    int version = source.get(EntryDescriptor.VERSION_OFFSET);
    if (!EntryDescriptor.VERSIONS.contains(version)) {
      throw new UnsupportedFormatException(
          location, EntryDescriptor.VERSION_OFFSET, version, EntryDescriptor.VERSIONS);
    }
    int code = source.get(EntryDescriptor.TYPE_OFFSET);
    EntryType type =
        EntryType.of(code)
            .orElseThrow(() ->
                new DamagedFileException(
                    location, EntryDescriptor.TYPE_OFFSET, "a type of entry", "" + code));
    short reserved = source.getShort(EntryDescriptor.RESERVED_OFFSET);
    require(reserved == 0, location, EntryDescriptor.RESERVED_OFFSET, "zeros", "" + reserved);
    return new LogEntry(version, type, decodeParts(source, location));
  }

  private static List<ByteBuffer> decodeParts(ByteBuffer source, String location) {
    int count = source.getInt(EntryDescriptor.PARTS_OFFSET);
    int most =
        (source.remaining() - EntryDescriptor.HEADER_BYTES) / EntryDescriptor.PART_LENGTH_BYTES;
    require(
        count >= 0 && count <= most,
        location,
        EntryDescriptor.PARTS_OFFSET,
        "0.." + most + " parts",
        "" + count);
    List<ByteBuffer> parts = new ArrayList<>(count);
    int position = EntryDescriptor.partsStart(count);
    for (int part = 0; part < count; part++) {
      int length = source.getInt(EntryDescriptor.lengthOffset(part));
      int rest = source.limit() - position;
      require(
          length >= 0 && length <= rest,
          location,
          EntryDescriptor.lengthOffset(part),
          "a length of 0.." + rest,
          "" + length);
      parts.add(source.slice(position, length));
      position += length;
    }
    require(
        position == source.limit(),
        location,
        position,
        "the end of the entry",
        (source.limit() - position) + " bytes more");
    return parts;
  }

  private static void require(
      boolean legal, String location, long offset, String expected, String found) {
    if (!legal) {
      throw new DamagedFileException(location, offset, expected, found);
    }
  }
}
