package io.vicinal.api.internal.scan;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.PageRequest;
import io.vicinal.api.Snapshot;
import io.vicinal.api.SortField;
import io.vicinal.api.TypeText;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.FilterText;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.schema.SchemaVersion;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * The cursors of one scan: these bytes, big-endian, in URL-safe Base64. Immutable.
 *
 * <pre>
 * version (1) | collection (4) | query (4) | incarnation (8) | position ... | CRC32C (4)
 * </pre>
 *
 * <p>Collection and query are checksums: of the name, and of filter and order. The incarnation
 * tells apart the collections that have had the name, and their snapshots. A cursor grants nothing,
 * so it is guarded against mistakes and not signed.
 */
public final class CursorFormat {
  /** The incarnation of a collection that does not know its own. It matches every other. */
  public static final long ANY_INCARNATION = 0;

  private static final byte VERSION = 1;
  private static final int HEADER_BYTES = 1 + 2 * Integer.BYTES + Long.BYTES;

  private final String collection;
  private final long incarnation;
  private final int query;

  /** For the pages of a request. */
  public CursorFormat(CollectionSpec spec, long incarnation, PageRequest request) {
    this.collection = spec.name();
    this.incarnation = incarnation;
    StringBuilder text = new StringBuilder(request.filter().map(FilterText::toSql).orElse(""));
    for (SortField each : request.orderBy()) {
      text.append("\n%s %s %s".formatted(each.field(), each.descending(), each.nullsFirst()));
    }
    this.query = checksum(text.toString());
  }

  /** The incarnation of a collection that was created with a UUID, or of a snapshot of it. */
  public static long incarnation(UUID collection, Optional<Snapshot> snapshot) {
    return collection.getLeastSignificantBits()
        ^ snapshot.map(each -> checksum(each.name() + "@" + each.createdAt())).orElse(0);
  }

  /**
   * What the incarnation differs by where a column of the order is not the one that the collection
   * was created with under that name: a position has its meaning only in one column and type.
   */
  public static long columnsOf(PageRequest request, SchemaVersion version, SchemaVersion first) {
    List<String> changed =
        request.orderBy().stream()
            .map(SortField::field)
            .filter(name -> !identity(name, version).equals(identity(name, first)))
            .map(name -> identity(name, version))
            .toList();
    return changed.isEmpty() ? 0 : (long) checksum(String.join("\n", changed)) << Integer.SIZE;
  }

  private static String identity(String name, SchemaVersion version) {
    return version
        .schema()
        .findAttribute(name)
        .map(column -> version.ids().of(List.of(name)) + " " + TypeText.format(column.type()))
        .orElse("");
  }

  /** The cursor of a position; see {@link OrderedScan#from}. */
  public String encode(byte[] position) {
    // The bytes, their Base64, and the string.
    RequestMeter.current().take(4L * position.length);
    ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + position.length + Integer.BYTES);
    bytes
        .put(VERSION)
        .putInt(checksum(collection))
        .putInt(query)
        .putLong(incarnation)
        .put(position);
    bytes.putInt(checksum(bytes.array(), bytes.position()));
    return base64(bytes.array());
  }

  /** The position of a cursor, or {@link ErrorCode#INVALID_ARGUMENT} if it is not of this scan. */
  byte[] decode(String cursor) {
    ByteBuffer bytes = intact(cursor);
    if (bytes.get() != VERSION) {
      throw refused("is from another release; start again without a cursor");
    }
    if (bytes.getInt() != checksum(collection)) {
      throw refused(
          "is of another collection than '" + collection + "'; start again without a cursor");
    }
    if (bytes.getInt() != query) {
      throw refused("is of a scan with another filter or orderBy; repeat those of the first page");
    }
    long found = bytes.getLong();
    if (found != incarnation && found != ANY_INCARNATION && incarnation != ANY_INCARNATION) {
      throw refused(
          ("has expired: collection '%s' was replaced since, a column of orderBy was changed,"
                  + " or another snapshot is read; start again without a cursor")
              .formatted(collection));
    }
    byte[] position = new byte[bytes.remaining()];
    bytes.get(position);
    return position;
  }

  /** The bytes before the checksum. */
  private static ByteBuffer intact(String cursor) {
    if (cursor.length() % 4 != 1 && cursor.matches("[A-Za-z0-9_-]*")) {
      byte[] bytes = Base64.getUrlDecoder().decode(cursor);
      int end = bytes.length - Integer.BYTES;
      // The last character has bits that decoding ignores.
      if (end >= HEADER_BYTES
          && ByteBuffer.wrap(bytes).getInt(end) == checksum(bytes, end)
          && base64(bytes).equals(cursor)) {
        return ByteBuffer.wrap(bytes, 0, end);
      }
    }
    throw refused(
        "is altered or incomplete; pass that of the previous page ('next' in REST) unchanged,"
            + " or none");
  }

  private static String base64(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  private static int checksum(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return checksum(bytes, bytes.length);
  }

  private static int checksum(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }

  private static VicinalException refused(String why) {
    return new VicinalException(ErrorCode.INVALID_ARGUMENT, "the cursor " + why);
  }
}
