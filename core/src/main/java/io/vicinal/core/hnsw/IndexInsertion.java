package io.vicinal.core.hnsw;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * How rows come into an index: their vectors are stored, coded, and inserted into the graph.
 *
 * <p>A long run of rows goes to the {@link BulkLinker}. Most of the insertion of any other is a
 * walk to the new row's neighbours. It goes on codes where there are some ({@link InsertionCodes}),
 * which takes about half the time; the neighbours are chosen by vectors.
 *
 * <p>Thread safety: that of {@link HnswIndex#add}, {@link HnswIndex#append} and {@link
 * HnswIndex#link}.
 */
final class IndexInsertion {
  private final VectorStorage vectors;
  private final IndexVectors linkedOn;
  private final HnswInserter inserter;
  private final BulkLinker bulk;
  private final Scratch.Pool scratches;
  private final AtomicInteger linked;

  /** Where the last {@link #append} ended. */
  private volatile int appended;

  /** Whether a run is being linked, or ended with an exception. */
  private volatile boolean unfinished;

  /** Makes codes when there are rows enough; null when it is settled what inserts walk on. */
  private @Nullable InsertionCodes choice;

  /** Codes of all rows that are inserted or being inserted. */
  private volatile @Nullable CodeStorage codes;

  IndexInsertion(
      VectorStorage vectors,
      HnswGraph graph,
      Scratch.Pool scratches,
      @Nullable InsertionCodes choice) {
    this.vectors = vectors;
    this.linkedOn = LogPolarVectors.forLinking(vectors);
    this.scratches = scratches.of(linkedOn);
    GraphLinks links = new GraphLinks(graph);
    this.inserter = new HnswInserter(graph, linkedOn, links);
    this.bulk = new BulkLinker(graph, linkedOn, links, inserter, this.scratches);
    this.choice = choice;
    this.linked = new AtomicInteger(graph.size());
  }

  VectorStorage vectors() {
    return vectors;
  }

  /** Memory that linking keeps of the vectors, beside themselves. */
  long memoryBytes() {
    return linkedOn == vectors ? 0 : linkedOn.memoryBytes();
  }

  /** What inserts walk on, if not on vectors. */
  @Nullable CodeStorage codes() {
    return codes;
  }

  /** Lets inserts walk on codes that all rows have, or on vectors, whatever is added later. */
  void settle(@Nullable CodeStorage chosen) {
    choice = null;
    codes = chosen;
  }

  /** The rows below this one are linked, but for those of an {@link #add} that is under way. */
  int linked() {
    return linked.get();
  }

  /** Adds the next row and links it. No row may wait to be linked. */
  int add(VectorSource source, int sourceRow) {
    if (linked() < appended) {
      throw new IllegalStateException("rows that were appended wait to be linked");
    }
    int row = vectors.append(source, sourceRow);
    CodeStorage coded = codes;
    if (coded != null) {
      code(row, coded);
    }
    insert(row);
    linked.accumulateAndGet(row + 1, Math::max);
    return row;
  }

  /** Stores the next rows without linking them. */
  void append(VectorSource source, int count) {
    vectors.appendAll(source, count);
    appended = vectors.size();
  }

  /** Links a run of rows; see {@link HnswIndex#link}. */
  void link(int upTo, SharedWork work, IntConsumer before) {
    if (unfinished) {
      throw new IllegalStateException("an earlier run of rows was not linked to its end");
    }
    int first = linked();
    Objects.checkFromToIndex(first, upTo, vectors.size());
    unfinished = true;
    linkRun(first, upTo, work, before);
    unfinished = false;
    linked.set(upTo);
  }

  /**
   * Searches walk the graph meanwhile, and also after this has thrown: at any time they must meet
   * complete nodes only, and reach all below {@code first}. Rows beyond {@code upTo} are appended
   * meanwhile.
   */
  private void linkRun(int first, int upTo, SharedWork work, IntConsumer before) {
    CodeStorage coded = codes;
    if (coded != null) {
      // Searches may walk on them.
      work.each(first, upTo, row -> code(row, coded));
    }
    if (bulk.link(IntStream.range(first, upTo).toArray(), upTo, work, before)) {
      return;
    }
    chooseCodes(upTo);
    work.each(
        first,
        upTo,
        row -> {
          before.accept(row);
          insert(row);
        });
  }

  private void chooseCodes(int rows) {
    if (choice == null || !choice.isDue(vectors.size())) {
      return;
    }
    CodeStorage chosen = choice.choose(vectors, scratches.another());
    if (chosen != null) {
      chosen.setAll(vectors, rows, scratches.another(), () -> {});
    }
    settle(chosen);
  }

  private void code(int row, CodeStorage coded) {
    Scratch scratch = scratches.borrow();
    coded.set(vectors, row, scratch);
    scratches.giveBack(scratch);
  }

  private void insert(int row) {
    Scratch scratch = scratches.borrow();
    inserter.insert(row, linkedOn == vectors ? codes : null, scratch);
    scratches.giveBack(scratch);
  }
}
