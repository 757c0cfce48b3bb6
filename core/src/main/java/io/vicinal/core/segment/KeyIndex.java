package io.vicinal.core.segment;

import io.vicinal.api.IdType;
import io.vicinal.core.io.BlockFile;
import io.vicinal.core.io.ChecksummedInput;
import io.vicinal.core.io.ChecksummedOutput;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.FileHeader;
import io.vicinal.core.io.FileKind;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.RandomInput;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.key.Keys;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the rows of a sealed segment by key, in sorted {@link Keys} that each have a row. They are
 * on the heap, or read from their file through the block cache. Thread safe.
 *
 * <p>The file is described in docs/format/keys.md:
 *
 * <pre>
 * header | id type (int) | count n (int) | n keys (long), ascending | n rows (int) | footer
 * </pre>
 */
public final class KeyIndex {
  /** The name of the file in a segment's directory. */
  public static final String FILE = "keys.idx";

  static final int ID_TYPE_OFFSET = FileHeader.LENGTH;
  static final int COUNT_OFFSET = ID_TYPE_OFFSET + Integer.BYTES;
  static final int KEYS_OFFSET = COUNT_OFFSET + Integer.BYTES;

  private static final FormatVersions VERSIONS = FormatVersions.only(1);

  /** Then a search bisects, so that keys in clusters cost only so many reads more. */
  private static final int MOST_INTERPOLATIONS = 8;

  private final int size;
  private final IntToLongFunction keys;
  private final IntUnaryOperator rows;

  /** Null until the first lookup, so that opening the file reads no entry. */
  private volatile @Nullable Bounds bounds;

  private record Bounds(long least, long greatest) {}

  private KeyIndex(int size, IntToLongFunction keys, IntUnaryOperator rows) {
    this.size = size;
    this.keys = keys;
    this.rows = rows;
  }

  private KeyIndex(long[] keys, int[] rows) {
    this(keys.length, entry -> keys[entry], entry -> rows[entry]);
  }

  /** An index of these keys, in any order; {@code rows[i]} is the row of {@code keys[i]}. */
  public static KeyIndex of(long[] keys, int[] rows) {
    Integer[] order = new Integer[keys.length];
    Arrays.setAll(order, i -> i);
    Arrays.sort(
        order,
        (a, b) ->
            keys[a] != keys[b]
                ? Long.compare(keys[a], keys[b])
                : Integer.compare(rows[a], rows[b]));
    long[] sortedKeys = new long[keys.length];
    int[] sortedRows = new int[keys.length];
    for (int i = 0; i < keys.length; i++) {
      sortedKeys[i] = keys[order[i]];
      sortedRows[i] = rows[order[i]];
    }
    return new KeyIndex(sortedKeys, sortedRows);
  }

  /** The number of keys. */
  public int size() {
    return size;
  }

  /**
   * The position of the first entry with that key, or -1.
   *
   * <p>Hashes and counters are spread evenly, so interpolation finds them in a few reads.
   */
  public int first(long key) {
    if (size == 0) {
      return -1;
    }
    Bounds known = bounds;
    if (known == null) {
      known = new Bounds(key(0), key(size - 1));
      bounds = known;
    }
    long lowKey = known.least();
    long highKey = known.greatest();
    if (key <= lowKey || key > highKey) {
      return key == lowKey ? 0 : -1;
    }
    int low = 0;
    int high = size - 1;
    // The key is above that at low, and not above that at high.
    for (int reads = 0; high - low > 1; reads++) {
      double share =
          reads < MOST_INTERPOLATIONS ? ((double) key - lowKey) / ((double) highKey - lowKey) : 0.5;
      int middle = low + Math.max(1, Math.min(high - low - 1, (int) (share * (high - low))));
      long found = key(middle);
      if (found < key) {
        low = middle;
        lowKey = found;
      } else {
        high = middle;
        highKey = found;
      }
    }
    return highKey == key ? high : -1;
  }

  /** The position of the next entry with the same key, or -1. */
  public int next(int position) {
    int next = position + 1;
    return next < size && key(next) == key(position) ? next : -1;
  }

  /** The key of an entry; entries are in the order of their keys. */
  public long key(int position) {
    return keys.applyAsLong(position);
  }

  /** The row of an entry. */
  public int row(int position) {
    return rows.applyAsInt(position);
  }

  /** Writes and syncs the file; its name is the caller's to sync. */
  FileChecksum write(StorageDirectory directory, IdType idType, UUID owner) {
    return write(directory, idType, owner, size, this::forEach);
  }

  /** Takes the entries of an index in their order. */
  interface EntryVisitor {
    void visit(long key, int row);
  }

  void forEach(EntryVisitor visitor) {
    for (int entry = 0; entry < size; entry++) {
      visitor.visit(key(entry), row(entry));
    }
  }

  /**
   * Writes an index of so many sorted entries, which need not be in memory. It asks for the entries
   * twice.
   */
  static FileChecksum write(
      StorageDirectory directory,
      IdType idType,
      UUID owner,
      int count,
      Consumer<EntryVisitor> entries) {
    FileHeader header = new FileHeader(FileKind.KEYS, VERSIONS.newest(), owner);
    try (ChecksummedOutput output = ChecksummedOutput.createFramed(directory, FILE, header)) {
      output.putInt(code(idType));
      output.putInt(count);
      entries.accept((key, row) -> output.putLong(key));
      entries.accept((key, row) -> output.putInt(row));
      output.finish();
      return output.fileChecksum();
    }
  }

  /**
   * Reads the file to the heap, and checks that it is one of a segment with so many rows.
   *
   * @throws DamagedFileException when it is not
   */
  static KeyIndex read(StorageDirectory directory, IdType idType, UUID owner, int rowCount) {
    try (ChecksummedInput input = ChecksummedInput.open(directory, FILE, FileKind.KEYS, VERSIONS)) {
      int count = readCount(input, idType, owner, rowCount);
      long[] keys = new long[count];
      int[] rows = new int[count];
      input.getLongs(keys, 0, count);
      input.getInts(rows, 0, count);
      input.finish();
      for (int i = 0; i < count; i++) {
        boolean ascending = i == 0 || keys[i - 1] <= keys[i];
        boolean known = rows[i] >= 0 && rows[i] < rowCount;
        // Words for each of a million rows would take seconds.
        if (!ascending || !known) {
          check(input, ascending, "ascending keys", "key " + keys[i]);
          check(input, known, "rows < " + rowCount, "row " + rows[i]);
        }
      }
      return new KeyIndex(keys, rows);
    }
  }

  /** As {@link #read}, but entries are read when they are needed, while the file is open. */
  static KeyIndex open(BlockFile file, IdType idType, UUID owner, int rowCount) {
    ChecksummedInput input = ChecksummedInput.open(file, FileKind.KEYS, VERSIONS);
    int count = readCount(input, idType, owner, rowCount);
    long keys = input.pass((long) count * Long.BYTES);
    long rows = input.pass((long) count * Integer.BYTES);
    input.finish();
    RandomInput entries = file.cached();
    return new KeyIndex(
        count,
        entry -> entries.getLong(keys + (long) entry * Long.BYTES),
        entry -> entries.getInt(rows + (long) entry * Integer.BYTES));
  }

  private static int readCount(ChecksummedInput input, IdType idType, UUID owner, int rowCount) {
    input.header().requireOwner(input.location(), owner);
    int type = input.getInt();
    int count = input.getInt();
    check(input, type == code(idType), "id type " + code(idType), "id type " + type);
    check(input, count >= 0 && count <= rowCount, "0.." + rowCount + " keys", count + " keys");
    input.requireRemaining((long) count * (Long.BYTES + Integer.BYTES));
    return count;
  }

  private static int code(IdType idType) {
    return switch (idType) {
      case INT64 -> 1;
      case STRING -> 2;
    };
  }

  private static void check(ChecksummedInput input, boolean legal, String expected, String found) {
    if (!legal) {
      throw new DamagedFileException(input.location(), input.position(), expected, found);
    }
  }

  /**
   * Compares the entries with the rows of a segment.
   *
   * @param mustFind the rows that must have an entry
   */
  public Optional<String> firstFault(int rows, IntToLongFunction keyOf, IntPredicate mustFind) {
    BitSet found = new BitSet();
    for (int entry = 0; entry < size(); entry++) {
      int row = row(entry);
      if (row < 0 || row >= rows) {
        return Optional.of("a key leads to row " + row + " of " + rows);
      }
      if (entry > 0 && key(entry - 1) > key(entry)) {
        return Optional.of("the key of row " + row + " is out of order");
      }
      if (keyOf.applyAsLong(row) != key(entry)) {
        return Optional.of("the key of row " + row + " is not that of its id");
      }
      if (found.get(row)) {
        return Optional.of("row " + row + " has two keys");
      }
      found.set(row);
    }
    return IntStream.range(0, rows)
        .filter(row -> !found.get(row) && mustFind.test(row))
        .mapToObj(row -> "row " + row + " is live and has no key")
        .findFirst();
  }
}
