package io.vicinal.core.segment;

import io.vicinal.api.IndexType;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorField;
import io.vicinal.core.attribute.AttributeColumns;
import io.vicinal.core.attribute.AttributeFormat;
import io.vicinal.core.attribute.StoredAttributes;
import io.vicinal.core.flat.FlatFormat;
import io.vicinal.core.hnsw.HnswFormat;
import io.vicinal.core.index.DenseColumn;
import io.vicinal.core.index.IndexFormat;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.index.VectorIndexFormat;
import io.vicinal.core.io.PlainNames;
import io.vicinal.core.ivf.IvfFormat;
import io.vicinal.core.sparse.GrowingPostings;
import io.vicinal.core.sparse.InvertedFormat;
import io.vicinal.core.sparse.SealedPostings;
import io.vicinal.core.sparse.SparseIndex;
import io.vicinal.core.sparse.SparseRows;
import io.vicinal.core.text.TextColumn;
import io.vicinal.core.text.TextFormat;
import io.vicinal.core.text.TextIndex;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Lists the index formats, and chooses one for each field. No other class of core names one. */
public final class IndexFormats {
  /** The keys of so many rows are sorted in memory, and more on disk. */
  public static final int SORTED_KEYS = 1 << 19;

  /** The tokens of a text column are inverted in so much heap, and more on disk. */
  public static final long INVERTED_BYTES = 32 << 20;

  static final VectorIndexFormat HNSW = new HnswFormat();
  static final VectorIndexFormat FLAT = new FlatFormat();
  static final VectorIndexFormat IVF = new IvfFormat(FLAT);
  static final IndexFormat<SparseRows, SealedPostings> POSTINGS = new InvertedFormat();
  static final IndexFormat<TextColumn, TextIndex> TEXT = new TextFormat(INVERTED_BYTES);
  static final IndexFormat<KeyColumn, KeyIndex> KEYS = new KeyFormat(SORTED_KEYS);
  static final IndexFormat<AttributeColumns, StoredAttributes> ATTRIBUTES = new AttributeFormat();

  /** The index of a sparse field that was added after a segment was written. */
  static final SparseIndex NO_POSTINGS = new GrowingPostings();

  private IndexFormats() {}

  /** The index of a dense field that was added after a segment was written. */
  public static VectorIndex empty(VectorField field) {
    return FLAT.builder(field, 0).index();
  }

  /** The index of a column whose vectors are in no stored index yet. */
  public static VectorIndex scanning(DenseColumn column) {
    return FlatFormat.scanning(column);
  }

  /** Every format that this release reads. */
  public static List<IndexFormat<?, ?>> all() {
    return List.of(HNSW, IVF, FLAT, POSTINGS, TEXT, KEYS, ATTRIBUTES);
  }

  /** The format of a kind of index; for {@code auto}, that of data which fits memory. */
  public static VectorIndexFormat of(IndexType type) {
    return type == IndexType.IVF ? IVF : HNSW;
  }

  /** The format in which a field is indexed where nothing is known of the other segments. */
  public static VectorIndexFormat of(VectorField field) {
    return of(field.index());
  }

  /**
   * The format of a field in a segment; empty if that is of a newer release. Version 1 names none,
   * so its files tell. A field that was added after the segment was written has no index.
   */
  static Optional<VectorIndexFormat> stored(VectorField field, SegmentDescriptor segment) {
    if (segment.layout().isEmpty()) {
      Set<String> files = segment.files().keySet();
      if (files.containsAll(IVF.files(stem(field), files))) {
        return Optional.of(IVF);
      }
      boolean hasGraph = files.containsAll(HNSW.files(stem(field), files));
      return Optional.of(hasGraph || !field.nullable() ? HNSW : FLAT);
    }
    String name = segment.layout().get().formats().getOrDefault(field.name(), FLAT.name());
    return Stream.of(HNSW, IVF, FLAT).filter(format -> format.name().equals(name)).findFirst();
  }

  /** Whether a file of a segment belongs to an IVF index. */
  static boolean isInvertedFile(String name) {
    return IVF.files("", Set.of()).stream().anyMatch(name::endsWith);
  }

  /** What the files of a field begin with: its name if any system takes that, else a digest. */
  static String stem(TableColumn field) {
    return PlainNames.includes(field.name())
        ? field.name()
        : "field-" + UUID.nameUUIDFromBytes(field.name().getBytes(StandardCharsets.UTF_8));
  }
}
