package io.vicinal.core.rows;

import io.vicinal.api.RecordId;
import io.vicinal.api.internal.schema.SchemaRef;
import io.vicinal.core.key.Keys;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The rows of a segment at one moment: chunks, one after the other. Immutable; a user of the rows
 * is a user of each chunk.
 */
public final class Rows {
  private final List<RowChunk> chunks;
  private final int[] starts;
  private final int count;
  private final boolean isRemote;
  private final ReferenceCount users;
  private final Queue<Runnable> dependents = new ConcurrentLinkedQueue<>();
  private final Runnable afterFreed;
  private volatile boolean freed;

  /** The rows as they are stored, where these show them in another schema. */
  private final Rows source;

  private final Map<SchemaRef, Rows> projections = new ConcurrentHashMap<>();

  private Rows(List<RowChunk> chunks, Runnable afterFreed) {
    this.afterFreed = afterFreed;
    this.chunks = List.copyOf(chunks);
    this.starts = new int[chunks.size()];
    int rows = 0;
    for (int i = 0; i < starts.length; i++) {
      starts[i] = rows;
      rows = Math.addExact(rows, chunks.get(i).rowCount());
    }
    this.count = rows;
    this.isRemote = !chunks.isEmpty() && chunks.get(0).isRemote();
    this.users = new ReferenceCount(this::free);
    this.source = this;
  }

  private Rows(Rows source, RowMapping mapping) {
    this.afterFreed = source.afterFreed;
    this.chunks = source.chunks.stream().map(chunk -> chunk.as(mapping)).toList();
    this.starts = source.starts;
    this.count = source.count;
    this.isRemote = source.isRemote;
    this.users = source.users;
    this.source = source;
  }

  /** The same rows in another version of the schema. A user of either is a user of both. */
  public Rows as(RowMapping mapping) {
    return source.projections.computeIfAbsent(mapping.target(), ref -> new Rows(source, mapping));
  }

  private void free() {
    // One may wait for work that adds another.
    for (Runnable next = dependents.poll(); next != null; next = dependents.poll()) {
      next.run();
    }
    freed = true;
    chunks.forEach(RowChunk::release);
    afterFreed.run();
  }

  /**
   * Runs something after the last user has gone, in the order of these calls, while the rows can
   * still be read.
   */
  public void beforeFreed(Runnable dependent) {
    source.dependents.add(dependent);
  }

  /** Rows of these chunks, of which it becomes a user; the caller is its first user. */
  public static Rows of(List<RowChunk> chunks) {
    Rows rows = new Rows(chunks, () -> {});
    chunks.forEach(RowChunk::retain);
    return rows;
  }

  /**
   * Rows that take over the caller's use of these chunks, and the files that they are read from.
   */
  public static Rows stored(List<RowChunk> chunks, Runnable closeFiles) {
    return new Rows(chunks, closeFiles);
  }

  /** The number of rows. */
  public int count() {
    return count;
  }

  /** Whether each read of their file may take a round trip. */
  public boolean isRemote() {
    return isRemote;
  }

  /** The chunks in order. */
  public List<RowChunk> chunks() {
    return chunks;
  }

  /** The index of the chunk that holds a row. */
  public int chunkOf(int row) {
    int found = Arrays.binarySearch(starts, row);
    return found >= 0 ? found : -found - 2;
  }

  /** The first row of a chunk. */
  public int start(int chunk) {
    return starts[chunk];
  }

  /** The id of a row. */
  public RecordId id(int row) {
    int chunk = chunkOf(row);
    return chunks.get(chunk).id(row - starts[chunk]);
  }

  /** The {@linkplain Keys key} of a row's id. */
  public long key(int row) {
    int chunk = chunkOf(row);
    return chunks.get(chunk).isInMemory()
        ? Keys.of(chunks.get(chunk).ids(), row - starts[chunk])
        : Keys.of(id(row));
  }

  /** Whether a row has that id. */
  public boolean holds(int row, RecordId id) {
    int chunk = chunkOf(row);
    return chunks.get(chunk).isInMemory()
        ? Keys.holds(chunks.get(chunk).ids(), row - starts[chunk], id)
        : id(row).equals(id);
  }

  /** Compares the ids of two rows. */
  public int compareIds(int row, int other) {
    int chunk = chunkOf(row);
    int otherChunk = chunkOf(other);
    return chunks.get(chunk).isInMemory() && chunks.get(otherChunk).isInMemory()
        ? Keys.compare(
            chunks.get(chunk).ids(),
            row - starts[chunk],
            chunks.get(otherChunk).ids(),
            other - starts[otherChunk])
        : id(row).compareTo(id(other));
  }

  /** Adds a user. */
  public void retain() {
    users.retain();
  }

  /** Whether they can be read; who is no user learns only that they could just now. */
  public boolean isInUse() {
    return !source.freed;
  }

  /** Removes a user. */
  public void release() {
    users.release();
  }
}
