package io.vicinal.core.attribute;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.IndexInput;
import io.vicinal.core.index.IndexOutput;
import io.vicinal.core.index.VerifyOptions;
import io.vicinal.core.io.BlockFiles;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FileHeader;
import io.vicinal.core.io.FormatPage;
import io.vicinal.core.io.GoldenFile;
import io.vicinal.testkit.Seed;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.roaringbitmap.RoaringBitmap;

/** {@code IndexFormatsTest} runs the contract of all formats on this one. */
class AttributeFormatTest {
  private static final UUID OWNER = UUID.fromString("00112233-4455-6677-8899-aabbccddeeff");
  private static final String FILE = "attributes.idx";
  private static final int FOOTER_BYTES = 16;
  private static final IndexedField FIELD = IndexedField.of("c", IndexedField.Kind.VALUE);
  private static final VerifyOptions ALL = new VerifyOptions(row -> true, 1);

  private final AttributeFormat format = new AttributeFormat();
  private final FaultyDirectory directory = FaultyDirectory.create();
  private final Seed seed = Seed.ofRun();

  @Test
  void pageAndGoldenFileHaveItsBytes() {
    write(example());

    byte[] bytes = directory.bytes(FILE);
    assertThat(FormatPage.read("attributes.md").hexDump()).isEqualTo(FormatPage.hexDumpOf(bytes));
    assertThat(bytes).isEqualTo(GoldenFile.read("attributes/v1/" + FILE));
  }

  @Test
  void verifyFindsAnyWrongByteThatHasARightChecksum() {
    write(example());
    byte[] sound = directory.bytes(FILE);
    for (int at = FileHeader.LENGTH; at < sound.length - FOOTER_BYTES; at++) {
      for (int bit : new int[] {1, 8, 128}) {
        byte[] wrong = sound.clone();
        wrong[at] ^= (byte) bit;
        directory.overwrite(FILE, wrong);
        try {
          assertThat(format.verify(example(), input(), ALL)).as("byte %d", at).isNotEmpty();
        } catch (DamagedFileException e) {
          assertThat(e).hasMessageContaining(FILE);
        }
      }
    }
  }

  @Test
  void sortsLongKeysInSeveralRunsAndFindsRangesInAll() {
    SplittableRandom random = seed.random();
    List<byte[]> keys = keys(25_000, KeyRanges.KEY_BYTES - 16, random);
    AttributeColumns columns = columns(keys);
    write(columns);
    StoredAttributes opened = format.open(columns, input());

    assertThat(AttributeFile.open(BlockFiles.open(directory, FILE), OWNER, columns).get(FIELD))
        .hasSize(2);
    assertThat(format.verify(columns, input(), ALL)).isEmpty();
    for (int i = 0; i < 40; i++) {
      byte[] low = keys.get(random.nextInt(keys.size()));
      byte[] high = i % 2 == 0 ? low : keys.get(random.nextInt(keys.size()));
      KeyRanges range =
          KeyRanges.union(List.of(KeyRanges.below(low), KeyRanges.above(high))).complement();
      int[] expected =
          IntStream.range(0, keys.size())
              .filter(row -> Arrays.compareUnsigned(low, keys.get(row)) <= 0)
              .filter(row -> Arrays.compareUnsigned(keys.get(row), high) <= 0)
              .toArray();

      Postings postings = opened.find(FIELD, range, keys.size()).orElseThrow();
      RoaringBitmap found = postings.certain();
      found.or(RoaringBitmap.and(postings.doubtful(), RoaringBitmap.bitmapOf(expected)));
      assertThat(found.toArray()).as("%s", seed).isEqualTo(expected);
      assertThat(postings.doubtfulCount()).as("two blocks of each run").isLessThan(2 * 2 * 24);
    }
  }

  @Test
  void ordersEntriesByKeyAndThenByRow() {
    SplittableRandom random = seed.random();
    for (int count : new int[] {1, 100, 5000}) {
      List<byte[]> keys = keys(count, random.nextInt(6), random);
      SortedRun run =
          RunBuilder.sort(columns(keys).keys().apply(FIELD), 0, count, Long.MAX_VALUE, any -> true)
              .orElseThrow();

      assertThat(IntStream.range(0, count).map(run::row).boxed().toList())
          .as("%s", seed)
          .isEqualTo(
              IntStream.range(0, count)
                  .boxed()
                  .sorted(Comparator.comparing(keys::get, Arrays::compareUnsigned))
                  .toList());
    }
  }

  /** Keys that begin alike, and of which some are frequent and some are prefixes of others. */
  private static List<byte[]> keys(int count, int common, SplittableRandom random) {
    List<byte[]> keys = new ArrayList<>();
    for (int row = 0; row < count; row++) {
      byte[] key = new byte[1 + common + random.nextInt(12)];
      for (int i = 1 + common; i < key.length; i++) {
        key[i] = (byte) (row % 3 == 0 ? random.nextInt() : -random.nextInt(2));
      }
      keys.add(key);
    }
    return keys;
  }

  private static AttributeColumns example() {
    List<byte[]> keys = new ArrayList<>(Collections.nCopies(8, text("red")));
    keys.addAll(0, List.of(text("blue"), SortKeys.ofNull()));
    return columns(keys);
  }

  private static byte[] text(String value) {
    return SortKeys.ofUtf8(value.getBytes(UTF_8));
  }

  private static AttributeColumns columns(List<byte[]> keys) {
    RowKeys source = new ListedKeys(keys.size(), row -> List.of(keys.get(row)));
    return new AttributeColumns(keys.size(), List.of(FIELD), field -> source);
  }

  private void write(AttributeColumns columns) {
    format.write(
        columns, BuildOptions.onCaller(() -> {}), new IndexOutput(directory, OWNER, "attributes"));
  }

  private IndexInput input() {
    return new IndexInput(
        OWNER,
        "attributes",
        Set.of(FILE),
        name -> BlockFiles.open(directory, name),
        Optional.empty());
  }
}
