package io.vicinal.core.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CachedInputTest {
  private static final int INTS = 20_000;

  /** Each int of its content is its own index. */
  private static CachedInput numbers() {
    FaultyDirectory directory = FaultyDirectory.create();
    FileHeader header = new FileHeader(FileKind.SCRATCH, 1, new UUID(1, 2));
    try (ChecksummedOutput output = ChecksummedOutput.createFramed(directory, "numbers", header)) {
      output.putInts(IntStream.range(0, INTS).toArray(), 0, INTS);
      output.finish();
    }
    return BlockFiles.open(directory, "numbers").cached();
  }

  @Test
  void gathersIntsOnBothSidesOfEveryBlockInAnyOrder() {
    int[] indexes =
        IntStream.concat(IntStream.range(0, INTS), IntStream.of(9000, 3, 19_999)).toArray();
    int[] gathered = indexes.clone();

    numbers().gatherInts(FileHeader.LENGTH, gathered, gathered.length);

    assertThat(gathered).isEqualTo(indexes);
  }

  @Test
  void touchesRecordsThatStraddleBlocksOrEndTheFile() {
    CachedInput input = numbers();
    int[] records = IntStream.range(0, INTS / 10).toArray();
    long end = FileHeader.LENGTH + INTS * Integer.BYTES;
    assertThat(input.isLoaded(0, end)).isFalse();

    int unused = input.touch(FileHeader.LENGTH, 10 * Integer.BYTES, records, 0, records.length);

    assertThat(input.isLoaded(0, end)).isTrue();
  }
}
