package io.vicinal.core.flat;

import io.vicinal.api.FieldStatistics;
import io.vicinal.api.Storage;
import io.vicinal.api.VectorField;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.exact.QuantizedTail;
import io.vicinal.core.index.BuildMemory;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.DenseColumn;
import io.vicinal.core.index.IndexFault;
import io.vicinal.core.index.IndexInput;
import io.vicinal.core.index.IndexOutput;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.index.VectorIndexBuilder;
import io.vicinal.core.index.VectorIndexFormat;
import io.vicinal.core.index.VerifyOptions;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.memory.Residency;
import io.vicinal.core.vector.ChunkLayout;
import io.vicinal.core.vector.HeapVectors;
import io.vicinal.core.vector.MappedVectors;
import io.vicinal.core.vector.SharedWork;
import io.vicinal.core.vector.VectorSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Stores nothing beside the column, and searches it exactly. A segment has this format for a vector
 * field that was added after the segment was written, and for one whose index the follower of a
 * shared shard has left to its leader.
 */
public final class FlatFormat implements VectorIndexFormat {
  @Override
  public String name() {
    return "flat";
  }

  @Override
  public List<String> requiredExtensions() {
    return List.of();
  }

  @Override
  public VectorIndexBuilder builder(VectorField field, long seed) {
    return new Builder(new HeapVectors(MetricDistance.of(field.metric()), field.dimension(), 0));
  }

  @Override
  public VectorIndex write(DenseColumn column, BuildOptions options, IndexOutput output) {
    boolean copies =
        options.memory() == BuildMemory.COPIES && column.field().storage() != Storage.MAPPED;
    return new FlatIndex(column.load(copies ? Residency.ALL : Residency.INDEX));
  }

  /** An index that reads a column where it is, and nothing before a search. */
  public static VectorIndex scanning(DenseColumn column) {
    VectorField field = column.field();
    return new FlatIndex(
        MappedVectors.withoutHeap(
            MetricDistance.of(field.metric()), field.dimension(), column.size(), column.vectors()));
  }

  @Override
  public long mergeBytes(VectorField field, int vectors, BuildMemory memory) {
    // Mapped vectors keep a factor each under cosine.
    return memory == BuildMemory.COPIES
        ? ChunkLayout.mostBytes(HeapVectors.bytes(field.dimension(), vectors))
        : (long) vectors * Double.BYTES;
  }

  @Override
  public FieldStatistics storedStatistics(
      VectorField field, int rows, Optional<StoredJson> metadata) {
    return FieldStatistics.NONE;
  }

  @Override
  public VectorIndex open(DenseColumn column, IndexInput input, Residency residency) {
    return new FlatIndex(column.load(residency));
  }

  @Override
  public List<IndexFault> verify(DenseColumn column, IndexInput input, VerifyOptions options) {
    return List.of();
  }

  private final class Builder implements VectorIndexBuilder {
    private final HeapVectors vectors;
    private final QuantizedTail codes;
    private final FlatIndex index;

    Builder(HeapVectors vectors) {
      this.vectors = vectors;
      this.codes = new QuantizedTail(vectors);
      this.index = new FlatIndex(vectors, codes);
    }

    @Override
    public VectorIndex index() {
      return index;
    }

    @Override
    public void append(VectorSource source, int count) {
      vectors.appendAll(source, count);
      codes.update(0);
    }

    @Override
    public void indexTail(int count, SharedWork work, Runnable beforeRow) {
      Objects.checkFromToIndex(0, count, index.tail());
    }

    @Override
    public VectorIndexBuilder restart() {
      return this;
    }

    @Override
    public long memoryBytes() {
      return index.memory().total();
    }

    @Override
    public long runBytes(int count, int threads) {
      return 0;
    }

    @Override
    public VectorIndex write(DenseColumn column, BuildOptions options, IndexOutput output) {
      return FlatFormat.this.write(column, options, output);
    }
  }
}
