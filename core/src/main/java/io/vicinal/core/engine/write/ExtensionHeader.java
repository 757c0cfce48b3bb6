package io.vicinal.core.engine.write;

import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.WriteAttempt;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.UnsupportedFormatException;
import io.vicinal.core.transaction.DocumentRules;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Describes the header of a batch that uses a feature which an older release would misread.
 *
 * <pre>
 * header   = "VEXT" features:int32 [schema id:int32] [time:int64] [count:int32 property{count}]
 *            [attempt:text]
 * property = text text
 * text     = length:int32 UTF-8
 * </pre>
 *
 * <p>Integers are little-endian. {@code docs/format/extension.md} says more.
 *
 * @param features a bit for each; 0 for a batch without this header
 * @param attempt the text of a {@link WriteAttempt}, which most readers need not parse
 */
record ExtensionHeader(
    int features,
    int schemaId,
    OptionalLong time,
    Map<String, String> properties,
    Optional<String> attempt) {
  static final int MARKER_OFFSET = 0;
  static final int FEATURES_OFFSET = MARKER_OFFSET + Integer.BYTES;
  static final int FIXED_BYTES = FEATURES_OFFSET + Integer.BYTES;

  /** The feature of a batch with merges. */
  static final int MERGES = 1;

  /** That of a batch in a later schema than the first. */
  static final int SCHEMA_ID = 2;

  /** That of a batch with a time. */
  static final int TIME = 4;

  /** That of a transaction with properties. */
  static final int PROPERTIES = 8;

  /** That of a batch with deletes that have a version. */
  static final int VERSIONED_DELETES = 16;

  /** That of a batch that replaces documents. */
  static final int REPLACEMENTS = 32;

  /** That of a batch under {@link DocumentRules#REPLACEMENTS}. */
  static final int REPLACEMENT_RULES = 64;

  /** That of a batch under {@link DocumentRules#WHOLE_DOCUMENTS}. */
  static final int WHOLE_DOCUMENT_RULES = 128;

  /** That of a batch that names its attempt. */
  static final int ATTEMPT = 256;

  /** Features are bits, and a new one is the next higher. */
  private static final FormatVersions FEATURES = new FormatVersions(1, 2 * ATTEMPT - 1);

  private static final int MARKER = 'V' | 'E' << 8 | 'X' << 16 | 'T' << 24;
  private static final ExtensionHeader NONE =
      new ExtensionHeader(0, 0, OptionalLong.empty(), Map.of(), Optional.empty());

  static ExtensionHeader of(EntryBatch batch) {
    int features =
        (WriteBatches.hasMerge(batch.changes()) ? MERGES : 0)
            | (WriteBatches.hasVersionedDelete(batch.changes()) ? VERSIONED_DELETES : 0)
            | (WriteBatches.hasReplace(batch.changes()) ? REPLACEMENTS : 0)
            | (batch.schemaId() > 0 ? SCHEMA_ID : 0)
            | (batch.time().isPresent() ? TIME : 0)
            | (batch.properties().isEmpty() ? 0 : PROPERTIES)
            | (batch.attempt().isPresent() ? ATTEMPT : 0)
            | feature(batch.rules());
    return new ExtensionHeader(
        features,
        batch.schemaId(),
        batch.time(),
        batch.properties(),
        batch.attempt().map(WriteAttempt::toString));
  }

  private static int feature(DocumentRules rules) {
    return switch (rules) {
      case BASIC -> 0;
      case REPLACEMENTS -> REPLACEMENT_RULES;
      case WHOLE_DOCUMENTS -> WHOLE_DOCUMENT_RULES;
    };
  }

  Optional<WriteAttempt> parseAttempt(String location) {
    try {
      return attempt.map(WriteAttempt::parse);
    } catch (VicinalException e) {
      throw new DamagedFileException(
          location, FIXED_BYTES, "a write attempt", attempt.orElseThrow(), e);
    }
  }

  DocumentRules rules() {
    return rulesOf(features);
  }

  /** The rules in the bytes of a batch, which need not begin with such a header. */
  static DocumentRules rulesIn(ByteBuffer bytes) {
    return rulesOf(featuresIn(bytes));
  }

  static int featuresIn(ByteBuffer bytes) {
    return begins(bytes) ? bytes.slice().order(ByteOrder.LITTLE_ENDIAN).getInt(FEATURES_OFFSET) : 0;
  }

  private static DocumentRules rulesOf(int features) {
    if ((features & WHOLE_DOCUMENT_RULES) != 0) {
      return DocumentRules.WHOLE_DOCUMENTS;
    }
    return (features & REPLACEMENT_RULES) != 0 ? DocumentRules.REPLACEMENTS : DocumentRules.BASIC;
  }

  /** Whether some bytes begin with such a header. */
  static boolean begins(ByteBuffer bytes) {
    return bytes.remaining() >= FIXED_BYTES
        && bytes.slice().order(ByteOrder.LITTLE_ENDIAN).getInt(MARKER_OFFSET) == MARKER;
  }

  /** Empty if there is no feature. */
  byte[] encode() {
    if (features == 0) {
      return new byte[0];
    }
    List<byte[]> texts = new ArrayList<>();
    properties.forEach((key, value) ->
        texts.addAll(
            List.of(key.getBytes(StandardCharsets.UTF_8), value.getBytes(StandardCharsets.UTF_8))));
    attempt.ifPresent(text -> texts.add(text.getBytes(StandardCharsets.UTF_8)));
    int most =
        FIXED_BYTES
            + Integer.BYTES
            + Long.BYTES
            + Integer.BYTES
            + texts.stream().mapToInt(text -> Integer.BYTES + text.length).sum();
    ByteBuffer header =
        ByteBuffer.allocate(most).order(ByteOrder.LITTLE_ENDIAN).putInt(MARKER).putInt(features);
    if (schemaId > 0) {
      header.putInt(schemaId);
    }
    time.ifPresent(header::putLong);
    if (!properties.isEmpty()) {
      header.putInt(properties.size());
    }
    texts.forEach(text -> header.putInt(text.length).put(text));
    return Arrays.copyOf(header.array(), header.position());
  }

  /** Reads the header, if there is one, from little-endian bytes, and leaves them after it. */
  static ExtensionHeader read(ByteBuffer source, String location) {
    if (!begins(source)) {
      return NONE;
    }
    int features = source.getInt(FEATURES_OFFSET);
    if (!FEATURES.contains(features)) {
      throw new UnsupportedFormatException(location, FEATURES_OFFSET, features, FEATURES);
    }
    source.position(FIXED_BYTES);
    int schemaId =
        (features & SCHEMA_ID) == 0 ? 0 : holding(Integer.BYTES, source, location).getInt();
    OptionalLong time =
        (features & TIME) == 0
            ? OptionalLong.empty()
            : OptionalLong.of(holding(Long.BYTES, source, location).getLong());
    Map<String, String> properties = new TreeMap<>();
    int count =
        (features & PROPERTIES) == 0 ? 0 : holding(Integer.BYTES, source, location).getInt();
    for (int left = count; left > 0; left--) {
      properties.put(text(source, location), text(source, location));
    }
    Optional<String> attempt =
        (features & ATTEMPT) == 0 ? Optional.empty() : Optional.of(text(source, location));
    return new ExtensionHeader(features, schemaId, time, properties, attempt);
  }

  private static String text(ByteBuffer source, String location) {
    int length = holding(Integer.BYTES, source, location).getInt();
    holding(length, source, location);
    byte[] text = new byte[length];
    source.get(text);
    return new String(text, StandardCharsets.UTF_8);
  }

  private static ByteBuffer holding(int bytes, ByteBuffer source, String location) {
    if (bytes < 0 || bytes > source.remaining()) {
      throw new DamagedFileException(
          location,
          source.position(),
          bytes + " more bytes of a header",
          source.remaining() + " bytes");
    }
    return source;
  }
}
