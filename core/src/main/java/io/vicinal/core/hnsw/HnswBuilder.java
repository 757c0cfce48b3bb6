package io.vicinal.core.hnsw;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.IndexMemory;
import io.vicinal.api.Metric;
import io.vicinal.api.Quantization;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.exact.QuantizedTail;
import io.vicinal.core.hnsw.build.BulkLinker;
import io.vicinal.core.hnsw.build.GraphLinks;
import io.vicinal.core.hnsw.build.HnswInserter;
import io.vicinal.core.hnsw.build.InsertionQuantization;
import io.vicinal.core.hnsw.graph.HnswGraph;
import io.vicinal.core.hnsw.search.Scratch;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.DenseColumn;
import io.vicinal.core.index.IndexOutput;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.index.VectorIndexBuilder;
import io.vicinal.core.quantization.QuantizedVectors;
import io.vicinal.core.vector.HeapVectors;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.LogPolarVectors;
import io.vicinal.core.vector.SharedWork;
import io.vicinal.core.vector.VectorSource;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Adds rows to an {@link HnswIndex}: stores their vectors, and links them into the graph.
 *
 * <p>A long run of rows goes to the {@link BulkLinker}. Other rows are inserted one by one, which
 * is mostly a graph search for their neighbors. That search compares quantized vectors where there
 * are some ({@link InsertionQuantization}), in about half the time; the neighbors are chosen by
 * vectors.
 *
 * <p>Vectors must be legal for their field ({@link VectorField#check}): the builder checks only the
 * dimension, and under cosine that a vector is not zero. It keeps normalized copies under cosine.
 *
 * <p>Any thread may {@link #add}, or search the index, at any time. Built by one thread, an index
 * is a function of its vectors, of how many were added together, and of parameters and seed.
 */
public final class HnswBuilder implements VectorIndexBuilder {
  private final HnswIndex index;
  private final HeapVectors vectors;
  private final QuantizedTail tail;
  private final IndexVectors linkedOn;
  private final HnswInserter inserter;
  private final BulkLinker bulk;
  private final Scratch.Pool scratches;

  /** Makes quantized vectors for insertions when there are rows enough; null for none. */
  private final @Nullable InsertionQuantization choice;

  /** Where the last {@link #append} ended. */
  private volatile int appended;

  /** Whether a run is being linked, or ended with an exception. */
  private volatile boolean unfinished;

  private HnswBuilder(
      HeapVectors vectors,
      QuantizedTail tail,
      HnswGraph graph,
      @Nullable InsertionQuantization choice) {
    this.index = new HnswIndex(vectors, graph, tail);
    this.vectors = vectors;
    this.tail = tail;
    this.linkedOn = LogPolarVectors.forLinking(vectors);
    this.scratches = index.scratches().of(linkedOn);
    GraphLinks links = new GraphLinks(graph);
    this.inserter = new HnswInserter(graph, linkedOn, links);
    this.bulk = new BulkLinker(graph, linkedOn, links, inserter, scratches);
    this.choice = choice;
  }

  /** Begins an index of vectors that have no field, and are not quantized unless asked. */
  public static HnswBuilder create(
      Metric metric, int dimension, HnswParameters parameters, long seed, int expectedRows) {
    VectorField field = new VectorField("vector", dimension, metric, parameters);
    return create(field.with(Quantization.of(Quantization.Scheme.NONE)), seed, expectedRows);
  }

  /**
   * Begins an index of a field.
   *
   * @param expectedRows memory is laid out for so many rows, but allocated only when it is used;
   *     more fit. 0 if that is not known
   */
  public static HnswBuilder create(VectorField field, long seed, int expectedRows) {
    return create(field, seed, expectedRows, InsertionQuantization.of(field, expectedRows, seed));
  }

  /** Begins an index whose insertions compare the quantized vectors of a choice. */
  static HnswBuilder create(
      VectorField field, long seed, int expectedRows, InsertionQuantization choice) {
    HeapVectors vectors =
        new HeapVectors(MetricDistance.of(field.metric()), field.dimension(), expectedRows);
    return new HnswBuilder(
        vectors,
        new QuantizedTail(vectors),
        new HnswGraph(field.hnsw(), seed, expectedRows),
        choice);
  }

  @Override
  public HnswIndex index() {
    return index;
  }

  @Override
  public HnswBuilder restart() {
    return new HnswBuilder(
        vectors, tail, new HnswGraph(index.parameters(), index.graph().seed(), 0), null);
  }

  @Override
  public long memoryBytes() {
    IndexMemory memory = index.memory();
    // A row has a list on layer 0, and a few ints for its level, its parent and upper lists.
    long graph = (index.parameters().maxM0() + 4L) * Integer.BYTES * index.size();
    long linking = linkedOn == vectors ? 0 : linkedOn.memoryBytes();
    linking += bulk.sketchBytes(index.size());
    return memory.vectors() + linking + memory.codes() + Math.max(graph, memory.graph());
  }

  @Override
  public long runBytes(int rows, int threads) {
    return BulkLinker.memoryNeeded(
        index.parameters(), vectors.dimension(), rows, index.linked() + rows, threads);
  }

  /**
   * Adds and links a vector, and returns its ordinal. No row may wait to be linked.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_VECTOR} for a wrong dimension, or the zero
   *     vector under cosine; the index is unchanged
   */
  public int add(float[] vector) {
    vectors.checkDimension(vector, "vector");
    return add(vector, 0);
  }

  /** Adds and links the vector at {@code offset} of a block, and returns its ordinal. */
  public int add(float[] block, int offset) {
    if (index.linked() < appended) {
      throw new IllegalStateException("rows that were appended wait to be linked");
    }
    int row =
        vectors.append(
            (unused, into, at) -> System.arraycopy(block, offset, into, at, vectors.dimension()),
            0);
    QuantizedVectors quantized = index.builtOn();
    if (quantized != null) {
      quantize(row, quantized);
    }
    insert(row);
    index.linkedUpTo(row + 1);
    return row;
  }

  /**
   * Appends and links the first {@code count} rows of a source. Nobody else may add rows meanwhile.
   *
   * @param threads the caller's thread, and others of the executor as far as they are free
   */
  public void addAll(VectorSource source, int count, Executor executor, int threads) {
    addAll(source, count, executor, threads, row -> {});
  }

  /** Appends and links rows, and calls {@code before} as {@link #link} does. */
  public void addAll(
      VectorSource source, int count, Executor executor, int threads, IntConsumer before) {
    addAll(source, count, new SharedWork("building an index", executor, threads), before);
  }

  void addAll(VectorSource source, int count, SharedWork work, IntConsumer before) {
    store(source, count);
    link(vectors.size(), work, before);
  }

  @Override
  public void append(VectorSource source, int count) {
    store(source, count);
    tail.update(index.linked());
  }

  @Override
  public void indexTail(int rows, SharedWork work, Runnable beforeRow) {
    link(index.linked() + rows, work, row -> beforeRow.run());
  }

  @Override
  public VectorIndex write(DenseColumn column, BuildOptions options, IndexOutput output) {
    return HnswFormat.store(index, column, options, output);
  }

  private void store(VectorSource source, int count) {
    vectors.appendAll(source, count);
    appended = vectors.size();
  }

  /**
   * Links the tail up to an ordinal, exclusive, as one run; its rows leave the tail when all are
   * linked. One call at a time.
   *
   * @param before called with an ordinal before work for its row, by the thread that does it. What
   *     it throws cancels the run. After that, or any failure, the builder links no more rows
   */
  public void link(int upTo, SharedWork work, IntConsumer before) {
    if (unfinished) {
      throw new IllegalStateException("an earlier run of rows was not linked to its end");
    }
    int first = index.linked();
    Objects.checkFromToIndex(first, upTo, vectors.size());
    unfinished = true;
    linkRun(first, upTo, work, before);
    index.prepareSearches(upTo, () -> before.accept(first));
    unfinished = false;
    index.linkedUpTo(upTo);
    tail.update(index.linked());
  }

  /**
   * Searches use the graph meanwhile, and also after this has thrown: at any time they must meet
   * complete nodes only, and reach all below {@code first}. Rows beyond {@code upTo} are appended
   * meanwhile.
   */
  private void linkRun(int first, int upTo, SharedWork work, IntConsumer before) {
    QuantizedVectors quantized = index.builtOn();
    if (quantized != null) {
      // Searches may compare them.
      work.each(first, upTo, row -> quantize(row, quantized));
    }
    if (bulk.link(IntStream.range(first, upTo).toArray(), upTo, work, before)) {
      return;
    }
    chooseQuantization(upTo, work);
    work.each(
        first,
        upTo,
        row -> {
          before.accept(row);
          insert(row);
        });
  }

  private void chooseQuantization(int rows, SharedWork work) {
    if (choice == null || index.isSettled() || !choice.isDue(vectors.size())) {
      return;
    }
    QuantizedVectors chosen = choice.choose(vectors, scratches.another(1), work);
    if (chosen != null) {
      chosen.setAll(vectors, rows, work, () -> {});
    }
    index.buildOn(chosen);
  }

  private void quantize(int row, QuantizedVectors quantized) {
    Scratch scratch = scratches.borrow();
    scratch.codedQuery(quantized).store(vectors, row);
    scratches.giveBack(scratch);
  }

  private void insert(int row) {
    Scratch scratch = scratches.borrow();
    inserter.insert(row, linkedOn == vectors ? index.builtOn() : null, scratch);
    scratches.giveBack(scratch);
  }
}
