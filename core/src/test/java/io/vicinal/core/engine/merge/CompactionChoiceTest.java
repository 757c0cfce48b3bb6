package io.vicinal.core.engine.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.RecordId;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.attribute.AttributeIndexes;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.rows.VectorOrdinals;
import io.vicinal.core.segment.ProjectedSegment;
import io.vicinal.core.segment.Segment;
import io.vicinal.core.sparse.SparseIndex;
import io.vicinal.core.text.TextIndexes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;
import org.junit.jupiter.api.Test;
import org.roaringbitmap.RoaringBitmap;

class CompactionChoiceTest {
  @Test
  void mergesSegmentsOfAboutTheSameSize() {
    assertThat(chosen(100, 200, 300)).isEmpty();
    assertThat(chosen(100, 200, 300, 20_000)).isEmpty();
    assertThat(chosen(100, 200, 300, 20_000, 400_000, 4000)).isEqualTo(List.of(0, 1, 2, 5));
  }

  @Test
  void mergesNothingThatIsTooLargeTogether() {
    assertThat(chosen(1_040_000, 1_040_000, 1_040_000, 1_040_000)).isEmpty();
    assertThat(chosen(2_000_000, 2_000_000, 2_000_000, 2_000_000)).isEmpty();
  }

  /** A class that had become too large as a whole was never merged again. */
  @Test
  void mergesTheOldestOfAClassThatFitTogether() {
    assertThat(chosen(900_000, 900_000, 900_000, 900_000, 900_000)).isEqualTo(List.of(0, 1, 2, 3));
    assertThat(chosen(1_040_000, 1_040_000, 1_040_000, 1_040_000, 300_000))
        .isEqualTo(List.of(0, 1, 2, 4));
  }

  @Test
  void mergesUnlikeSizesOnRequest() {
    assertThat(chosen(43_000, 49_000, 8000)).isEmpty();
    assertThat(chosen(MergePolicy.FEWEST_GRAPHS, 43_000, 49_000, 8000)).containsExactly(2, 0, 1);
    assertThat(chosen(MergePolicy.FEWEST_GRAPHS, 300_000, 250_000, 90_000)).containsExactly(2, 1);
    assertThat(chosen(MergePolicy.FEWEST_GRAPHS, 300_000, 250_000)).isEmpty();
    assertThat(chosen(MergePolicy.FEWEST_GRAPHS, 100)).isEmpty();
  }

  @Test
  void anUnsearchedLoadMergesSmallGraphsAndLeavesLargerOnesUntilThereAreSixteen() {
    MergePolicy load = MergePolicy.ofGraphs(MergePolicy.Occasion.LOAD);

    assertThat(chosen(load, 100, 200, 20_000, 300, 400)).containsExactly(0, 1, 3, 4);
    assertThat(chosen(load, IntStream.generate(() -> 20_000).limit(15).toArray())).isEmpty();
    assertThat(chosen(load, IntStream.generate(() -> 20_000).limit(16).toArray())).hasSize(16);
  }

  @Test
  void mergesUnlikeListsAtRestIfTheLargestGrowsByHalf() {
    assertThat(chosen(MergePolicy.LISTS, 4_000_000, 2_000_000, 500_000, 60_000)).isEmpty();
    assertThat(chosen(MergePolicy.FEWEST_LISTS, 4_000_000, 2_000_000, 500_000, 60_000))
        .containsExactly(3, 2, 1, 0);
    assertThat(chosen(MergePolicy.FEWEST_LISTS, 4_000_000, 500_000, 500_000, 60_000, 100))
        .containsExactly(4, 3, 1, 2);
    assertThat(chosen(MergePolicy.FEWEST_LISTS, 4_000_000, 60_000, 60_000, 60_000)).isEmpty();
    assertThat(chosen(MergePolicy.FEWEST_LISTS, 9_000_000, 9_000_000, 100, 100)).isEmpty();
  }

  @Test
  void rewritesARowFewTimesIfTheShardRestsAfterEachSeal() {
    List<SegmentView> segments = new ArrayList<>();
    long rewritten = 0;
    for (int seal = 0; seal < 200; seal++) {
      segments.add(segment(50_000));
      List<SegmentView> sources = Compaction.choose(segments, MergePolicy.FEWEST_LISTS).sources();
      int rows = sources.stream().mapToInt(SegmentView::liveRows).sum();
      if (segments.removeAll(sources)) {
        segments.add(segment(rows));
      }
      rewritten += rows;
      assertThat(segments).hasSizeLessThan(8);
    }
    assertThat(rewritten / 10_000_000.0).isLessThan(7);
  }

  /** A caller may ask after every write. */
  @Test
  void rewritesNoLargeSegmentForAFewRows() {
    assertThat(chosen(MergePolicy.FEWEST_GRAPHS, 400_000, 100)).isEmpty();
    assertThat(chosen(MergePolicy.FEWEST_GRAPHS, 400_000, 100, 200)).containsExactly(1, 2);
    assertThat(chosen(MergePolicy.FEWEST_GRAPHS, 400_000, 100, 30_000)).containsExactly(1, 2, 0);
  }

  @Test
  void mergesThoseSourcesThatFitTheMemoryUnlessOneWouldHardlyGrow() {
    assertThat(pays(900_000, 900_000)).isTrue();
    assertThat(pays(30_000, 400_000)).isTrue();
    assertThat(pays(100, 400_000)).isFalse();
    assertThat(
            Compaction.pays(
                List.of(segment(140_000), segment(3_000_000)), MergePolicy.FEWEST_LISTS))
        .isFalse();
  }

  private static boolean pays(int rows, int otherRows) {
    return Compaction.pays(List.of(segment(rows), segment(otherRows)), MergePolicy.FEWEST_GRAPHS);
  }

  private static List<Integer> chosen(int... rows) {
    return chosen(MergePolicy.GRAPHS, rows);
  }

  /** Which of segments of so many rows are merged. */
  private static List<Integer> chosen(MergePolicy policy, int... rows) {
    List<SegmentView> segments = new ArrayList<>();
    for (int count : rows) {
      segments.add(segment(count));
    }
    return Compaction.choose(segments, policy).sources().stream().map(segments::indexOf).toList();
  }

  /** A segment of so many rows without a column. */
  private static SegmentView segment(int rows) {
    VectorSchemaRoot columns = new VectorSchemaRoot(new Schema(List.of()), List.of(), rows);
    return new SegmentView(
        new Unread(), Rows.of(List.of(RowGroup.of(columns))), new RoaringBitmap());
  }

  private static final class Unread implements Segment {
    @Override
    public SchemaVersion schema() {
      throw new UnsupportedOperationException();
    }

    @Override
    public ProjectedSegment as(SchemaVersion version) {
      throw new UnsupportedOperationException();
    }

    @Override
    public long id() {
      throw new AssertionError("not needed to choose");
    }

    @Override
    public VectorIndex index(String vectorField) {
      throw new AssertionError("not needed to choose");
    }

    @Override
    public VectorOrdinals ordinals(String vectorField) {
      throw new AssertionError("not needed to choose");
    }

    @Override
    public SparseIndex sparseIndex(String sparseField) {
      throw new AssertionError("not needed to choose");
    }

    @Override
    public TextIndexes textIndexes() {
      return TextIndexes.growing();
    }

    @Override
    public AttributeIndexes attributeIndexes() {
      throw new AssertionError("not needed to choose");
    }

    @Override
    public int find(RecordId id, Rows rows) {
      throw new AssertionError("not needed to choose");
    }

    @Override
    public void release() {
      throw new AssertionError("not needed to choose");
    }
  }
}
