package io.vicinal.simd;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.core.distance.DistanceKernels;
import io.vicinal.core.distance.KernelContract;
import io.vicinal.core.distance.Kernels;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VectorKernelsTest implements KernelContract {
  @Override
  public DistanceKernels kernels() {
    return new VectorKernels();
  }

  /** The rounds are enough for the compiler, which may reorder the Vector API's own sum. */
  @Test
  void addUpTheirLanesInOneOrderBeforeAndAfterTheyAreCompiled() {
    DistanceKernels kernels = kernels();
    int lanes = VectorKernels.SPECIES.length();
    Random random = new Random(SEED);
    float[] zeros = new float[lanes];
    float[] ones = new float[lanes];
    Arrays.fill(ones, 1);
    float[] vector = new float[lanes];
    float[] squares = new float[lanes];
    float[][] arrays = {vector};
    int[] places = new int[2 * DistanceKernels.ROWS];
    float[][] found = new float[3][DistanceKernels.ROWS];
    int differing = 0;

    for (int round = 0; round < 200_000; round++) {
      for (int lane = 0; lane < lanes; lane++) {
        vector[lane] = random.nextFloat();
        squares[lane] = vector[lane] * vector[lane];
      }
      kernels.dots(ones, 0, arrays, places, lanes, found[0]);
      kernels.manhattans(zeros, 0, arrays, places, lanes, found[1]);
      kernels.squaredEuclideans(zeros, 0, arrays, places, lanes, found[2]);
      float sum = sumByHalves(vector, 0, 1);
      float squared = sumByHalves(squares, 0, 1);
      differing += countOthers(sum, found[0]) + countOthers(sum, found[1]);
      differing += countOthers(sum, kernels.dot(ones, 0, vector, 0, lanes));
      differing += countOthers(sum, kernels.manhattan(zeros, 0, vector, 0, lanes));
      differing += countOthers(squared, found[2]);
      differing += countOthers(squared, kernels.squaredEuclidean(zeros, 0, vector, 0, lanes));
    }

    assertThat(differing).as("sums in another order, seed %d", SEED).isZero();
  }

  /** Adds up every {@code step}-th lane from {@code first} on, as a balanced tree. */
  private static float sumByHalves(float[] lanes, int first, int step) {
    return step == lanes.length
        ? lanes[first]
        : sumByHalves(lanes, first, 2 * step) + sumByHalves(lanes, first + step, 2 * step);
  }

  private static int countOthers(float expected, float... found) {
    int others = 0;
    for (float sum : found) {
      others += sum == expected ? 0 : 1;
    }
    return others;
  }

  @Test
  void areChosenWhereTheIncubatorModuleIsPresent() {
    assertThat(Kernels.best()).isInstanceOf(VectorKernels.class);
    assertThat(Kernels.best().name()).startsWith("vector-");
  }

  @Test
  void withoutTheIncubatorModuleTheScalarKernelsRunAndOneLineNamesTheFlag() throws Exception {
    List<String> lines = run();
    assertThat(lines).last().isEqualTo("kernels: scalar, dot: 11.0");
    assertThat(lines)
        .filteredOn(line -> line.contains("distance kernels"))
        .singleElement()
        .asString()
        .contains("WARN", "scalar", "--add-modules jdk.incubator.vector");
  }

  @Test
  void withTheIncubatorModuleOneLineNamesTheKernels() throws Exception {
    List<String> lines = run("--add-modules", "jdk.incubator.vector");
    assertThat(lines).last().asString().startsWith("kernels: vector-").endsWith("dot: 11.0");
    assertThat(lines)
        .filteredOn(line -> line.contains("distance kernels"))
        .singleElement()
        .asString()
        .contains("INFO", "vector-");
  }

  @ParameterizedTest
  @CsvSource({"-XX:-UseFMA, no FMA", "-XX:TieredStopAtLevel=1, TieredStopAtLevel", "-Xint, -Xint"})
  void theScalarKernelsRunWhereTheVectorApiIsEmulated(String flag, String cause) throws Exception {
    List<String> lines = run("--add-modules", "jdk.incubator.vector", flag);

    assertThat(lines).last().isEqualTo("kernels: scalar, dot: 11.0");
    assertThat(lines).anySatisfy(line -> assertThat(line).contains("WARN", cause));
  }

  /** Runs {@link KernelProbe} in a virtual machine of its own. */
  private static List<String> run(String... flags) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("-Xmx64m");
    command.addAll(List.of(flags));
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.add(KernelProbe.class.getName());
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output.lines().toList();
  }
}
