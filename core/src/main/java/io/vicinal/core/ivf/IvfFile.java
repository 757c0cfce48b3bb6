package io.vicinal.core.ivf;

import io.vicinal.api.VectorField;
import io.vicinal.core.index.DenseColumn;
import io.vicinal.core.io.BlockFile;
import io.vicinal.core.io.CachedInput;
import io.vicinal.core.io.CachedLongs;
import io.vicinal.core.io.ChecksummedInput;
import io.vicinal.core.io.ChecksummedOutput;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FileHeader;
import io.vicinal.core.io.FileKind;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.vector.MetricCode;
import java.util.UUID;

/**
 * Reads the file of an inverted index, and describes its bytes. Codes and slots are read through
 * the block cache. Thread safe.
 *
 * <p>The file is described in docs/format/ivf.md:
 *
 * <pre>
 * header | rows, dimension, metric, lists (int) | seed (long) | centre | {@link ListTable}
 *        | padding | the {@link RowCode} of each slot | the slot of each ordinal (int) | footer
 * </pre>
 */
final class IvfFile {
  private static final FormatVersions VERSIONS = FormatVersions.only(1);
  private static final int ALIGNMENT = 64;

  /** Of the lists. It bounds the heap that the centroids of an uploaded file can take. */
  private static final int LEAST_MEAN_ROWS = 128;

  private final CodeSpace space;
  private final ListTable table;
  private final boolean isRemote;
  private final CachedLongs codes;
  private final CachedInput slots;
  private final int codeLongs;
  private final long codesStart;
  private final long slotsStart;
  private final Object identity = new Object();

  private IvfFile(
      CodeSpace space, ListTable table, BlockFile file, long codesStart, long slotsStart) {
    this.space = space;
    this.table = table;
    this.isRemote = file.isRemote();
    this.codes = file.newCachedLongs();
    this.slots = file.cached();
    this.codeLongs = RowCode.longs(space.bits());
    this.codesStart = codesStart;
    this.slotsStart = slotsStart;
  }

  static FileHeader header(UUID owner) {
    return new FileHeader(FileKind.IVF, VERSIONS.newest(), owner);
  }

  /** Writes all between the header and the codes. */
  static void writeHead(ChecksummedOutput output, int rows, CodeSpace space, ListTable table) {
    output.putInt(rows);
    output.putInt(space.centre().length);
    output.putInt(MetricCode.of(space.metric().metric()));
    output.putInt(table.lists());
    output.putLong(space.seed());
    output.putFloats(space.centre(), 0, space.centre().length);
    table.writeTo(output);
    output.align(ALIGNMENT);
  }

  /**
   * Reads the centroids.
   *
   * @throws DamagedFileException if the file is no index of such a column
   */
  static IvfFile open(BlockFile file, UUID owner, DenseColumn column) {
    VectorField field = column.field();
    ChecksummedInput head = ChecksummedInput.open(file, FileKind.IVF, VERSIONS);
    head.header().requireOwner(head.location(), owner);
    read(head, "rows", column.size(), column.size());
    read(head, "dimension", field.dimension(), field.dimension());
    read(head, "metric", MetricCode.of(field.metric()), MetricCode.of(field.metric()));
    int lists = read(head, "lists", 0, 1 + column.size() / LEAST_MEAN_ROWS);
    long seed = head.getLong();
    float[] centre = new float[field.dimension()];
    head.getFloats(centre, 0, centre.length);
    CodeSpace space = new CodeSpace(field.metric(), centre, seed);
    ListTable table = ListTable.read(head, lists, space.bits(), column.size());
    head.align(ALIGNMENT);
    long codes = head.pass((long) column.size() * RowCode.longs(space.bits()) * Long.BYTES);
    long slots = head.pass((long) column.size() * Integer.BYTES);
    head.finish();
    return new IvfFile(space, table, file, codes, slots);
  }

  private static int read(ChecksummedInput head, String what, int least, int most) {
    long position = head.position();
    int found = head.getInt();
    if (found < least || found > most) {
      String expected = least == most ? "" + least : least + ".." + most;
      throw new DamagedFileException(head.location(), position, what + " " + expected, "" + found);
    }
    return found;
  }

  CodeSpace space() {
    return space;
  }

  ListTable table() {
    return table;
  }

  /** Stands for this file in a cache, without keeping its centroids on the heap. */
  Object identity() {
    return identity;
  }

  boolean isRemote() {
    return isRemote;
  }

  /** Announces a read of the codes of a list. */
  void prefetch(int list) {
    codes.prefetch(position(table.firstSlot(list)), position(table.firstSlot(list + 1)));
  }

  /** Announces a read of the slot of an ordinal. */
  void prefetchSlot(int ordinal) {
    long position = slotsStart + (long) ordinal * Integer.BYTES;
    slots.prefetch(position, position + Integer.BYTES);
  }

  /** Whether the codes of a list are in the cache. */
  boolean isLoaded(int list) {
    return codes.isLoaded(position(table.firstSlot(list)), position(table.firstSlot(list + 1)));
  }

  /** Has the codes of a list in the cache. */
  void load(int list) {
    codes.load(position(table.firstSlot(list)), position(table.firstSlot(list + 1)));
  }

  /** The length of a code. */
  int codeLongs() {
    return codeLongs;
  }

  /** Copies the codes of so many slots to {@code into}, from {@code at} on. */
  void readCodes(int firstSlot, int count, long[] into, int at) {
    codes.getLongs(position(firstSlot), into, at, count * codeLongs);
  }

  /** Shows the next codes of a list from a row on: at least one, and in place where it can. */
  void showCodes(int list, int from, CodeRun run) {
    int firstSlot = table.firstSlot(list) + from;
    long position = position(firstSlot);
    long[] block = codes.block(position);
    int whole = (block.length - CachedLongs.index(position)) / codeLongs;
    if (whole > 0) {
      run.show(block, CachedLongs.index(position), Math.min(table.size(list) - from, whole));
    } else {
      readCodes(firstSlot, 1, run.showCopy(1), 0);
    }
  }

  /** Does {@link CachedLongs#touch} for the codes of some slots. */
  long touchCodes(int[] some, int from, int to) {
    return codes.touch(codesStart, codeLongs, some, from, to);
  }

  /** Replaces so many ascending ordinals by their slots. */
  void toSlots(int[] ordinals, int count) {
    slots.gatherInts(slotsStart, ordinals, count);
  }

  int slot(int ordinal) {
    return slots.getInt(slotsStart + (long) ordinal * Integer.BYTES);
  }

  private long position(int slot) {
    return codesStart + (long) slot * codeLongs * Long.BYTES;
  }
}
