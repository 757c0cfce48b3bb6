package io.vicinal.core.io;

import static io.vicinal.core.io.BlockChecksums.BLOCK_BYTES;

import io.vicinal.api.VicinalException;
import io.vicinal.core.memory.BlockCache;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads ranges of a file that never changes, and verifies each block before its first use. It is
 * mapped where its directory allows that, and otherwise read by position, as encrypted and remote
 * files are.
 *
 * <p>A mapping shows whatever is on the disk now, so there are three ways to read:
 *
 * <ul>
 *   <li>{@link #read} copies a range, and verifies it every time.
 *   <li>{@link #cached} reads such copies from the block cache. It suits what decides about data.
 *   <li>{@link #inPlace} reads the mapping, and verifies a block only once. It suits searches.
 * </ul>
 *
 * <p>A fault in a mapping makes the operating system read far ahead. So a file of which searches
 * need scattered pages is opened {@linkplain #openPositional for positional reads} too.
 *
 * <p>The file may be deleted while it is open. Thread safe, but nothing may be read after {@link
 * #close}.
 */
public final class BlockFile implements ReadableFile {
  /** So many consecutive blocks are read at once. */
  private static final int RUN_BLOCKS = 4;

  /** The reads of one handle take turns, so a large file has a handle for so many bytes. */
  private static final long HANDLE_BYTES = 4 << 20;

  private static final int MOST_HANDLES = 16;

  private static final ThreadLocal<byte[]> RUN =
      ThreadLocal.withInitial(() -> new byte[RUN_BLOCKS * BLOCK_BYTES]);

  private final String location;
  private final boolean isRemote;
  private final BlockChecksums checksums;
  private final BlockCache cache;
  private final Function<DamagedFileException, VicinalException> report;

  private final @Nullable MappedFile mapping;

  /** For positional reads; none if blocks are copied from the mapping. */
  private final List<ReadableFile> handles;

  /** A bit for each block that was verified. Written without a lock: a lost bit costs one CRC. */
  private final int[] verified;

  private volatile @Nullable CachedInput cached;

  /** Of every reader through the block cache; guarded by this object's monitor. */
  private final List<BlockCache.Blocks<?>> cachedBlocks = new ArrayList<>();

  private BlockFile(
      String location,
      boolean isRemote,
      List<ReadableFile> handles,
      @Nullable MappedFile mapping,
      BlockChecksums checksums,
      BlockCache cache,
      Function<DamagedFileException, VicinalException> report) {
    this.location = location;
    this.isRemote = isRemote;
    this.checksums = checksums;
    this.cache = cache;
    this.report = report;
    this.mapping = mapping;
    this.handles = List.copyOf(handles);
    this.verified = new int[BlockChecksums.blocks(checksums.length()) / Integer.SIZE + 1];
    Arrays.fill(verified, checksums.isStored() ? 0 : -1);
  }

  /**
   * Opens a file, and reads nothing of it.
   *
   * @param report is told of damage that a later read finds, and returns the error to throw
   * @throws DamagedFileException if it is missing, or has another length than its checksums
   */
  public static BlockFile open(
      StorageDirectory directory,
      String name,
      BlockChecksums checksums,
      BlockCache cache,
      Function<DamagedFileException, VicinalException> report) {
    return open(directory, name, checksums, cache, report, directory.mapsFiles() ? 0 : 1);
  }

  /**
   * As {@link #open}, but only {@link #inPlace} uses the mapping, and threads read side by side.
   */
  public static BlockFile openPositional(
      StorageDirectory directory,
      String name,
      BlockChecksums checksums,
      BlockCache cache,
      Function<DamagedFileException, VicinalException> report) {
    int handles = (int) Math.min(MOST_HANDLES, 1 + checksums.length() / HANDLE_BYTES);
    return open(directory, name, checksums, cache, report, handles);
  }

  /** All handles now, since the file may be deleted later. */
  private static BlockFile open(
      StorageDirectory directory,
      String name,
      BlockChecksums checksums,
      BlockCache cache,
      Function<DamagedFileException, VicinalException> report,
      int handleCount) {
    ReadableFile file = directory.open(name);
    List<ReadableFile> all = new ArrayList<>(List.of(file));
    int kept = 0;
    try {
      long length = file.length();
      if (length != checksums.length()) {
        throw new DamagedFileException(
            file.location(), 0, checksums.length() + " bytes", length + " bytes");
      }
      while (all.size() < handleCount) {
        all.add(directory.open(name));
      }
      MappedFile mapping = directory.mapsFiles() ? new MappedFile(file, length) : null;
      kept = handleCount;
      return new BlockFile(
          file.location(),
          directory.isRemote(),
          all.subList(0, kept),
          mapping,
          checksums,
          cache,
          report);
    } finally {
      all.subList(kept, all.size()).forEach(ReadableFile::close);
    }
  }

  @Override
  public String location() {
    return location;
  }

  @Override
  public long length() {
    return checksums.length();
  }

  /** See {@link StorageDirectory#isRemote}. */
  public boolean isRemote() {
    return isRemote;
  }

  /** Whether it is mapped. */
  public boolean isMapped() {
    return mapping != null;
  }

  /** Whether {@link #read} and {@link #verify} leave its mapping alone. */
  public boolean isPositional() {
    return !handles.isEmpty();
  }

  /** Whether it was read whole when it was opened, since it has no stored checksums. */
  public boolean wasReadWhole() {
    return !checksums.isStored();
  }

  /** The checksums by which the blocks are verified. */
  public BlockChecksums checksums() {
    return checksums;
  }

  @Override
  public void read(long position, ByteBuffer target) {
    if (position < 0 || target.remaining() > length() - position) {
      throw new DamagedFileException(
          location, position, target.remaining() + " more bytes", (length() - position) + " bytes");
    }
    prefetch(position, position + target.remaining());
    for (long next = position; target.hasRemaining(); ) {
      int skipped = (int) (next % BLOCK_BYTES);
      int count = Math.min(target.remaining(), RUN_BLOCKS * BLOCK_BYTES - skipped);
      int blocks = BlockChecksums.blocks((long) skipped + count);
      target.put(load((int) (next / BLOCK_BYTES), blocks), skipped, count);
      next += count;
    }
  }

  /** As {@link #read}, for little-endian integers that fill at most one run from its start. */
  void readLongs(long position, long[] into) {
    int bytes = into.length * Long.BYTES;
    prefetch(position, position + bytes);
    byte[] copy = load((int) (position / BLOCK_BYTES), BlockChecksums.blocks(bytes));
    ByteBuffer.wrap(copy).order(ByteOrder.LITTLE_ENDIAN).asLongBuffer().get(into);
  }

  /**
   * Announces the checksums of the range too, which would otherwise be a round trip of their own.
   */
  @Override
  public void prefetch(long from, long to) {
    long end = Math.min(to, length());
    if (isRemote && from < end) {
      checksums.prefetch(from, end);
      handles.get(0).prefetch(from, end);
    }
  }

  /** Copies and verifies a range into memory outside the heap, which the caller closes. */
  @Override
  public MappedRegion map(long position, long length) {
    return MappedRegion.copyOf(this, position, length);
  }

  /**
   * Verifies the bytes {@code from} to {@code to − 1} as they are now.
   *
   * @param seen the blocks to skip, to which these are added
   * @param origin a position in the block that has the first bit of {@code seen}
   */
  public void verify(long from, long to, BitSet seen, long origin) {
    int first = (int) (origin / BLOCK_BYTES);
    for (int block = (int) (from / BLOCK_BYTES); (long) block * BLOCK_BYTES < to; block++) {
      if (!seen.get(block - first)) {
        load(block, 1);
        seen.set(block - first);
      }
    }
  }

  /**
   * Verifies a few bytes of a mapped file as they are now, by comparing them with their copy in the
   * block cache. Where the same blocks come again and again, that is faster than a checksum.
   */
  public void verifyByCopy(long from, int count) {
    byte[] expected = new byte[count];
    cached().getBytes(from, expected, count);
    byte[] found = expected.clone();
    try {
      copy(from, found, count);
      if (!Arrays.equals(found, expected)) {
        verify(from, from + count, new BitSet(), from);
      }
    } catch (InternalError e) {
      throw report.apply(new DamagedFileException(location, from, count + " bytes", unreadable(e)));
    }
  }

  /** Verifies those blocks of the bytes {@code from} to {@code to − 1} that never were. */
  public void verifyOnce(long from, long to) {
    for (int block = (int) (from / BLOCK_BYTES); (long) block * BLOCK_BYTES < to; block++) {
      if (!isVerified(block)) {
        load(block, 1);
      }
    }
  }

  /** Whether {@link #verifyOnce} would read nothing. */
  boolean isVerified(long from, long to) {
    for (int block = (int) (from / BLOCK_BYTES); (long) block * BLOCK_BYTES < to; block++) {
      if (!isVerified(block)) {
        return false;
      }
    }
    return true;
  }

  private boolean isVerified(int block) {
    return (verified[block / Integer.SIZE] & (1 << block)) != 0;
  }

  /** Returns a verified copy of some blocks, which is valid until this thread loads others. */
  private byte[] load(int first, int blocks) {
    // First, since a stored checksum may have to be loaded itself.
    int[] expected = new int[blocks];
    Arrays.setAll(expected, i -> checksums.of(first + i));
    long start = (long) first * BLOCK_BYTES;
    int length = (int) Math.min((long) blocks * BLOCK_BYTES, length() - start);
    byte[] copy = RUN.get();
    try {
      copy(start, copy, length);
      int wrong = firstWrong(copy, length, expected);
      if (wrong >= 0 && isRemote) {
        // The copy may be from before a repair, or have been spoiled on its way.
        handles.get(0).dropCopies(start);
        copy(start, copy, length);
        wrong = firstWrong(copy, length, expected);
      }
      if (wrong >= 0) {
        int count = Math.min(BLOCK_BYTES, length - wrong * BLOCK_BYTES);
        int found = BlockChecksums.crc32c(copy, wrong * BLOCK_BYTES, count);
        long at = start + (long) wrong * BLOCK_BYTES;
        throw damaged(at, expected[wrong], new FileChecksum(count, found).toString());
      }
      for (int block = first; block < first + blocks; block++) {
        verified[block / Integer.SIZE] |= 1 << block;
      }
    } catch (InternalError e) {
      // The JVM throws this some time after a page could not be read, perhaps during the report.
      throw damaged(start, expected[0], unreadable(e));
    }
    return copy;
  }

  /** The first block of a copy that lacks its checksum, or −1. */
  private static int firstWrong(byte[] copy, int length, int[] expected) {
    for (int i = 0; i < expected.length; i++) {
      int count = Math.min(BLOCK_BYTES, length - i * BLOCK_BYTES);
      if (BlockChecksums.crc32c(copy, i * BLOCK_BYTES, count) != expected[i]) {
        return i;
      }
    }
    return -1;
  }

  /** A copy, because the JVM survives an unreadable page here but not in its CRC32C routine. */
  private void copy(long start, byte[] into, int count) {
    if (handles.isEmpty()) {
      // If a page is unreadable, an earlier copy of the blocks must not pass for it.
      into[count - 1]++;
      Objects.requireNonNull(mapping).getBytes(start, into, count);
      return;
    }
    try {
      handles
          .get((int) (Thread.currentThread().getId() % handles.size()))
          .read(start, ByteBuffer.wrap(into, 0, count));
    } catch (DamagedFileException e) {
      throw report.apply(e);
    }
  }

  private static String unreadable(InternalError e) {
    return "a truncated file or a disk error: " + e.getMessage();
  }

  private VicinalException damaged(long start, int checksum, String found) {
    handles.forEach(handle -> handle.dropCopies(start));
    String expected = "a block with CRC32C " + HexFormat.of().toHexDigits(checksum);
    return report.apply(new DamagedFileException(location, start, expected, found));
  }

  /** Reads verified copies of its blocks, which later damage to the file does not reach. */
  public CachedInput cached() {
    CachedInput known = cached;
    return known == null ? startCaching() : known;
  }

  private synchronized CachedInput startCaching() {
    if (cached == null) {
      cached = new CachedInput(this, cache);
      cachedBlocks.add(cached.blocks());
    }
    return cached;
  }

  /**
   * As {@link #inPlace}, for 64-bit integers. Without a mapping, each reader caches copies of its
   * own.
   */
  public synchronized LongInput newLongInput() {
    if (mapping != null) {
      return new MappedLongs(this, mapping);
    }
    CachedLongs longs = new CachedLongs(this, cache);
    cachedBlocks.add(longs.blocks());
    return longs;
  }

  /** Reads the mapping without a copy; as {@link #cached} if there is none. */
  public RandomInput inPlace() {
    if (mapping == null) {
      return cached();
    }
    return wasReadWhole() ? mapping : new FirstUse(mapping);
  }

  /** The heap that it takes until it is closed. */
  public long fixedBytes() {
    return checksums.memoryBytes() + (long) verified.length * Integer.BYTES;
  }

  /** The heap that its cached blocks take at present. */
  public synchronized long cachedBytes() {
    return cachedBlocks.stream().mapToLong(BlockCache.Blocks::cachedBytes).sum();
  }

  /** Gives back the memory of its cached blocks. */
  public synchronized void evict() {
    cachedBlocks.forEach(BlockCache.Blocks::evict);
  }

  @Override
  public void close() {
    evict();
    if (mapping != null) {
      mapping.close();
    }
    handles.forEach(ReadableFile::close);
  }

  private final class FirstUse implements RandomInput {
    private final MappedFile memory;

    FirstUse(MappedFile memory) {
      this.memory = memory;
    }

    @Override
    public void getBytes(long position, byte[] into, int count) {
      verifyOnce(position, position + count);
      memory.getBytes(position, into, count);
    }

    @Override
    public int getInt(long position) {
      verifyOnce(position, position + Integer.BYTES);
      return memory.getInt(position);
    }

    @Override
    public long getLong(long position) {
      verifyOnce(position, position + Long.BYTES);
      return memory.getLong(position);
    }

    @Override
    public void getInts(long position, int[] into, int at, int count) {
      verifyOnce(position, position + (long) count * Integer.BYTES);
      memory.getInts(position, into, at, count);
    }
  }
}
