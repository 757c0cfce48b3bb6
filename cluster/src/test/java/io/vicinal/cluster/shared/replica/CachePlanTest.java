package io.vicinal.cluster.shared.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class CachePlanTest {
  /** A file that is described by some words. */
  private record File(long bytes, String words) implements CachePlan.Candidate {
    @Override
    public boolean isLocal() {
      return words.contains("local");
    }

    @Override
    public boolean isWanted() {
      return isSearched();
    }

    @Override
    public boolean isIndex() {
      return words.contains("index");
    }

    @Override
    public boolean isSearched() {
      return words.contains("searched");
    }

    @Override
    public boolean isPresent() {
      return !words.contains("snapshot");
    }
  }

  @Test
  void snapshotsGoFirstThenUnsearchedFilesThenRows() {
    List<File> files =
        List.of(
            new File(10, "local searched index"),
            new File(10, "local searched rows"),
            new File(10, "local index"),
            new File(10, "local searched index of a snapshot"));

    for (int kept = 0; kept <= files.size(); kept++) {
      assertThat(CachePlan.of(files, 10L * kept).evictions())
          .isEqualTo(files.subList(kept, files.size()));
    }
  }

  @Test
  void aSearchedIndexTakesThePlaceOfRows() {
    File index = new File(10, "searched index");
    File rows = new File(10, "local searched rows");

    assertThat(CachePlan.of(List.of(rows, index), 15))
        .isEqualTo(new CachePlan<>(List.of(rows), List.of(index)));
  }

  @Test
  void noFileIsFetchedInPlaceOfAnEqualOneOrWithoutSearches() {
    List<File> files =
        List.of(
            new File(5, "searched rows"),
            new File(10, "local searched rows"),
            new File(1, "index"));

    assertThat(CachePlan.of(files, 12)).isEqualTo(new CachePlan<>(List.of(), List.of()));
  }

  @Test
  void aFileThatDoesNotFitLeavesItsRoomToSmallerOnes() {
    File large = new File(100, "local searched index");

    assertThat(CachePlan.of(List.of(large, new File(10, "local rows")), 50).evictions())
        .containsExactly(large);
  }
}
