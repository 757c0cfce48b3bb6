package io.vicinal.core.rows;

import io.vicinal.api.Attribute;
import io.vicinal.api.RecordId;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.key.Keys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.vector.BaseVariableWidthVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.complex.ListVector;
import org.apache.arrow.vector.complex.StructVector;
import org.apache.arrow.vector.types.pojo.Field;
import org.jspecify.annotations.Nullable;

/**
 * Holds consecutive rows as Arrow columns, in memory or from a file. The columns never change: any
 * number of threads may read them. Their memory is freed after the last user.
 *
 * <p>A stored column is verified whole when it is first requested by name. A caller that reads only
 * a few rows uses {@link #columns} instead, and verifies those rows with a {@link RowVerifier}.
 *
 * <p>Readers of sealed segments must {@link #open} a row group first. Otherwise an encrypted row
 * group stays decrypted in memory, even beyond the memory budget.
 */
public final class RowGroup implements AutoCloseable {
  /** See {@link #prefetch}. Values behind more levels of offsets are fetched as they are read. */
  public static final int PREFETCH_STEPS = 2;

  private final int rowCount;
  private final @Nullable StoredBatch stored;
  private final ReferenceCount users;

  /** False only of a copy for {@link #openForRow}. */
  private final boolean verifiesIds;

  /** What it shows, if these are another row group's rows in another schema. */
  private final @Nullable View view;

  private record View(RowGroup source, RowMapping mapping, Supplier<VectorSchemaRoot> columns) {}

  /** What it shows, if these are another row group's rows with one column from memory. */
  private final @Nullable Overlay overlay;

  private record Overlay(RowGroup source, FieldVector column) {
    VectorSchemaRoot columns() {
      VectorSchemaRoot base = source.columns();
      List<FieldVector> columns = new ArrayList<>(base.getFieldVectors());
      columns.replaceAll(each -> each.getName().equals(column.getName()) ? column : each);
      return new VectorSchemaRoot(base.getSchema(), columns, base.getRowCount());
    }
  }

  private volatile @Nullable CachedColumn cachedIds;

  /** Most searches want the attributes that the one before wanted. */
  private volatile @Nullable Located located;

  private record Located(List<Attribute> attributes, Optional<CachedRecords> records) {}

  private volatile @Nullable ProjectedColumns projections;

  /** The columns that were verified; null where all were. */
  private final @Nullable Map<String, FieldVector> verified;

  /** The columns as soon as they are loaded, whether or not their ids prove to be sound. */
  private @Nullable VectorSchemaRoot pending;

  private volatile @Nullable VectorSchemaRoot root;

  private RowGroup(
      int rowCount,
      @Nullable StoredBatch stored,
      @Nullable VectorSchemaRoot root,
      boolean verifiesIds) {
    this.verifiesIds = verifiesIds;
    this.rowCount = rowCount;
    this.stored = stored;
    this.root = root;
    this.users = new ReferenceCount(this::free);
    this.view = null;
    this.overlay = null;
    this.verified = stored != null && stored.isVerifiedOnUse() ? new ConcurrentHashMap<>() : null;
  }

  private RowGroup(RowGroup source, @Nullable View view, @Nullable Overlay overlay) {
    this.rowCount = source.rowCount;
    this.stored = source.stored;
    this.users = source.users;
    this.verifiesIds = source.verifiesIds;
    this.view = view;
    this.overlay = overlay;
    this.verified = source.verified == null ? null : new ConcurrentHashMap<>();
  }

  /** A row group of these columns, which it takes over; the caller is its first user. */
  public static RowGroup of(VectorSchemaRoot root) {
    return new RowGroup(root.getRowCount(), null, root, true);
  }

  /** A row group that takes over a batch, and loads it at its first use. */
  static RowGroup unloaded(StoredBatch batch, int rowCount) {
    return new RowGroup(rowCount, batch, null, true);
  }

  /** A row group that takes over a batch of a file that was read whole, and loads it now. */
  static RowGroup loaded(StoredBatch batch) {
    try {
      VectorSchemaRoot root = batch.load();
      return new RowGroup(root.getRowCount(), batch, root, true);
    } catch (RuntimeException | Error e) {
      batch.close();
      throw e;
    }
  }

  /** The same rows in another version of the schema. A user of either is a user of both. */
  RowGroup as(RowMapping version) {
    ProjectedColumns known = projections;
    return (known == null ? startMapping() : known).rowGroup(version);
  }

  private synchronized ProjectedColumns startMapping() {
    if (projections == null) {
      projections = new ProjectedColumns(this);
    }
    return projections;
  }

  /** As {@link #as}, with columns that somebody else makes and frees. */
  RowGroup reading(RowMapping mapping, Supplier<VectorSchemaRoot> columns) {
    return new RowGroup(this, new View(this, mapping, columns), null);
  }

  /** The same rows with a column in place of that of its name, which the caller keeps alive. */
  RowGroup with(FieldVector column) {
    return new RowGroup(this, view, new Overlay(this, column));
  }

  /** The column that {@link #with} has put in place of one; the row group need not be open. */
  Optional<FieldVector> overlaid(String name) {
    return Optional.ofNullable(overlay)
        .map(Overlay::column)
        .filter(column -> column.getName().equals(name));
  }

  /** Whether it can be read as it is. Only encrypted rows for which there is no room cannot. */
  public boolean isInMemory() {
    return stored == null || stored.isInMemory();
  }

  /**
   * These rows for a user of this row group to read, who closes the result. That is this row group
   * if it is {@linkplain #isInMemory in memory}, and otherwise a copy for one thread, which holds
   * no more than has been verified.
   */
  public RowGroup open() {
    return open(true);
  }

  /** As {@link #open}, but a copy loads no ids. A caller that reads a row's id must verify it. */
  public RowGroup openForRow() {
    return open(false);
  }

  private RowGroup open(boolean withIds) {
    if (isInMemory()) {
      if (isPartialCopy()) {
        retain();
      }
      return this;
    }
    if (overlay != null) {
      return overlay.source().open(withIds).with(overlay.column());
    }
    return view == null
        ? new RowGroup(rowCount, Objects.requireNonNull(stored).partialCopy(), null, withIds)
        : view.source().open(withIds).as(view.mapping());
  }

  /** Ends the reading that {@link #open} began. */
  @Override
  public void close() {
    if (isPartialCopy()) {
      release();
    }
  }

  private boolean isPartialCopy() {
    return stored != null && stored.isPartial();
  }

  /** The id of a row; the row group need not be open. */
  RecordId id(int row) {
    if (!isPositional() && isInMemory()) {
      return Keys.id(ids(), row);
    }
    CachedColumn ids = cachedIds;
    if (ids == null) {
      ids = Objects.requireNonNull(stored).layout().locateIds();
      cachedIds = ids;
    }
    return ids.id(row);
  }

  /**
   * Reads single rows with some attributes through the block cache; the row group need not be open.
   * Empty unless its file is read by mapping and has them all, as they are and without children.
   */
  public Optional<CachedRecords> cachedRecords(List<Attribute> attributes) {
    if (stored == null || !stored.isReadByMapping()) {
      return Optional.empty();
    }
    Located known = located;
    if (known == null || !known.attributes().equals(attributes)) {
      known =
          new Located(
              attributes,
              CachedRecords.of(
                  stored.layout(),
                  attributes,
                  view == null ? Optional::of : view.mapping()::unconverted));
      located = known;
    }
    return known.records();
  }

  /** Finds a column of vectors in the file of a row group. */
  CachedColumn locate(String name) {
    String storedName = view == null ? name : view.mapping().unconverted(name).orElseThrow();
    return Objects.requireNonNull(stored).layout().locate(storedName);
  }

  /** Whether each read of its file may take a round trip. */
  boolean isRemote() {
    return stored != null && stored.isRemote();
  }

  /**
   * Announces a read of some columns of the rows {@code from} to {@code to − 1}, if they are
   * remote. Step 0 announces values of fixed size and offsets, and step 1 what these offsets lead
   * to. A caller with rows in many row groups takes each step for all of them, in one round trip.
   */
  public void prefetch(List<Field> columns, int from, int to, int step) {
    prefetch(columns, from, to, step, verifiesIds);
  }

  /** The same for a reader who will {@link #openForRow}. */
  public void prefetchRow(List<Field> columns, int row, int step) {
    if (view == null) {
      prefetch(columns, row, row + 1, step, false);
    } else if (isRemote()) {
      view.source().prefetchRow(view.mapping().stored(columns), row, step);
    }
  }

  private void prefetch(List<Field> columns, int from, int to, int step, boolean withIds) {
    if (stored != null && stored.isRemote() && view == null) {
      if (step == 0 && root == null) {
        stored.prefetchLoad(withIds);
      }
      stored.layout().prefetch(columns, from, to, step);
    }
  }

  /** Whether single rows are read from the file by position, and only then from its mapping. */
  public boolean isPositional() {
    return stored != null && stored.isPositional();
  }

  /** Its batch, if the columns are mapped and can be verified. */
  @Nullable StoredBatch mapped() {
    return stored != null && stored.isMapped() ? stored : null;
  }

  /** The number of rows. */
  public int rowCount() {
    return rowCount;
  }

  /** All columns, of which at most the ids are certain to have been verified. */
  public VectorSchemaRoot columns() {
    VectorSchemaRoot loaded = root;
    return loaded == null ? loadOnce() : loaded;
  }

  private synchronized VectorSchemaRoot loadOnce() {
    VectorSchemaRoot loaded = root;
    if (loaded == null && overlay != null) {
      loaded = overlay.columns();
      root = loaded;
    } else if (loaded == null && view != null) {
      loaded = view.columns().get();
      root = loaded;
    } else if (loaded == null) {
      StoredBatch batch = Objects.requireNonNull(stored);
      if (pending == null) {
        batch.prefetchLoad(verifiesIds);
        pending = batch.load();
      }
      loaded = pending;
      if (verifiesIds) {
        verifyOnce(batch, WriteBatches.ids(loaded));
      }
      root = loaded;
    }
    return loaded;
  }

  /** The column of that name, which must exist. */
  public FieldVector column(String name) {
    if (verified == null) {
      return unverified(name);
    }
    FieldVector column = verified.get(name);
    if (column == null) {
      column = unverified(name);
      verifyOnce(Objects.requireNonNull(stored), column);
      verified.put(name, column);
    }
    return column;
  }

  /** As {@link #column}, for a caller that verifies the values which it uses. */
  public FieldVector unverified(String name) {
    FieldVector column = columns().getVector(name);
    if (column == null) {
      throw new IllegalStateException("no column '" + name + "' in " + columns().getSchema());
    }
    return column;
  }

  /** As {@link #unverified}, but its nulls and offsets are verified. */
  FieldVector withVerifiedLayout(String name) {
    FieldVector column = unverified(name);
    if (stored != null) {
      verifyOwnBuffers(stored, column);
    }
    return column;
  }

  private static void verifyOnce(StoredBatch batch, FieldVector column) {
    verifyOwnBuffers(batch, column);
    column.getChildrenFromFields().forEach(child -> verifyOnce(batch, child));
  }

  /** By capacity: to ask a vector for the size of its content would read it. */
  private static void verifyOwnBuffers(StoredBatch batch, FieldVector column) {
    if (batch.isVerifiedOnUse()) {
      List<ArrowBuf> buffers = new ArrayList<>(List.of(column.getValidityBuffer()));
      if (column instanceof BaseVariableWidthVector || column instanceof ListVector) {
        buffers.add(column.getOffsetBuffer());
      }
      if (column.getChildrenFromFields().isEmpty() && !(column instanceof StructVector)) {
        buffers.add(column.getDataBuffer());
      }
      buffers.forEach(buffer -> batch.verifyOnce(buffer, 0, buffer.capacity()));
    }
  }

  /** The ids, of a row group of a segment or of a write batch. */
  public FieldVector ids() {
    return WriteBatches.ids(columns());
  }

  /** The size of the columns in bytes. */
  public long bytes() {
    return columns().getFieldVectors().stream().mapToLong(FieldVector::getBufferSize).sum();
  }

  /** The memory of the columns, with the room that they have for more values. */
  public long memoryBytes() {
    return columns().getFieldVectors().stream().mapToLong(RowGroup::memoryBytes).sum();
  }

  static long memoryBytes(FieldVector column) {
    return column.getFieldBuffers().stream().mapToLong(ArrowBuf::capacity).sum()
        + column.getChildrenFromFields().stream().mapToLong(RowGroup::memoryBytes).sum();
  }

  /** Adds a user. */
  public void retain() {
    users.retain();
  }

  /** Removes a user. */
  public void release() {
    users.release();
  }

  private synchronized void free() {
    if (projections != null) {
      projections.close();
    }
    VectorSchemaRoot loaded = root == null ? pending : root;
    if (loaded != null) {
      loaded.close();
    }
    if (stored != null) {
      stored.close();
    }
  }
}
