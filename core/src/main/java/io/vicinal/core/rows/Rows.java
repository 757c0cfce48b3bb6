package io.vicinal.core.rows;

import io.vicinal.api.RecordId;
import io.vicinal.api.VectorField;
import io.vicinal.api.internal.schema.SchemaRef;
import io.vicinal.core.key.Keys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The rows of a segment at one moment: row groups, one after the other. Immutable; a user of the
 * rows is a user of each row group.
 */
public final class Rows {
  private final List<RowGroup> rowGroups;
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

  private Rows(List<RowGroup> rowGroups, Runnable afterFreed) {
    this.afterFreed = afterFreed;
    this.rowGroups = List.copyOf(rowGroups);
    this.starts = new int[rowGroups.size()];
    int rows = 0;
    for (int i = 0; i < starts.length; i++) {
      starts[i] = rows;
      rows = Math.addExact(rows, rowGroups.get(i).rowCount());
    }
    this.count = rows;
    this.isRemote = !rowGroups.isEmpty() && rowGroups.get(0).isRemote();
    this.users = new ReferenceCount(this::free);
    this.source = this;
  }

  private Rows(Rows source, List<RowGroup> rowGroups) {
    this.afterFreed = source.afterFreed;
    this.rowGroups = List.copyOf(rowGroups);
    this.starts = source.starts;
    this.count = source.count;
    this.isRemote = source.isRemote;
    this.users = source.users;
    this.source = source;
  }

  /** The same rows in another version of the schema. A user of either is a user of both. */
  public Rows as(RowMapping mapping) {
    return source.projections.computeIfAbsent(
        mapping.target(),
        ref -> new Rows(source, source.rowGroups.stream().map(each -> each.as(mapping)).toList()));
  }

  /** The same rows with other columns of a field, by row group, for a user of all of them. */
  public Rows with(VectorField field, Map<Integer, OverlayColumn> columns) {
    List<RowGroup> overlaid = new ArrayList<>(rowGroups);
    columns.forEach((index, column) -> overlaid.set(index, column.on(rowGroups.get(index), field)));
    return new Rows(source, overlaid);
  }

  private void free() {
    // One may wait for work that adds another.
    for (Runnable next = dependents.poll(); next != null; next = dependents.poll()) {
      next.run();
    }
    freed = true;
    rowGroups.forEach(RowGroup::release);
    afterFreed.run();
  }

  /**
   * Runs something after the last user has gone, in the order of these calls, while the rows can
   * still be read.
   */
  public void beforeFreed(Runnable dependent) {
    source.dependents.add(dependent);
  }

  /** Rows of these row groups, of which it becomes a user; the caller is its first user. */
  public static Rows of(List<RowGroup> rowGroups) {
    Rows rows = new Rows(rowGroups, () -> {});
    rowGroups.forEach(RowGroup::retain);
    return rows;
  }

  /**
   * Rows that take over the caller's use of these row groups, and the files that they are read
   * from.
   */
  public static Rows stored(List<RowGroup> rowGroups, Runnable closeFiles) {
    return new Rows(rowGroups, closeFiles);
  }

  /** The number of rows. */
  public int count() {
    return count;
  }

  /** Whether each read of their file may take a round trip. */
  public boolean isRemote() {
    return isRemote;
  }

  /** The row groups in order. */
  public List<RowGroup> rowGroups() {
    return rowGroups;
  }

  /** The index of the row group that holds a row. */
  public int rowGroupOf(int row) {
    int found = Arrays.binarySearch(starts, row);
    return found >= 0 ? found : -found - 2;
  }

  /** The first row of a row group. */
  public int start(int rowGroup) {
    return starts[rowGroup];
  }

  /** The id of a row. */
  public RecordId id(int row) {
    int rowGroup = rowGroupOf(row);
    return rowGroups.get(rowGroup).id(row - starts[rowGroup]);
  }

  /** The {@linkplain Keys key} of a row's id. */
  public long key(int row) {
    int rowGroup = rowGroupOf(row);
    return rowGroups.get(rowGroup).isInMemory()
        ? Keys.of(rowGroups.get(rowGroup).ids(), row - starts[rowGroup])
        : Keys.of(id(row));
  }

  /** Whether a row has that id. */
  public boolean holds(int row, RecordId id) {
    int rowGroup = rowGroupOf(row);
    return rowGroups.get(rowGroup).isInMemory()
        ? Keys.holds(rowGroups.get(rowGroup).ids(), row - starts[rowGroup], id)
        : id(row).equals(id);
  }

  /** Compares the ids of two rows. */
  public int compareIds(int row, int other) {
    int rowGroup = rowGroupOf(row);
    int otherGroup = rowGroupOf(other);
    return rowGroups.get(rowGroup).isInMemory() && rowGroups.get(otherGroup).isInMemory()
        ? Keys.compare(
            rowGroups.get(rowGroup).ids(),
            row - starts[rowGroup],
            rowGroups.get(otherGroup).ids(),
            other - starts[otherGroup])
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
