package io.vicinal.core.bulk;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IndexType;
import io.vicinal.api.VectorField;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.DenseColumn;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.core.io.FileSystemDirectory;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.segment.IndexFormats;
import io.vicinal.core.segment.SegmentDescriptor;
import io.vicinal.core.segment.SegmentVersions;
import io.vicinal.core.segment.SegmentWriter;
import io.vicinal.core.text.TextIndexes;
import java.nio.file.Path;
import java.util.List;
import org.apache.arrow.memory.BufferAllocator;

/** Chooses the format version and the indexes of a segment that is built without a database. */
public enum SegmentLayout {
  /** Fetched whole: version 1, which every release reads and every node takes. */
  WHOLE,

  /**
   * Read by range: with the checksums of its blocks and its text indexes, and with IVF where the
   * index is auto.
   */
  RANGED;

  /** Whether a directory takes {@link #RANGED} for a schema, however few rows it has. */
  public static boolean needsRanges(CollectionSchema schema) {
    return schema.vectorFields().stream().anyMatch(field -> field.index() == IndexType.IVF)
        || !TextIndexes.Key.of(schema).isEmpty();
  }

  /** Whether a build holds a graph on the heap, so that memory limits the size of a segment. */
  public boolean buildsGraph(CollectionSchema schema) {
    return schema.vectorFields().stream().anyMatch(field -> index(field) != IndexType.IVF);
  }

  private IndexType index(VectorField field) {
    return this == RANGED && field.index() == IndexType.AUTO && field.allowsIvf()
        ? IndexType.IVF
        : field.index();
  }

  /** A segment this small may stay in version 1, where earlier releases take IVF for damage. */
  private IndexType index(DenseColumn column) {
    long leastBytes = (long) column.size() * column.field().dimension() * Short.BYTES;
    return leastBytes < SegmentVersions.LEAST_BYTES
        ? column.field().index()
        : index(column.field());
  }

  /** Writes a segment below a directory of its own, and returns the folder of its files. */
  Path write(
      Path home,
      SchemaVersion version,
      IndexRevision revision,
      Iterable<RowGroup> rowGroups,
      BuildOptions options,
      BufferAllocator allocator) {
    new SegmentWriter(
            FileSystemDirectory.open(home),
            version,
            allocator,
            options,
            new SegmentVersions(() -> this == RANGED, () -> revision),
            MemoryBudget.shared().blockCache())
        .write(
            SegmentBuilder.ID,
            rowGroups,
            row -> true,
            (column, build, output) -> IndexFormats.of(index(column)).write(column, build, output),
            SegmentWriter.Texts.built(
                this == RANGED ? TextIndexes.Key.of(version.schema()) : List.of()))
        .release();
    return home.resolve(SegmentDescriptor.directory(SegmentBuilder.ID));
  }
}
