package io.vicinal.spark.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.core.directory.DeletionVector;
import io.vicinal.core.directory.ShippedSegment;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which segments a compaction rewrites together, where a row takes one byte. */
final class CompactionPolicyTest {
  private final CompactionPolicy policy = new CompactionPolicy(100, 1000, Set.of("old"));

  @Test
  void packsSmallSegmentsUpToItsSizeAndLeavesLargeOnesAlone() {
    assertThat(
            groups(
                segment("a", 50, 0),
                segment("large", 70, 13),
                segment("b", 40, 0),
                segment("alone", 30, 0),
                segment("c", 10, 0)))
        .containsExactly(List.of("a", "b", "c"));
  }

  @Test
  void rewritesASingleSegmentForItsDeletedRowsOrItsStyle() {
    assertThat(groups(segment("sparse", 500, 100), segment("old", 200, 0)))
        .containsExactly(List.of("sparse"), List.of("old"));
  }

  private List<List<String>> groups(ShippedSegment... segments) {
    return policy.groups(Stream.of(segments).filter(policy::wants).toList()).stream()
        .map(group -> group.stream().map(ShippedSegment::folder).toList())
        .toList();
  }

  private static ShippedSegment segment(String folder, long rows, long deleted) {
    return new ShippedSegment(
        folder,
        rows,
        rows,
        0,
        0,
        deleted == 0 ? null : new DeletionVector("file", deleted, 0, 0),
        false);
  }
}
