package io.vicinal.core.io;

import static io.vicinal.core.io.BlockChecksums.BLOCK_BYTES;

import io.vicinal.api.VicinalException;
import io.vicinal.core.memory.BlockCache;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads ranges of a file that never changes, and verifies each block before its first use. It is
 * mapped where its directory allows that, and otherwise read by position, as encrypted files are.
 *
 * <p>A mapping shows whatever is on the disk now, so there are three ways to read:
 *
 * <ul>
 *   <li>{@link #read} copies a range, and verifies it every time.
 *   <li>{@link #cached} reads such copies from the block cache. It suits what decides about data.
 *   <li>{@link #inPlace} reads the mapping, and verifies a block only once. It suits searches.
 * </ul>
 *
 * <p>The file may be deleted while it is open. Thread safe, but nothing may be read after {@link
 * #close}.
 */
public final class BlockFile implements ReadableFile {
  private static final ThreadLocal<byte[]> BLOCK =
      ThreadLocal.withInitial(() -> new byte[BLOCK_BYTES]);

  private final String location;
  private final BlockChecksums checksums;
  private final BlockCache cache;
  private final Function<DamagedFileException, VicinalException> report;

  /** Exactly one of these two is there. */
  private final @Nullable MappedFile mapping;

  private final @Nullable ReadableFile unmapped;

  /** A bit for each block that was verified. Written without a lock: a lost bit costs one CRC. */
  private final int[] verified;

  private volatile @Nullable CachedInput cached;

  private BlockFile(
      ReadableFile file,
      @Nullable MappedFile mapping,
      BlockChecksums checksums,
      BlockCache cache,
      Function<DamagedFileException, VicinalException> report) {
    this.location = file.location();
    this.checksums = checksums;
    this.cache = cache;
    this.report = report;
    this.mapping = mapping;
    this.unmapped = mapping == null ? file : null;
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
    ReadableFile file = directory.open(name);
    BlockFile opened = null;
    try {
      long length = file.length();
      if (length != checksums.length()) {
        throw new DamagedFileException(
            file.location(), 0, checksums.length() + " bytes", length + " bytes");
      }
      MappedFile mapping = directory.mapsFiles() ? new MappedFile(file, length) : null;
      opened = new BlockFile(file, mapping, checksums, cache, report);
      return opened;
    } finally {
      if (opened == null || opened.isMapped()) {
        file.close();
      }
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

  /** Whether it is mapped. */
  public boolean isMapped() {
    return mapping != null;
  }

  /** Whether it was read whole when it was opened, since it has no stored checksums. */
  public boolean wasReadWhole() {
    return !checksums.isStored();
  }

  @Override
  public void read(long position, ByteBuffer target) {
    if (position < 0 || target.remaining() > length() - position) {
      throw new DamagedFileException(
          location, position, target.remaining() + " more bytes", (length() - position) + " bytes");
    }
    for (long next = position; target.hasRemaining(); ) {
      int skipped = (int) (next % BLOCK_BYTES);
      int count = Math.min(target.remaining(), BLOCK_BYTES - skipped);
      target.put(load((int) (next / BLOCK_BYTES)), skipped, count);
      next += count;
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
        load(block);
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
      if ((verified[block / Integer.SIZE] & (1 << block)) == 0) {
        load(block);
      }
    }
  }

  /** Returns a verified copy of a block, which is valid until this thread loads another. */
  private byte[] load(int block) {
    // First, since a stored checksum may have to be loaded itself.
    int expected = checksums.of(block);
    long start = (long) block * BLOCK_BYTES;
    int count = (int) Math.min(BLOCK_BYTES, length() - start);
    byte[] copy = BLOCK.get();
    try {
      copy(start, copy, count);
      int found = BlockChecksums.crc32c(copy, 0, count);
      if (found != expected) {
        throw damaged(start, expected, new FileChecksum(count, found).toString());
      }
    } catch (InternalError e) {
      // The JVM throws this some time after a page could not be read, perhaps during the report.
      throw damaged(start, expected, unreadable(e));
    }
    verified[block / Integer.SIZE] |= 1 << block;
    return copy;
  }

  /** A copy, because the JVM survives an unreadable page here but not in its CRC32C routine. */
  private void copy(long start, byte[] into, int count) {
    if (mapping != null) {
      // If the page is unreadable, an earlier copy of the block must not pass for it.
      into[count - 1]++;
      mapping.getBytes(start, into, count);
      return;
    }
    try {
      Objects.requireNonNull(unmapped).read(start, ByteBuffer.wrap(into, 0, count));
    } catch (DamagedFileException e) {
      throw report.apply(e);
    }
  }

  private static String unreadable(InternalError e) {
    return "a truncated file or a disk error: " + e.getMessage();
  }

  private VicinalException damaged(long start, int checksum, String found) {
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
    }
    return cached;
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
    return cached == null ? 0 : cached.blocks().cachedBytes();
  }

  /** Gives back the memory of its cached blocks. */
  public synchronized void evict() {
    if (cached != null) {
      cached.blocks().evict();
    }
  }

  @Override
  public void close() {
    evict();
    if (mapping != null) {
      mapping.close();
    } else {
      Objects.requireNonNull(unmapped).close();
    }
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
