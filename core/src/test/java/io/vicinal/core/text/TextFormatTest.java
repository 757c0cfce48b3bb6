package io.vicinal.core.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.vicinal.api.MatchQuery;
import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.TextField;
import io.vicinal.api.TextNormalization;
import io.vicinal.api.internal.rules.TextAnalysis;
import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.IndexOutput;
import io.vicinal.core.index.IndexPart;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FormatPage;
import io.vicinal.core.io.GoldenFile;
import io.vicinal.core.io.HeapInput;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.memory.Reservation;
import io.vicinal.core.sparse.SparseResult;
import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.roaringbitmap.RoaringBitmap;

/** Compares the ways to write a text index with each other, the golden files and the manual. */
class TextFormatTest {
  private static final UUID OWNER = UUID.fromString("00112233-4455-6677-8899-aabbccddeeff");
  private static final BuildOptions OPTIONS = BuildOptions.onCaller(() -> {});
  private static final TextFormat FORMAT = new TextFormat(1 << 30);
  private static final List<String> FILES = List.of("body.terms", "body.positions");

  private final RandomTexts random = new RandomTexts(Seed.ofRun().random());

  private static TextColumn column(List<String> texts) {
    return new TextColumn(
        new TextAnalysis(TextAnalyzer.ENGLISH, TextNormalization.NONE),
        texts.size(),
        (from, visitor) -> {
          int row = from;
          while (row < texts.size() && visitor.visit(row, texts.get(row))) {
            row++;
          }
        });
  }

  private static final class Written {
    final FaultyDirectory directory = FaultyDirectory.create();
    final TextIndex index;

    Written(Function<IndexOutput, TextIndex> writer) {
      index = writer.apply(new IndexOutput(directory, OWNER, "body"));
    }

    void assertSameFilesAs(Written other) {
      assertThat(directory.list()).containsExactlyInAnyOrderElementsOf(FILES);
      FILES.forEach(
          file -> assertThat(directory.bytes(file)).isEqualTo(other.directory.bytes(file)));
    }
  }

  private static Written write(List<String> texts) {
    return new Written(output -> FORMAT.write(column(texts), OPTIONS, output));
  }

  private List<String> texts(int count) {
    return Stream.generate(random::text).limit(count).toList();
  }

  @Test
  void thePageShowsASmallFile() {
    byte[] terms = write(List.of("Cats and dogs", "a cat, a cat")).directory.bytes(FILES.get(0));

    assertThat(FormatPage.read("text.md").hexDump()).isEqualTo(FormatPage.hexDumpOf(terms));
  }

  /** With a skip table, and three blocks of the dictionary. */
  @Test
  void writesVersion1AsItWasReleased() {
    Written written =
        write(
            IntStream.range(0, 140)
                .mapToObj(row -> "cat ".repeat(1 + row % 5) + "of w" + row % 40)
                .toList());

    for (String file : FILES) {
      assertThat(written.directory.bytes(file)).isEqualTo(GoldenFile.read("text/v1/" + file));
    }
  }

  @Test
  void writesTheSameFilesFromRunsOnDisk() {
    List<String> texts = texts(1000);

    new Written(output -> new TextFormat(100_000).write(column(texts), OPTIONS, output))
        .assertSameFilesAs(write(texts));
  }

  @Test
  void aMergeWritesWhatABuildOfItsLiveRowsDoes() {
    List<String> live = new ArrayList<>();
    List<IndexPart<TextIndex>> parts = new ArrayList<>();
    IntPredicate isLive = row -> row % 7 != 0 && row / 200 != 1;
    for (List<String> texts : List.of(texts(700), texts(1), texts(300))) {
      parts.add(new IndexPart<>(write(texts).index, isLive));
      IntStream.range(0, texts.size()).filter(isLive).mapToObj(texts::get).forEach(live::add);
    }

    new Written(output -> FORMAT.merge(parts, column(live), OPTIONS, output))
        .assertSameFilesAs(write(live));
  }

  /** What a checksum cannot tell: a writer with a defect. */
  @Test
  void verificationFindsEveryChangedByte() {
    List<String> texts = IntStream.range(0, 130).mapToObj(row -> "cat cat w" + row % 35).toList();
    TextIndex sound = write(texts).index;
    byte[] terms = content(sound.terms());
    assertThat(new TextVerification(sound, column(texts), 1000).fault()).isEmpty();

    // Opening has compared the number of rows.
    for (int at = (int) sound.terms().start() + Integer.BYTES; at < terms.length; at++) {
      byte[] changed = terms.clone();
      changed[at] ^= (byte) (1 << at % Byte.SIZE);
      ByteInput.Region region =
          new ByteInput.Region(new HeapInput(changed), sound.terms().start(), terms.length);
      TextIndex index = new TextIndex(region, sound.positions(), 0);
      assertThat(new TextVerification(index, column(texts), 1000).fault())
          .as("byte %d", at)
          .isPresent();
    }
  }

  private static byte[] content(ByteInput.Region region) {
    byte[] bytes = new byte[(int) region.end()];
    region.input().getBytes(0, bytes, bytes.length);
    return bytes;
  }

  @Test
  void anIndexOnTheHeapServesAnEarlierViewAndGivesItsMemoryBack() {
    MemoryBudget budget = MemoryBudget.ofHeap(1 << 30);
    TextIndexes indexes = TextIndexes.growing();
    List<String> texts = List.of("cat", "dog", "cat dog", "cat");
    QueryTerms cat =
        QueryTerms.of(MatchQuery.of("cat"), TextField.of("body", TextAnalyzer.ENGLISH));

    indexes.covering("body", column(texts), budget);
    TextIndex index = indexes.covering("body", column(texts.subList(0, 3)), budget).get(0);

    assertThat(index.statistics(cat, 3, RoaringBitmap.bitmapOf(0)))
        .isEqualTo(new TextStatistics(cat.settings(), 2, 3, List.of(1L), null));
    assertThat(budget.used(MemoryPart.ATTRIBUTES)).isEqualTo(index.bytes());
    indexes.close();
    assertThat(indexes.covering("body", column(texts), budget)).hasSize(1);
    assertThat(budget.used(MemoryPart.ATTRIBUTES)).isZero();
  }

  @Test
  void onlyASealedSegmentIsRefusedAnIndexOnTheHeap() {
    MemoryBudget budget = MemoryBudget.ofHeap(64 << 20);
    TextColumn column = column(texts(500));
    try (Reservation others = budget.charge(MemoryPart.ATTRIBUTES, 0)) {
      others.set(budget.limit(MemoryPart.ATTRIBUTES));
      TextIndexes sealed = TextIndexes.sealed(Map.of());

      assertThat(TextIndexes.growing().covering("body", column, budget)).isNotEmpty();
      assertThatThrownBy(() -> sealed.covering("body", column, budget))
          .hasMessageContainingAll("'body'", "rewritten");
      others.set(0);
      assertThat(sealed.covering("body", column, budget)).isNotEmpty();
    }
  }

  @Test
  void statisticsOfOtherSettingsAreNotMixed() {
    TextIndex index = write(List.of("cat")).index;
    Function<Double, QueryTerms> cat =
        k1 ->
            QueryTerms.of(MatchQuery.of("cat"), new TextField("body", TextAnalyzer.ENGLISH, k1, 1));
    TextStatistics counted = index.statistics(cat.apply(0.0), 1, new RoaringBitmap());

    assertThat(counted.plus(index.statistics(cat.apply(-0.0), 1, new RoaringBitmap())).documents())
        .isEqualTo(2);
    assertThatThrownBy(() -> counted.plus(index.statistics(cat.apply(2.0), 1, new RoaringBitmap())))
        .hasMessageContaining("try again");
    assertThatThrownBy(() -> new TextSearch(cat.apply(2.0), counted))
        .hasMessageContaining("try again");
  }

  @Test
  void countsLiveRowsAfterAnyOrderOfDeletesAndViews() {
    List<String> texts = texts(4000);
    TextIndex index = write(texts).index;
    QueryTerms terms =
        QueryTerms.of(MatchQuery.of("cat x w7 w2000"), TextField.of("body", TextAnalyzer.ENGLISH));

    for (int deleted : new int[] {0, 5, 300, 301, 2000, 2001, 40}) {
      RoaringBitmap dead = RoaringBitmap.bitmapOfRange(0, deleted);
      TextIndex fresh = write(texts.subList(deleted, texts.size())).index;
      assertThat(index.statistics(terms, texts.size(), dead))
          .isEqualTo(fresh.statistics(terms, texts.size(), new RoaringBitmap()));
    }
  }

  @Test
  void aSearchOverSeveralWindowsFindsTheBestOfLucene() throws IOException {
    TextField field = TextField.of("body", TextAnalyzer.ENGLISH);
    List<String> texts = texts(3 * Window.ROWS + 77);
    TextIndex index = write(texts).index;
    Map<Long, String> byRow = new HashMap<>();
    texts.forEach(text -> byRow.put((long) byRow.size(), text));
    LuceneOracle lucene = new LuceneOracle(byRow, field);

    for (int trial = 0; trial < Sample.of(36, 5000); trial++) {
      MatchQuery query = random.query();
      QueryTerms terms = QueryTerms.of(query, field);
      int k = 1 + trial % 12;
      SparseResult found =
          new TextSearch(terms, index.statistics(terms, texts.size(), new RoaringBitmap()))
              .best(List.of(index), k, row -> true, RowOrder.BY_ORDINAL, Float.POSITIVE_INFINITY);

      Map<Long, Float> scores = lucene.scores(query);
      List<Float> best =
          scores.values().stream().sorted(Comparator.reverseOrder()).limit(k).toList();
      assertThat(found.size()).as("%s, %s", query, Seed.ofRun()).isEqualTo(best.size());
      for (int rank = 0; rank < best.size(); rank++) {
        assertThat(-found.distance(rank))
            .as("%s at rank %d, %s", query, rank, Seed.ofRun())
            .isCloseTo(best.get(rank), withinPercentage(1e-3))
            .isCloseTo(scores.get((long) found.row(rank)), withinPercentage(1e-3));
      }
    }
  }
}
