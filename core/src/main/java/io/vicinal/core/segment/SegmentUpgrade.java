package io.vicinal.core.segment;

import io.vicinal.api.VectorField;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.attribute.IndexedField;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.DenseColumn;
import io.vicinal.core.index.IndexOutput;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.rows.RowChunk;
import io.vicinal.core.rows.RowVectors;
import io.vicinal.core.rows.Rows;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Turns a large segment of version 1 into one of version 2, which is opened without reading its
 * rows and indexes. It adds the checksums of their blocks, the norms of cosine fields and the
 * indexes of attributes, and changes no file. A small segment stays as it is, since reading it
 * whole costs as much as reading a range. Only version 2 can name a schema, so every segment of a
 * later schema than the first gets it. So does one with a text index.
 *
 * @param isAllowed whether every node that may get the segment reads version 2
 */
public record SegmentUpgrade(BooleanSupplier isAllowed) {
  /** For a database that shares its segments with no older release. */
  public static final SegmentUpgrade ALWAYS = new SegmentUpgrade(() -> true);

  /** For segments that are built for a database of any release. */
  public static final SegmentUpgrade NEVER = new SegmentUpgrade(() -> false);

  /** A smaller file is read whole when it is opened. */
  public static final long LEAST_BYTES = 256 << 10;

  /** Whether a segment that was written in a version of the schema is to be upgraded now. */
  boolean isDue(SegmentDescriptor segment, SchemaVersion schema) {
    boolean isLarge =
        segment.files().values().stream().anyMatch(file -> file.length() >= LEAST_BYTES);
    return segment.layout().isEmpty() && (schema.id() > 0 || (isLarge && isAllowed.getAsBoolean()));
  }

  /**
   * Writes and syncs the further files of a segment, whose own it verifies.
   *
   * @param rows those of the segment
   * @return the descriptor that lists them, which the caller writes
   */
  SegmentDescriptor apply(SegmentFiles segment, Rows rows, BuildOptions options) {
    SegmentDescriptor before = segment.descriptor();
    StorageDirectory directory = segment.directory();
    Map<String, FileChecksum> files = new TreeMap<>(before.files());
    Map<String, String> formats = new TreeMap<>();
    for (VectorField field : segment.schema().vectorFields()) {
      formats.put(field.name(), segment.format(field).name());
      if (NormsFile.isUsedBy(field)) {
        DenseColumn column = new RowVectors(rows, field).column();
        files.put(NormsFile.name(field), NormsFile.write(directory, before.uuid(), column));
      }
    }
    segment
        .schema()
        .sparseFields()
        .forEach(field -> formats.put(field.name(), IndexFormats.POSTINGS.name()));
    segment.textColumns().forEach(column -> formats.put(column.name(), IndexFormats.TEXT.name()));
    files.putAll(writeAttributes(segment, rows, options));
    SegmentDescriptor.Layout layout =
        new SegmentDescriptor.Layout(
            formats,
            rows.chunks().stream().map(RowChunk::rowCount).toList(),
            segment.version().id());
    // After the norms and attributes, so that damage which went into them is found.
    SegmentDescriptor unchecked = before.with(files, layout);
    for (String name : unchecked.files().keySet().stream().sorted().toList()) {
      // Attribute indexes of any size are left unread until a filter needs them.
      if (unchecked.checksum(name).length() >= LEAST_BYTES
          || name.equals(SegmentFiles.ATTRIBUTES)) {
        String beside = SegmentDescriptor.checksumsFile(name);
        files.put(
            beside,
            unchecked.blockChecksums(directory, name).write(directory, beside, before.uuid()));
      }
    }
    return before.with(files, layout);
  }

  private static Map<String, FileChecksum> writeAttributes(
      SegmentFiles segment, Rows rows, BuildOptions options) {
    SegmentDescriptor descriptor = segment.descriptor();
    IndexOutput output =
        new IndexOutput(segment.directory(), descriptor.uuid(), SegmentFiles.ATTRIBUTES_STEM);
    List<IndexedField> fields = AttributeChoice.of(segment.schema(), rows, descriptor.bytes());
    if (!fields.isEmpty()) {
      IndexFormats.ATTRIBUTES.write(ColumnKeys.ofAttributes(rows, fields), options, output);
    }
    return output.files();
  }
}
