package io.vicinal.core.ivf;

import io.vicinal.api.VectorField;
import io.vicinal.core.index.DenseColumn;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.core.io.BlockFile;
import io.vicinal.core.io.CachedInput;
import io.vicinal.core.io.ChecksummedInput;
import io.vicinal.core.io.ChecksummedOutput;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FileHeader;
import io.vicinal.core.io.FileKind;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.LongInput;
import io.vicinal.core.vector.MetricCode;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Reads the file of an inverted index, and describes its bytes. Thread safe.
 *
 * <p>The file is described in docs/format/ivf.md:
 *
 * <pre>
 * header | rows, dimension, metric, lists (int) | seed (long) | centre | {@link ListTable}
 *        | padding | the {@link RowCode} of each slot | the slot of each ordinal (int)
 *        | in version 2: cells (int), {@link CellTable} | footer
 * </pre>
 */
final class IvfFile {
  private static final int WITHOUT_CELLS = IndexRevision.INITIAL.ivfVersion();
  private static final FormatVersions VERSIONS =
      new FormatVersions(WITHOUT_CELLS, IndexRevision.CELLS.ivfVersion());
  private static final int ALIGNMENT = 64;

  /** Of the lists. It bounds the heap that the centroids of an uploaded file can take. */
  private static final int LEAST_MEAN_ROWS = 128;

  /** The same of the cells. */
  private static final int LEAST_MEAN_CELL_ROWS = 8;

  private final CodeSpace space;
  private final ListTable table;
  private final CellTable cells;
  private final CellTable wholeLists;
  private final ListRanking ranking;
  private final boolean isRemote;
  private final LongInput codes;
  private final CachedInput slots;
  private final int codeLongs;
  private final long codesStart;
  private final long slotsStart;
  private final Object identity;

  private IvfFile(
      CodeSpace space,
      ListTable table,
      @Nullable CellTable cells,
      BlockFile file,
      long codesStart,
      long slotsStart) {
    this.space = space;
    this.table = table;
    this.wholeLists = CellTable.ofWholeLists(table);
    this.cells = cells == null ? wholeLists : cells;
    this.ranking = new ListRanking(space, table);
    this.identity = new Object();
    this.isRemote = file.isRemote();
    this.codes = file.newLongInput();
    this.slots = file.cached();
    this.codeLongs = RowCode.longs(space.bits());
    this.codesStart = codesStart;
    this.slotsStart = slotsStart;
  }

  private IvfFile(IvfFile same, CellTable cells) {
    this.space = same.space;
    this.table = same.table;
    this.wholeLists = same.wholeLists;
    this.ranking = same.ranking;
    this.identity = same.identity;
    this.isRemote = same.isRemote;
    this.codes = same.codes;
    this.slots = same.slots;
    this.codeLongs = same.codeLongs;
    this.codesStart = same.codesStart;
    this.slotsStart = same.slotsStart;
    this.cells = cells;
  }

  static FileHeader header(UUID owner, IndexRevision revision) {
    return new FileHeader(FileKind.IVF, revision.ivfVersion(), owner);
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

  /** Writes all between the slots and the footer. */
  static void writeCells(ChecksummedOutput output, List<long[]> cellCodes) {
    output.putInt(cellCodes.size());
    cellCodes.forEach(code -> output.putLongs(code, 0, code.length));
  }

  /**
   * Reads the centroids and the cells.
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
    long codeBytes = (long) column.size() * RowCode.longs(space.bits()) * Long.BYTES;
    long slotBytes = (long) column.size() * Integer.BYTES;
    // The lists and the cells of a remote file come in one round.
    long listsEnd = head.position() + ListTable.storedBytes(lists, space.bits());
    file.prefetch(head.position(), ChecksummedInput.readEnd(listsEnd));
    file.prefetch(listsEnd + codeBytes + slotBytes, file.length());
    ListTable table = ListTable.read(head, lists, space.bits(), column.size());
    head.align(ALIGNMENT);
    long codes = head.pass(codeBytes);
    long slots = head.pass(slotBytes);
    CellTable cells = null;
    if (head.header().version() != WITHOUT_CELLS) {
      int count = read(head, "cells", 0, lists + column.size() / LEAST_MEAN_CELL_ROWS);
      cells = CellTable.read(head, count, table, RowCode.longs(space.bits()));
    }
    head.finish();
    return new IvfFile(space, table, cells, file, codes, slots);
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

  CellTable cells() {
    return cells;
  }

  ListRanking ranking() {
    return ranking;
  }

  /** A view of this file in which each list is one cell. */
  IvfFile withWholeLists() {
    return new IvfFile(this, wholeLists);
  }

  /** Stands for this file in a cache, without keeping its centroids on the heap. */
  Object identity() {
    return identity;
  }

  boolean isRemote() {
    return isRemote;
  }

  /** Announces a read of the codes of a cell. */
  void prefetch(int cell) {
    codes.prefetch(position(cells.firstSlot(cell)), position(cells.firstSlot(cell + 1)));
  }

  /** Announces a read of the slot of an ordinal. */
  void prefetchSlot(int ordinal) {
    long position = slotsStart + (long) ordinal * Integer.BYTES;
    slots.prefetch(position, position + Integer.BYTES);
  }

  /** Whether the codes of a cell are in memory. */
  boolean isLoaded(int cell) {
    return codes.isLoaded(position(cells.firstSlot(cell)), position(cells.firstSlot(cell + 1)));
  }

  /** Has the codes of a cell in memory. */
  void load(int cell) {
    codes.load(position(cells.firstSlot(cell)), position(cells.firstSlot(cell + 1)));
  }

  /** The length of a code. */
  int codeLongs() {
    return codeLongs;
  }

  /** Copies the codes of so many slots to {@code into}, from {@code at} on. */
  void readCodes(int firstSlot, int count, long[] into, int at) {
    codes.getLongs(position(firstSlot), into, at, count * codeLongs);
  }

  /** Shows a copy of the next codes of a cell, from a row on. */
  void showCodes(int cell, int from, CodeRun run) {
    long[] copy = run.showCopy(cells.size(cell) - from);
    readCodes(cells.firstSlot(cell) + from, run.rows(), copy, 0);
  }

  /** Does {@link LongInput#touch} for the codes of some slots. */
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
