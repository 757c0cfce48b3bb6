package io.vicinal.core.text;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.stream.IntStream;

/** Writes the bytes of a {@link TextIndex}, term after term. For one thread. */
final class TextWriter {
  /** So often it asks whether it is to go on. */
  private static final int TOKENS_BETWEEN_CHECKS = 1 << 12;

  private final ByteOutput terms;
  private final ByteOutput positions;
  private final Content content;
  private final Runnable beforeStep;
  private final TermDictionary.Writer dictionary;

  // Of the present term.
  private final List<SkipTable.Entry> blocks = new ArrayList<>();
  private long termStart;
  private int termRows;

  // Of its present block.
  private final int[] rows = new int[PostingBlock.POSTINGS];
  private final int[] frequencies = new int[PostingBlock.POSTINGS];
  private int count;
  private long blockPositions;

  private int lastPosition;
  private int tokens;

  /**
   * What an index holds.
   *
   * @param lengths the tokens of each row, from the first on
   * @param sources of ascending rows
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared or printed.
  record Content(int firstRow, int[] lengths, List<TermSource> sources) {}

  /** A source that stands at a term. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared or printed.
  private record Head(byte[] term, int source) {}

  /** What {@code beforeStep} throws ends the writing. */
  TextWriter(ByteOutput terms, ByteOutput positions, Content content, Runnable beforeStep) {
    this.terms = terms;
    this.positions = positions;
    this.content = content;
    this.beforeStep = beforeStep;
    this.dictionary = new TermDictionary.Writer(terms);
  }

  /** Writes an index to the heap. */
  static TextIndex inMemory(Content content, Runnable beforeStep) {
    ByteArrayOutputStream terms = new ByteArrayOutputStream();
    ByteArrayOutputStream positions = new ByteArrayOutputStream();
    new TextWriter(to(terms), to(positions), content, beforeStep).write();
    return new TextIndex(
        ByteInput.Region.of(terms.toByteArray()),
        ByteInput.Region.of(positions.toByteArray()),
        content.firstRow());
  }

  @SuppressWarnings("ByteBufferBackingArray") // That of a ByteOutput begins with its array.
  private static ByteOutput to(ByteArrayOutputStream heap) {
    return new ByteOutput(0, bytes -> heap.write(bytes.array(), 0, bytes.limit()));
  }

  /** Merges the sources, and flushes both outputs. */
  void write() {
    TextIndex.writeHead(terms, content.lengths());
    PriorityQueue<Head> heads =
        new PriorityQueue<>(
            Comparator.comparing(Head::term, Arrays::compareUnsigned)
                .thenComparingInt(Head::source));
    IntStream.range(0, content.sources().size()).forEach(source -> advance(source, heads));
    while (!heads.isEmpty()) {
      byte[] term = heads.element().term();
      termStart = terms.position();
      while (!heads.isEmpty() && Arrays.equals(heads.element().term(), term)) {
        int source = heads.remove().source();
        content.sources().get(source).addTo(this::add);
        advance(source, heads);
      }
      endTerm(term);
    }
    dictionary.finish();
    terms.flush();
    positions.flush();
  }

  private void advance(int source, Queue<Head> heads) {
    byte[] term = content.sources().get(source).next();
    if (term != null) {
      heads.add(new Head(term, source));
    }
  }

  private void add(int row, int position) {
    if (++tokens % TOKENS_BETWEEN_CHECKS == 0) {
      beforeStep.run();
    }
    if (count == 0 || rows[count - 1] != row) {
      if (count == rows.length) {
        endBlock();
      }
      blockPositions = count == 0 ? positions.position() : blockPositions;
      rows[count] = row;
      frequencies[count++] = 0;
      lastPosition = 0;
    }
    frequencies[count - 1]++;
    positions.putVarint(position - lastPosition);
    lastPosition = position;
  }

  private void endBlock() {
    int before =
        blocks.isEmpty() ? content.firstRow() - 1 : blocks.get(blocks.size() - 1).lastRow();
    PostingBlock.write(terms, before, rows, frequencies, count);
    long impacts = 0;
    for (int i = 0; i < count; i++) {
      int norm = Bm25.norm(content.lengths()[rows[i] - content.firstRow()]);
      impacts = Impacts.add(impacts, frequencies[i], norm);
    }
    int end = Math.toIntExact(terms.position() - termStart);
    blocks.add(new SkipTable.Entry(rows[count - 1], end, blockPositions, impacts));
    termRows += count;
    count = 0;
  }

  /** A term is left out if a merge has left out all of its rows. */
  private void endTerm(byte[] term) {
    if (count == 0) {
      return;
    }
    endBlock();
    if (blocks.size() > 1) {
      SkipTable.write(terms, blocks);
    }
    int bytes = blocks.get(blocks.size() - 1).end();
    dictionary.add(term, new Term(termRows, termStart, bytes, blocks.get(0).positions()));
    blocks.clear();
    termRows = 0;
  }
}
