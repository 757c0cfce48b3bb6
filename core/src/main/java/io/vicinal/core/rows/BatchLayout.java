package io.vicinal.core.rows;

import io.vicinal.api.Attribute;
import io.vicinal.core.io.BlockFile;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.apache.arrow.flatbuf.RecordBatch;
import org.apache.arrow.vector.TypeLayout;
import org.apache.arrow.vector.ipc.message.ArrowBlock;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * Says where the buffers of a record batch are in its file, so that a few rows can be read or
 * announced without loading the batch. Immutable.
 */
final class BatchLayout {
  /** A {@link PartialCopy} reads whole pages, which do not begin where the file's blocks do. */
  private static final int PAGE_BYTES = PartialCopy.PAGE_BYTES;

  /** A buffer with more bytes a row would take too much of the block cache. */
  static final int NARROW_BYTES = 32;

  /** The place of the ids among the columns. */
  private static final int IDS = 1;

  private final BlockFile file;
  private final ArrowBlock block;
  private final List<Field> columns;
  private final long rows;

  /** The first buffer of each column, and the number of all. */
  private final int[] firsts;

  // Of each buffer. A column has its validity, its offsets and its values, then its children's.
  private final long[] starts;
  private final long[] ends;

  BatchLayout(BlockFile file, ArrowBlock block, Schema stored, RecordBatch header) {
    this.file = file;
    this.block = block;
    this.columns = stored.getFields();
    this.firsts = new int[columns.size() + 1];
    this.rows = header.length();
    for (int i = 0; i < columns.size(); i++) {
      firsts[i + 1] = firsts[i] + bufferCount(columns.get(i));
    }
    this.starts = new long[header.buffersLength()];
    this.ends = new long[starts.length];
    long body = block.getOffset() + block.getMetadataLength();
    for (int i = 0; i < starts.length; i++) {
      starts[i] = body + header.buffers(i).offset();
      ends[i] = starts[i] + header.buffers(i).length();
    }
  }

  /** Finds the buffers of the ids. */
  CachedColumn locateIds() {
    return locate(IDS);
  }

  /** The same of a stored column of vectors. */
  CachedColumn locate(String name) {
    int place = placeOf(name);
    if (place < 0) {
      throw new IllegalStateException("no column '" + name + "' in " + columns);
    }
    return locate(place);
  }

  private CachedColumn locate(int place) {
    Field column = columns.get(place);
    long offsets = hasOffsets(column) ? starts[firsts[place] + 1] : -1;
    int width = column.getChildren().isEmpty() ? 0 : bits(column.getChildren().get(0)) / Byte.SIZE;
    return new CachedColumn(file, offsets, starts[firsts[place + 1] - 1], width);
  }

  /** Whether its buffers begin at multiples of 8, which those of an uploaded file may not. */
  boolean isAligned() {
    return Arrays.stream(starts).allMatch(start -> start % Long.BYTES == 0);
  }

  /** Finds the column of an attribute, if it has one without children and with validity bits. */
  Optional<CachedAttribute> locateFlat(String name, Attribute attribute) {
    int place = placeOf(name);
    if (place < 0 || columns.get(place).getType().isComplex()) {
      return Optional.empty();
    }
    boolean hasOffsets = hasOffsets(columns.get(place));
    int validity = firsts[place];
    int values = firsts[place + 1] - 1;
    if ((ends[validity] - starts[validity]) * Byte.SIZE < rows) {
      return Optional.empty();
    }
    return Optional.of(
        new CachedAttribute(
            attribute,
            file.cached(),
            starts[validity],
            hasOffsets ? starts[validity + 1] : -1,
            starts[values],
            hasOffsets ? 0 : bits(columns.get(place)),
            ends[values] - starts[values] <= NARROW_BYTES * rows));
  }

  /** −1 of a column that the collection has got since the batch was written. */
  private int placeOf(String name) {
    int place = columns.size() - 1;
    while (place >= 0 && !columns.get(place).getName().equals(name)) {
      place--;
    }
    return place;
  }

  /** Where each buffer of offsets ends. Arrow reads the last offset when it loads a column. */
  LongStream offsetEnds() {
    LongStream.Builder found = LongStream.builder();
    addOffsetEnds(columns, 0, found);
    return found.build();
  }

  private void addOffsetEnds(List<Field> fields, int first, LongStream.Builder found) {
    int buffer = first;
    for (Field field : fields) {
      if (hasOffsets(field)) {
        found.add(ends[buffer + 1]);
      }
      addOffsetEnds(field.getChildren(), buffer + ownBuffers(field), found);
      buffer += bufferCount(field);
    }
  }

  /** Announces what loading the batch reads: its header and its last offsets. */
  void prefetchLoad() {
    prefetch(block.getOffset(), block.getOffset() + block.getMetadataLength());
    offsetEnds().forEach(end -> prefetch(end - 1, end));
  }

  /** Announces all of its ids. */
  void prefetchIds() {
    prefetch(starts[firsts[IDS]], ends[firsts[IDS + 1] - 1]);
  }

  /** See {@link RowGroup#prefetch}. */
  void prefetch(List<Field> wanted, int from, int to, int step) {
    for (Field column : wanted) {
      int place = placeOf(column.getName());
      if (place >= 0) {
        prefetch(columns.get(place), firsts[place], from, to, step);
      }
    }
  }

  /** Reads so many levels of offsets, and announces the buffers that they lead to. */
  private void prefetch(Field field, int buffer, long from, long to, int levels) {
    if (from == to) {
      return;
    }
    int next = buffer + ownBuffers(field);
    if (levels == 0) {
      prefetch(starts[buffer] + from / Byte.SIZE, starts[buffer] + to / Byte.SIZE + 1);
    }
    if (hasOffsets(field)) {
      long first = starts[buffer + 1] + from * Integer.BYTES;
      long last = starts[buffer + 1] + to * Integer.BYTES;
      if (levels == 0) {
        prefetch(first, last + Integer.BYTES);
      } else if (!field.getChildren().isEmpty()) {
        prefetch(field.getChildren().get(0), next, offset(first), offset(last), levels - 1);
      } else if (levels == 1) {
        prefetch(starts[buffer + 2] + offset(first), starts[buffer + 2] + offset(last));
      }
    } else if (field.getType().isComplex()) {
      int width = field.getType() instanceof ArrowType.FixedSizeList list ? list.getListSize() : 1;
      for (Field child : field.getChildren()) {
        prefetch(child, next, from * width, to * width, levels);
        next += bufferCount(child);
      }
    } else if (levels == 0) {
      long bits = bits(field);
      prefetch(
          starts[buffer + 1] + from * bits / Byte.SIZE,
          starts[buffer + 1] + to * bits / Byte.SIZE + 1);
    }
  }

  private int offset(long position) {
    return file.cached().getInt(position);
  }

  private void prefetch(long from, long to) {
    long start = block.getOffset();
    long pages = (to - start + PAGE_BYTES - 1) / PAGE_BYTES;
    file.cached()
        .prefetch(
            from - (from - start) % PAGE_BYTES,
            Math.min(file.length(), start + pages * PAGE_BYTES));
  }

  private static boolean hasOffsets(Field field) {
    ArrowType type = field.getType();
    return type instanceof ArrowType.Utf8
        || type instanceof ArrowType.Binary
        || type instanceof ArrowType.List
        || type instanceof ArrowType.Map;
  }

  /** Of a value of fixed size. */
  private static int bits(Field field) {
    return TypeLayout.getTypeLayout(field.getType()).getBufferLayouts().get(1).getTypeBitWidth();
  }

  private static int ownBuffers(Field field) {
    return TypeLayout.getTypeBufferCount(field.getType());
  }

  private static int bufferCount(Field field) {
    int count = ownBuffers(field);
    for (Field child : field.getChildren()) {
      count += bufferCount(child);
    }
    return count;
  }
}
