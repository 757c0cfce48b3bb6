package io.vicinal.core.segment;

import io.vicinal.api.FieldStatistics;
import io.vicinal.api.Storage;
import io.vicinal.api.VectorField;
import io.vicinal.core.index.DenseColumn;
import io.vicinal.core.index.IndexInput;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.index.VectorIndexFormat;
import io.vicinal.core.io.BlockFile;
import io.vicinal.core.memory.Residency;
import io.vicinal.core.memory.Resident;
import io.vicinal.core.memory.Residents;
import io.vicinal.core.rows.RowVectors;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.rows.RowsFile;
import io.vicinal.core.rows.VectorOrdinals;
import io.vicinal.core.vector.HeapVectors;
import java.util.BitSet;
import java.util.Optional;
import java.util.function.IntToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Holds the index of a vector field in a sealed segment, on the heap or in its files.
 *
 * <p>Where the segment was opened without reading it, the index is opened at its first use, and
 * asks for the heap only after its first search. So a start reads no index that nobody searches.
 *
 * <p>A move puts another {@link VectorIndex}, which finds the same, in the place of the present
 * one. Searches go on with the one that they have: the collector frees it after the last of them,
 * and files stay open as long as the rows. Thread safe; moves and {@link #close} take turns.
 */
final class FieldIndex implements Resident {
  private final SegmentFiles files;
  private final SegmentInputs inputs;
  private final VectorField field;
  private final Rows rows;
  private final VectorIndexFormat format;
  private final long indexBytes;
  private final long fixedBytes;
  private final boolean hasNorms;

  /** Held while the column is opened, which a search may do during a long move. */
  private final Object opening = new Object();

  private volatile @Nullable RowVectors vectors;
  private volatile @Nullable VectorIndex current;
  private volatile Residency residency = Residency.NONE;
  private volatile boolean isWanted;

  /** What the current schema says of the field; null once it has dropped it. */
  private volatile @Nullable Storage storage;

  /** The one without anything on the heap, once there is one. */
  private volatile @Nullable VectorIndex mapped;

  private boolean closed;

  /** An index that is read by its first {@linkplain #moveTo move} or use. */
  FieldIndex(SegmentFiles files, SegmentInputs inputs, VectorField field, Rows rows) {
    this.files = files;
    this.inputs = inputs;
    this.field = field;
    this.storage = field.storage();
    this.rows = rows;
    this.format = files.format(field);
    this.indexBytes = files.bytes(field);
    this.fixedBytes = format.fixedBytes(field, rows.count());
    this.hasNorms = files.descriptor().files().containsKey(NormsFile.name(field));
    this.isWanted = isRequired() || inputs.file(RowsFile.FILE).wasReadWhole();
    if (isWanted) {
      vectors();
    }
  }

  VectorField field() {
    return field;
  }

  VectorIndexFormat format() {
    return format;
  }

  /** The heap that it takes when there is room for all that its field asks for; 0 if on disk. */
  long wantedBytes() {
    Storage wanted = storage;
    if (wanted == null || format.staysOnDisk()) {
      return 0;
    }
    return bytes(wanted == Storage.MAPPED ? Residency.INDEX : Residency.ALL);
  }

  /** Takes the index from which its files were written, which has copies of the vectors. */
  synchronized void hold(VectorIndex built) {
    vectors();
    current = built;
    residency = Residency.ALL;
    isWanted = true;
  }

  /** Takes the field's storage from the current schema. The budget moves the index later. */
  void follow(Optional<VectorField> current) {
    storage = current.map(VectorField::storage).orElse(null);
    if (isRequired()) {
      want();
    }
  }

  /** Has it ask for the heap from now on. */
  void want() {
    isWanted = true;
  }

  /** As {@link VectorIndex#statistics}, without opening the index. */
  FieldStatistics statistics(VectorField settings) {
    VectorIndex index = current;
    return index == null
        ? format.storedStatistics(settings, rows.count(), files.metadata(field))
        : index.statistics(settings);
  }

  /** The index for a search or a merge, of the rows that have a vector. */
  VectorIndex index() {
    VectorIndex index = current;
    if (index != null) {
      return index;
    }
    synchronized (opening) {
      if (current == null) {
        current = at(Residency.NONE, null);
        want();
      }
      return current;
    }
  }

  private RowVectors vectors() {
    RowVectors known = vectors;
    if (known != null) {
      return known;
    }
    synchronized (opening) {
      if (vectors == null) {
        Optional<IntToDoubleFunction> factors =
            hasNorms
                ? Optional.of(
                    NormsFile.open(inputs.file(NormsFile.name(field)), files.descriptor().uuid()))
                : Optional.empty();
        vectors = new RowVectors(rows, field, factors);
      }
      return vectors;
    }
  }

  /** Verifies its files as they are now, unless searches have only ever used copies of them. */
  void verifyIfMapped() {
    if (mapped != null) {
      files.names(field).stream()
          .map(inputs::file)
          .filter(BlockFile::isMapped)
          .forEach(file -> file.verify(0, file.length(), new BitSet(), 0));
    }
  }

  /** Which rows have a vector. */
  VectorOrdinals ordinals() {
    return vectors().ordinals();
  }

  @Override
  public Residency residency() {
    return residency;
  }

  @Override
  public Residency lowest() {
    return Residency.NONE;
  }

  @Override
  public Residency highest() {
    if (!isWanted || storage == null || format.staysOnDisk()) {
      return Residency.NONE;
    }
    return storage == Storage.MAPPED ? Residency.INDEX : Residency.ALL;
  }

  @Override
  public boolean isRequired() {
    return storage == Storage.MEMORY && !format.staysOnDisk();
  }

  @Override
  public long bytes(Residency wanted) {
    RowVectors known = vectors;
    int size = known == null ? rows.count() : known.size();
    long factors = NormsFile.isUsedBy(field) && !hasNorms ? (long) size * Double.BYTES : 0;
    return ordinalBytes()
        + fixedBytes
        + switch (wanted) {
          case NONE -> factors;
          case INDEX -> factors + indexBytes;
          case ALL -> HeapVectors.bytes(field.dimension(), size) + indexBytes;
        };
  }

  @Override
  public long bytes() {
    VectorIndex present = current;
    VectorIndex idle = mapped;
    return (present == null ? 0 : present.memory().total())
        + (idle == null || idle.equals(present) ? 0 : idle.memory().total())
        + ordinalBytes();
  }

  private long ordinalBytes() {
    RowVectors known = vectors;
    return known == null ? 0 : known.ordinals().memoryBytes();
  }

  @Override
  public synchronized void moveTo(Residency wanted) {
    if (rows.isRemote() && wanted.compareTo(residency) < 0) {
      // Whoever needs the room must not wait for the store. The next search opens the index.
      synchronized (opening) {
        current = mapped;
      }
      residency = Residency.NONE;
      return;
    }
    if (!closed && isWanted && (current == null || wanted != residency)) {
      VectorIndex before = current;
      VectorIndex moved = at(wanted, before);
      if (before != null) {
        moved.calibrateAs(before);
      }
      synchronized (opening) {
        current = moved;
      }
      if (wanted != Residency.NONE) {
        files.names(field).forEach(name -> inputs.file(name).evict());
      }
    }
    residency = wanted;
  }

  /** Has it closed and forgotten when the rows are freed; before it joins the residents. */
  void leaveWithRows(Residents residents) {
    rows.beforeFreed(() -> {
      close();
      residents.remove(this);
    });
  }

  /** Waits for a move under way, which reads the rows; later ones do nothing. */
  private synchronized void close() {
    closed = true;
  }

  private VectorIndex at(Residency wanted, @Nullable VectorIndex before) {
    VectorIndex index = wanted == Residency.NONE ? mapped : null;
    if (index == null) {
      DenseColumn column = vectors().column();
      IndexInput input = files.input(column, inputs);
      index =
          before == null
              ? format.open(column, input, wanted)
              : format.reopen(before, column, input, wanted);
    }
    if (wanted == Residency.NONE) {
      mapped = index;
    }
    return index;
  }

  @Override
  public String toString() {
    return "the index of '" + field.name() + "' in " + files.directory().location();
  }
}
