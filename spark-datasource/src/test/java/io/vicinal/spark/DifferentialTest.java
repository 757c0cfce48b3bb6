package io.vicinal.spark;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random statements on tables of random columns and keys, against the same on Parquet. Each seed
 * runs one statement of every kind, or of four random kinds in a {@link Sample}, and none that is
 * fit may be refused.
 */
@ExtendWith(SparkFixture.Extension.class)
final class DifferentialTest {
  private static final int FEW = 1;
  private static final int MANY = Integer.getInteger("vicinal.tables", 40);

  private final SparkFixture spark;

  DifferentialTest(SparkFixture spark) {
    this.spark = spark;
  }

  static Stream<Seed> firstSeeds() {
    return seeds(0, FEW);
  }

  static Stream<Seed> furtherSeeds() {
    return seeds(FEW, FEW + MANY);
  }

  private static Stream<Seed> seeds(int from, int to) {
    return LongStream.range(from, to).mapToObj(i -> new Seed(Seed.ofRun().value() + i));
  }

  @ParameterizedTest
  @MethodSource("firstSeeds")
  void aCollectionAnswersAsAParquetTableDoes(Seed seed) {
    seed.run(random -> play(new Random(random.nextLong())));
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("furtherSeeds")
  void manyMoreDo(Seed seed) {
    aCollectionAnswersAsAParquetTableDoes(seed);
  }

  private void play(Random random) {
    try (TwinTables twins = new TwinTables(spark, "differential")) {
      RandomStatements statements = new RandomStatements(random, twins);
      List<Runnable> writes = statements.create() ? statements.writes() : List.of();
      for (Runnable write : writes.stream().limit(Sample.of(4, writes.size())).toList()) {
        statements.refill();
        statements.query();
        write.run();
      }
      assertThat(twins.refusals()).as("refusals of statements that are fit").isEmpty();
    }
  }
}
