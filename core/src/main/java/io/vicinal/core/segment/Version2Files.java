package io.vicinal.core.segment;

import io.vicinal.api.VectorField;
import io.vicinal.core.attribute.IndexedField;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.DenseColumn;
import io.vicinal.core.index.IndexOutput;
import io.vicinal.core.io.BlockChecksums;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.RowVectors;
import io.vicinal.core.rows.Rows;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Writes the files that only a segment of version 2 has: block checksums, the norms of cosine
 * fields and the indexes of attributes. All other files are the same in both versions.
 */
final class Version2Files {
  private Version2Files() {}

  /**
   * Writes and syncs the files.
   *
   * @param rows the rows of the segment
   * @param verified the block checksums that the caller has, by file name. Any other file that
   *     needs block checksums is read and verified
   * @return the descriptor that lists all files, which the caller writes
   */
  static SegmentDescriptor write(
      SegmentFiles segment, Rows rows, Map<String, BlockChecksums> verified, BuildOptions options) {
    SegmentDescriptor before = segment.descriptor();
    StorageDirectory directory = segment.directory();
    Map<String, FileChecksum> files = new TreeMap<>(before.files());
    Map<String, String> formats = new TreeMap<>();
    for (VectorField field : segment.schema().vectorFields()) {
      boolean hasIndex = before.files().keySet().containsAll(segment.names(field));
      formats.put(field.name(), (hasIndex ? segment.format(field) : IndexFormats.FLAT).name());
      if (NormsFile.isUsedBy(field)) {
        DenseColumn column = new RowVectors(rows, field).column();
        files.put(
            NormsFile.name(field),
            NormsFile.write(directory, before.uuid(), column, options.work()));
      }
    }
    segment
        .schema()
        .sparseFields()
        .forEach(field -> formats.put(field.name(), IndexFormats.POSTINGS.name()));
    segment.textColumns().forEach(column -> formats.put(column.name(), IndexFormats.TEXT.name()));
    IndexOutput attributes = writeAttributes(segment, rows, options);
    files.putAll(attributes.files());
    Map<String, BlockChecksums> blocks = new HashMap<>(verified);
    blocks.putAll(attributes.blockChecksums());
    SegmentDescriptor.Layout layout =
        new SegmentDescriptor.Layout(
            formats,
            rows.rowGroups().stream().map(RowGroup::rowCount).toList(),
            segment.version().id());

    // The files that were not verified are read last, so damage that went into an index is found.
    SegmentDescriptor unchecked = before.with(files, layout);
    for (String name : unchecked.files().keySet().stream().sorted().toList()) {
      // Attribute indexes of any size are left unread until a filter needs them.
      if (unchecked.checksum(name).length() >= SegmentVersions.LEAST_BYTES
          || name.equals(SegmentFiles.ATTRIBUTES)) {
        String beside = SegmentDescriptor.checksumsFile(name);
        BlockChecksums checksums =
            blocks.computeIfAbsent(name, file -> unchecked.blockChecksums(directory, file));
        files.put(beside, checksums.write(directory, beside, before.uuid()));
      }
    }
    return before.with(files, layout);
  }

  private static IndexOutput writeAttributes(
      SegmentFiles segment, Rows rows, BuildOptions options) {
    SegmentDescriptor descriptor = segment.descriptor();
    IndexOutput output =
        new IndexOutput(segment.directory(), descriptor.uuid(), SegmentFiles.ATTRIBUTES_STEM);
    List<IndexedField> fields = AttributeChoice.of(segment.schema(), rows, descriptor.bytes());
    if (!fields.isEmpty()) {
      IndexFormats.ATTRIBUTES.write(ColumnKeys.ofAttributes(rows, fields), options, output);
    }
    return output;
  }
}
