package io.vicinal.core.quantization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Metric;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.io.BlockFiles;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.io.FileHeader;
import io.vicinal.core.io.FormatPage;
import io.vicinal.core.io.FormatPage.Field;
import io.vicinal.core.io.GoldenFile;
import io.vicinal.core.vector.HeapVectors;
import io.vicinal.core.vector.SharedWork;
import io.vicinal.core.vector.TablePlace;
import io.vicinal.core.vector.VectorSource;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CodesFormatTest {
  private static final SharedWork ALONE = SharedWork.onCaller("quantizing");
  private static final FormatPage PAGE = FormatPage.read("codes.md");
  private static final UUID OWNER = UUID.fromString("00112233-4455-6677-8899-aabbccddeeff");
  private static final String FILE = "v.codes";

  private final FaultyDirectory directory = FaultyDirectory.create();
  private final HeapVectors vectors = vectors(new float[] {1, 0});

  @Test
  void thePageHasTheOffsetsOfTheCode() {
    assertThat(PAGE.fields("Layout"))
        .containsExactly(
            new Field("header", 0, FileHeader.LENGTH),
            new Field("rows", CodesFormat.ROWS_OFFSET, 4),
            new Field("dimension", CodesFormat.DIMENSION_OFFSET, 4),
            new Field("metric", CodesFormat.METRIC_OFFSET, 4),
            new Field("components", CodesFormat.COMPONENTS_OFFSET, 4),
            new Field("bits", CodesFormat.BITS_OFFSET, 4),
            new Field("ints", CodesFormat.INTS_OFFSET, 4),
            new Field("kind", CodesFormat.KIND_OFFSET, 4));
    assertThat(CodesFormat.MEAN_OFFSET).isEqualTo(68);
  }

  @Test
  void thePageShowsTheSmallestFile() {
    write();
    assertThat(PAGE.hexDump()).isEqualTo(FormatPage.hexDumpOf(directory.bytes(FILE)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"v1", "v2"})
  void readsOldVersionsAsTheyWereReleased(String version) {
    directory.overwrite(FILE, GoldenFile.read("codes/" + version + "/v.codes"));
    QuantizedVectors read =
        CodesFile.read(BlockFiles.open(directory, FILE), OWNER, vectors, 1, TablePlace.HEAP);
    assertThat(read.coder().shape().number()).isEqualTo(CodeShape.AXES);
    QuantizedVectors written = codes(coder());
    assertThat(firstCode(read)).isEqualTo(firstCode(written));
  }

  @Test
  void writesCodesOfPartsAsTheGoldenFileHasThem() {
    CodesFile.write(codes(coderOfParts()), vectors, directory, FILE, OWNER);
    assertThat(directory.bytes(FILE)).isEqualTo(GoldenFile.read("codes/v3/parts.codes"));
  }

  @Test
  void codesOfPartsHaveEightBitsAndTheLengthThatTheyNeed() {
    CodesFile.write(codes(coderOfParts()), vectors, directory, FILE, OWNER);
    byte[] intact = directory.bytes(FILE);
    assertDamaged(intact, CodesFormat.BITS_OFFSET, 4, "bits and kind of quantization");
    assertDamaged(intact, CodesFormat.KIND_OFFSET, 5, "bits and kind of quantization");
    assertDamaged(intact, CodesFormat.INTS_OFFSET, 8, "length of a code 4, found 8");
    assertDamaged(intact, CodesFormat.COMPONENTS_OFFSET, 3, "components 1 to 2, found 3");
  }

  private void assertDamaged(byte[] intact, int offset, int value, String expected) {
    byte[] damaged = intact.clone();
    damaged[offset] = (byte) value;
    directory.overwrite(FILE, damaged);
    assertRefused(vectors, expected);
  }

  @Test
  void readsWhatItWritesOfEveryCoder() {
    for (VectorCoder coder : coders()) {
      QuantizedVectors codes = codes(coder);
      String file = "v" + coder.shape().number() + "-" + coder.shape().bits() + ".codes";
      CodesFile.write(codes, vectors, directory, file, OWNER);
      QuantizedVectors read =
          CodesFile.read(BlockFiles.open(directory, file), OWNER, vectors, 3, TablePlace.HEAP);
      assertThat(read.coder().shape()).isEqualTo(coder.shape());
      assertThat(firstCode(read)).isEqualTo(firstCode(codes));
      assertThat(read.compared(5)).isEqualTo(15);
      QuantizedVectors again = new QuantizedVectors(read.coder(), 1, 3);
      again.setAll(vectors, 1, ALONE, () -> {});
      assertThat(again.chunk(0)).as("coded by what was read").isEqualTo(codes.chunk(0));
    }
  }

  @Test
  void everyFlippedBitIsDamage() {
    write();
    byte[] intact = directory.bytes(FILE);
    for (int bit = 0; bit < intact.length * 8; bit++) {
      byte[] damaged = intact.clone();
      damaged[bit / 8] ^= (byte) (1 << (bit % 8));
      directory.overwrite(FILE, damaged);
      assertThatThrownBy(() ->
              CodesFile.read(BlockFiles.open(directory, FILE), OWNER, vectors, 1, TablePlace.HEAP))
          .as("bit %d", bit)
          .isInstanceOf(DamagedFileException.class);
    }
  }

  @Test
  void codesOfOtherVectorsAreRefused() {
    write();
    assertRefused(vectors(new float[] {1, 0}, new float[] {0, 1}), "rows 2, found 1");
    assertRefused(vectors(new float[] {1, 0, 0}), "dimension 3, found 2");
    assertThatThrownBy(() ->
            CodesFile.read(
                BlockFiles.open(directory, FILE), new UUID(0, 0), vectors, 1, TablePlace.HEAP))
        .hasMessageContaining("owner");
  }

  private void assertRefused(HeapVectors others, String expected) {
    assertThatThrownBy(() ->
            CodesFile.read(BlockFiles.open(directory, FILE), OWNER, others, 1, TablePlace.HEAP))
        .isInstanceOf(DamagedFileException.class)
        .hasMessageContaining(expected);
  }

  private void write() {
    CodesFile.write(codes(coder()), vectors, directory, FILE, OWNER);
  }

  private static VectorCoder coder() {
    return LinearCoder.train(Metric.EUCLIDEAN, new float[] {1, 0, 2, 0, 3, 0}, 2, 8, 1, 7, ALONE);
  }

  private static VectorCoder coderOfParts() {
    return ProductCoder.train(Metric.EUCLIDEAN, new float[] {1, 0, 2, 0, 3, 0}, 2, 16);
  }

  private static List<VectorCoder> coders() {
    float[] sample = {1, 0, 2, 0, 3, 0};
    return List.of(
        LinearCoder.train(Metric.EUCLIDEAN, sample.clone(), 2, 4, 1, 7, ALONE),
        LinearCoder.centred(Metric.EUCLIDEAN, sample, 2, 8),
        LinearCoder.centred(Metric.EUCLIDEAN, sample, 2, 7),
        LinearCoder.rotated(Metric.EUCLIDEAN, sample, 2, 4, 7),
        LinearCoder.rotated(Metric.EUCLIDEAN, sample, 2, 1, 7),
        coderOfParts());
  }

  private QuantizedVectors codes(VectorCoder coder) {
    QuantizedVectors codes = new QuantizedVectors(coder, 1, 3);
    codes.setAll(vectors, 1, ALONE, () -> {});
    return codes;
  }

  private static int[] firstCode(QuantizedVectors codes) {
    int[] code = new int[codes.coder().codeInts()];
    codes.copy(0, code, 0);
    return code;
  }

  private static HeapVectors vectors(float[]... rows) {
    HeapVectors storage =
        new HeapVectors(MetricDistance.of(Metric.EUCLIDEAN), rows[0].length, rows.length);
    for (int row = 0; row < rows.length; row++) {
      storage.append(VectorSource.of(rows), row);
    }
    return storage;
  }
}
