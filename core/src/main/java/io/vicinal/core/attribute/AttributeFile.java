package io.vicinal.core.attribute;

import io.vicinal.core.io.BlockFile;
import io.vicinal.core.io.ChecksummedInput;
import io.vicinal.core.io.ChecksummedOutput;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FileHeader;
import io.vicinal.core.io.FileKind;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.RandomInput;
import io.vicinal.core.io.StorageDirectory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Writes and opens the file with the attribute indexes of a segment. Its directory comes last, so
 * that the writer holds one run at a time. It is described in docs/format/attributes.md:
 *
 * <pre>
 * header | runs (see {@link RunLayout}) | directory | position of the directory (long) | footer
 *
 * directory: rows (int) | count (int) | fields | zeros up to a multiple of 8
 * field:     kind (int) | length (int) | name (UTF-8) | count (int) | runs
 * run:       end row (int) | entries (int) | blocks (int) | bytes of separators (int)
 * </pre>
 */
final class AttributeFile {
  private static final FormatVersions VERSIONS = FormatVersions.only(1);

  private final ChecksummedInput input;
  private final RandomInput content;
  private final AttributeColumns columns;

  /** Where the next run of the directory begins. */
  private long next = FileHeader.LENGTH;

  private AttributeFile(ChecksummedInput input, RandomInput content, AttributeColumns columns) {
    this.input = input;
    this.content = content;
    this.columns = columns;
  }

  /**
   * Writes and syncs the file; its name is the caller's to sync.
   *
   * @param runs hands over the runs of a field, in the order of their rows
   */
  static void write(
      StorageDirectory directory,
      String name,
      UUID owner,
      AttributeColumns columns,
      BiConsumer<IndexedField, Consumer<SortedRun>> runs) {
    FileHeader header = new FileHeader(FileKind.ATTRIBUTES, VERSIONS.newest(), owner);
    try (ChecksummedOutput output = ChecksummedOutput.createFramed(directory, name, header)) {
      Map<IndexedField, List<RunLayout>> written = new LinkedHashMap<>();
      for (IndexedField field : columns.fields()) {
        List<RunLayout> layouts = new ArrayList<>();
        runs.accept(
            field,
            run -> {
              run.writeTo(output);
              layouts.add(run.layout());
            });
        written.put(field, layouts);
      }
      long position = output.position();
      output.putInt(columns.rows());
      output.putInt(written.size());
      written.forEach((field, layouts) -> writeField(output, field, layouts));
      output.align(Long.BYTES);
      output.putLong(position);
      output.finish();
    }
  }

  private static void writeField(
      ChecksummedOutput output, IndexedField field, List<RunLayout> runs) {
    byte[] name = field.reference().name().getBytes(StandardCharsets.UTF_8);
    output.putInt(code(field.kind()));
    output.putInt(name.length);
    output.putBytes(name, 0, name.length);
    output.putInt(runs.size());
    for (RunLayout run : runs) {
      output.putInt(run.endRow());
      output.putInt(run.entries());
      output.putInt(run.blocks());
      output.putInt(run.separatorBytes());
    }
  }

  /**
   * Reads the directory. The runs are read through the block cache while the file is open.
   *
   * @throws DamagedFileException if it is not the file of these columns
   */
  static Map<IndexedField, List<SortedRun>> open(
      BlockFile file, UUID owner, AttributeColumns columns) {
    ChecksummedInput input = ChecksummedInput.open(file, FileKind.ATTRIBUTES, VERSIONS);
    input.header().requireOwner(input.location(), owner);
    return new AttributeFile(input, file.cached(), columns).readDirectory();
  }

  private Map<IndexedField, List<SortedRun>> readDirectory() {
    long end = input.position() + input.remaining();
    check(end % Long.BYTES == 0, "a multiple of 8 bytes", end + " bytes");
    long position = content.getLong(end - Long.BYTES);
    input.pass(position - input.position());
    int rows = input.getInt();
    check(rows == columns.rows(), columns.rows() + " rows", rows + " rows");
    Map<IndexedField, List<SortedRun>> fields = new LinkedHashMap<>();
    for (int left = input.getInt(); left > 0; left--) {
      IndexedField field = readField();
      check(!fields.containsKey(field), "each attribute once", field.reference() + " twice");
      fields.put(field, readRuns());
    }
    check(next == position, "runs up to byte " + position, "runs up to byte " + next);
    input.align(Long.BYTES);
    input.skip(Long.BYTES);
    input.finish();
    return fields;
  }

  private IndexedField readField() {
    int kind = input.getInt();
    int length = input.getInt();
    input.requireRemaining(length);
    byte[] bytes = new byte[length];
    input.getBytes(bytes, 0, length);
    String name = new String(bytes, StandardCharsets.UTF_8);
    return columns.fields().stream()
        .filter(field -> code(field.kind()) == kind && field.reference().name().equals(name))
        .findFirst()
        .orElseThrow(
            () -> damaged("an attribute of the segment", "'" + name + "' of kind " + kind));
  }

  private List<SortedRun> readRuns() {
    List<SortedRun> runs = new ArrayList<>();
    int row = 0;
    for (int left = input.getInt(); left > 0; left--) {
      RunLayout run =
          new RunLayout(row, input.getInt(), input.getInt(), input.getInt(), input.getInt());
      if (run.endRow() <= row || (run.entries() | run.blocks() | run.separatorBytes()) < 0) {
        throw damaged("a run of the rows from " + row + " on", run.toString());
      }
      runs.add(new SortedRun(run, content, next));
      next += run.bytes();
      row = run.endRow();
    }
    check(row == columns.rows(), "runs of " + columns.rows() + " rows", "runs of " + row);
    return List.copyOf(runs);
  }

  private static int code(IndexedField.Kind kind) {
    return switch (kind) {
      case VALUE -> 1;
      case ELEMENTS -> 2;
    };
  }

  private void check(boolean legal, String expected, String found) {
    if (!legal) {
      throw damaged(expected, found);
    }
  }

  private DamagedFileException damaged(String expected, String found) {
    return new DamagedFileException(input.location(), input.position(), expected, found);
  }
}
