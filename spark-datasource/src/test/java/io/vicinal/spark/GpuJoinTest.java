package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Metric;
import io.vicinal.core.device.Device;
import io.vicinal.core.device.DeviceException;
import io.vicinal.core.device.DeviceProvider;
import io.vicinal.core.device.Devices;
import io.vicinal.core.device.SimulatedDevice;
import io.vicinal.spark.applications.NearDuplicates;
import io.vicinal.spark.applications.Neighborhood;
import io.vicinal.spark.join.NearestSettings;
import io.vicinal.spark.neighbors.scan.TaskGpu;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Joins on a simulated GPU, which comes with one more jar, against the same joins on the CPU. */
@ExtendWith(SparkFixture.Extension.class)
final class GpuJoinTest {
  private static final int QUERIES = 250;
  private static final int TARGETS = 1500;
  private static final String ON_GPU = "numGpuDistanceComputations";
  private static final String FALLBACKS = "numGpuFallbacks";

  private static Path jar = Path.of("");
  private static volatile Supplier<Device> gpu = SimulatedDevice::new;
  private static volatile OptionalLong budget = OptionalLong.empty();

  private final ClassLoader usual = Thread.currentThread().getContextClassLoader();
  private final SparkSession session;

  /** Gives tasks the GPU of the running test. */
  public static final class Provider implements DeviceProvider {
    @Override
    public Device open(int ordinal, OptionalLong bytes) {
      budget = bytes;
      return gpu.get();
    }
  }

  GpuJoinTest(SparkFixture spark) {
    session = spark.session().newSession();
    // Some vectors match nothing, and many are equal.
    String rows =
        """
        SELECT id, id %% 3 AS tenant,
          CASE WHEN id %% 53 = 0 THEN NULL WHEN id %% 11 = 0 THEN array(.5f, .5f, -.5f, 0f)
            ELSE transform(array(1, 2, 3, 4), i -> float(hash(id, i, %2$d) / 2e9)) END AS v
        FROM range(%1$d)
        """;
    session.sql(rows.formatted(QUERIES, 1)).localCheckpoint().createOrReplaceTempView("q");
    session.sql(rows.formatted(TARGETS, 2)).localCheckpoint().createOrReplaceTempView("t");
  }

  /** The executor keeps the jar. Other tests do not see it, since their driver lacks it. */
  @BeforeAll
  static void addTheJar(SparkFixture spark) throws IOException {
    jar = Files.createTempFile("simulated-gpu", ".jar");
    jar.toFile().deleteOnExit();
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar))) {
      out.putNextEntry(new JarEntry("META-INF/services/" + DeviceProvider.class.getName()));
      out.write(Provider.class.getName().getBytes(StandardCharsets.UTF_8));
    }
    spark.session().sparkContext().addJar(jar.toString());
  }

  @BeforeEach
  void haveAWorkingGpu() {
    gpu = SimulatedDevice::new;
  }

  @AfterEach
  void takeTheJarFromTheDriver() {
    Thread.currentThread().setContextClassLoader(usual);
  }

  private void giveTheJarToTheDriver() throws IOException {
    URL[] jars = {jar.toUri().toURL()};
    Thread.currentThread().setContextClassLoader(new URLClassLoader(jars, usual));
  }

  private static Device withoutDriver() {
    throw new DeviceException("cannot load the driver");
  }

  private KnnJoin join() {
    return join(session.table("q"), session.table("t"));
  }

  private static KnnJoin join(Dataset<Row> queries, Dataset<Row> targets) {
    return KnnJoin.of(queries.as("q"), "v")
        .with(targets.as("t"), "v")
        .k(5)
        .by(Metric.EUCLIDEAN)
        .withDistance("d");
  }

  private static Dataset<Row> pairs(KnnJoin join) {
    return join.join().select("q.id", "t.id", "d");
  }

  /** An exact join of sides whose size the planner cannot tell, so it expects a large one. */
  private Dataset<Row> ofUnknownSize() {
    Dataset<Row> queries = session.table("q").selectExpr("id", "explode(array(v)) AS v");
    Dataset<Row> targets = session.table("t").selectExpr("id", "explode(array(v)) AS v");
    return pairs(join(queries, targets).exact());
  }

  @ParameterizedTest
  @CsvSource({
    "EUCLIDEAN, true, Infinity",
    "COSINE, q.tenant = t.tenant, Infinity",
    "DOT, (t.id + q.id) % 40 = 0, Infinity",
    "COSINE, t.id <> q.id, 0.01"
  })
  void givesTheRowsOfTheCpu(Metric metric, String condition, double within) {
    KnnJoin join = join().by(metric).where(condition).within(within).exact();
    List<Row> onCpu = pairs(join).collectAsList();
    session.conf().set(TaskGpu.REQUIRED, true);

    Dataset<Row> found = pairs(join);

    assertThat(found.collectAsList()).isNotEmpty().hasSameSizeAs(onCpu);
    assertThat(new HashSet<>(found.collectAsList())).isEqualTo(new HashSet<>(onCpu));
    assertThat(SparkFixture.plan(found)).contains("on Simulated GPU");
    assertThat(NearestTables.metric(found, ON_GPU))
        .isPositive()
        .isEqualTo(NearestTables.metric(found, "numDistanceComputations"));
  }

  @Test
  void meetsTheRecallTargetInLists() {
    session.conf().set(NearestSettings.TASKS, 1);
    KnnJoin self = join(session.table("t"), session.table("t"));
    Set<Row> truth = new HashSet<>(pairs(self.exact()).collectAsList());
    session.conf().set(TaskGpu.REQUIRED, true);

    Dataset<Row> found = self.join().hint("knn_ivf").select("q.id", "t.id", "d");

    assertThat(new HashSet<>(found.collectAsList()))
        .filteredOn(truth::contains)
        .hasSizeGreaterThan(truth.size() * 95 / 100);
    assertThat(SparkFixture.plan(found)).contains("on Simulated GPU", "at run time: ivf");
    assertThat(NearestTables.metric(found, ON_GPU)).isPositive();
  }

  @Test
  void findsTheSameNearDuplicates() {
    NearDuplicates rows =
        NearDuplicates.of(session.table("q"), "id", "v")
            .searching(Neighborhood.of(10).by(Metric.COSINE));
    List<Row> onCpu = rows.clustersWithin(0.01).collectAsList();
    SimulatedDevice device = new SimulatedDevice();
    gpu = () -> device;
    session.conf().set(TaskGpu.REQUIRED, true);

    assertThat(rows.clustersWithin(0.01).collectAsList())
        .containsExactlyInAnyOrderElementsOf(onCpu);
    assertThat(device.selections()).isPositive();
  }

  @Test
  void needsOnlyTheJarForALargeJoinAndLeavesASmallOneToTheCpu() throws IOException {
    assertThat(SparkFixture.plan(ofUnknownSize())).doesNotContain("GPU", "CPU");
    giveTheJarToTheDriver();
    session.conf().set(TaskGpu.MEMORY, 8192);

    Dataset<Row> large = ofUnknownSize();
    large.collectAsList();

    assertThat(NearestTables.metric(large, ON_GPU)).isPositive();
    assertThat(budget).hasValue(8L << 30);
    assertThat(SparkFixture.plan(pairs(join()))).doesNotContain("GPU");
  }

  @Test
  void expectsAnExactScanWhereTheCpuWouldTrainLists() {
    Dataset<Row> rows = session.range(1_000_000).selectExpr("id", "array(float(id), 1f) AS v");
    KnnJoin join = join(rows, rows);
    assertThat(SparkFixture.plan(join.join())).contains("expected: ivf");

    session.conf().set(TaskGpu.REQUIRED, true);

    assertThat(SparkFixture.plan(join.join())).contains("expected: exact scan");
  }

  @Test
  void fallsBackToTheCpuAndSaysSoOnce() throws IOException {
    Set<Row> onCpu = new HashSet<>(ofUnknownSize().collectAsList());
    giveTheJarToTheDriver();
    gpu = GpuJoinTest::withoutDriver;

    Dataset<Row> found = ofUnknownSize();
    try (Warnings warnings = Warnings.of(Devices.class)) {
      assertThat(new HashSet<>(found.collectAsList())).isEqualTo(onCpu);
      assertThat(warnings.messages()).singleElement().asString().endsWith("cannot load the driver");
    }
    assertThat(SparkFixture.plan(found)).contains("on the CPU, for cannot load the driver");
    assertThat(NearestTables.metric(found, FALLBACKS)).isPositive();
    assertThat(NearestTables.metric(found, ON_GPU)).isZero();
  }

  @Test
  void finishesOnTheCpuWhenTheGpuIsLost() throws IOException {
    List<Row> onCpu = ofUnknownSize().collectAsList();
    giveTheJarToTheDriver();
    gpu = () -> new SimulatedDevice().lostAfter(1);

    Dataset<Row> found = ofUnknownSize();

    assertThat(found.collectAsList()).hasSameSizeAs(onCpu).allMatch(new HashSet<>(onCpu)::contains);
    assertThat(NearestTables.metric(found, FALLBACKS)).isPositive();
    assertThat(NearestTables.metric(found, ON_GPU))
        .isPositive()
        .isLessThan(NearestTables.metric(found, "numDistanceComputations"));
  }

  @Test
  void namesWhatIsMissingIfTheGpuIsRequired() {
    session.conf().set(TaskGpu.REQUIRED, true);
    assertThatThrownBy(() -> pairs(join().by(Metric.MANHATTAN)).collectAsList())
        .hasMessageContainingAll("the manhattan distance", "unset " + TaskGpu.REQUIRED);

    gpu = GpuJoinTest::withoutDriver;
    assertThatThrownBy(() -> SparkFixture.plan(pairs(join())))
        .hasMessageStartingWith("Cannot join on a GPU: cannot load the driver");

    gpu = () -> new SimulatedDevice().lostAfter(0);
    assertThatThrownBy(() -> pairs(join()).collectAsList())
        .hasMessageContaining("Cannot join on a GPU: the simulated GPU is lost");
  }
}
