package io.vicinal.core.hnsw;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.HnswParameters;
import io.vicinal.api.Metric;
import io.vicinal.api.Quantization;
import io.vicinal.api.Quantization.Scheme;
import io.vicinal.api.Storage;
import io.vicinal.api.VectorField;
import io.vicinal.core.io.BlockFiles;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.quantization.LinearCoder;
import io.vicinal.core.quantization.VectorCoder;
import io.vicinal.core.vector.ClusteredVectors;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.SearchPlan;
import io.vicinal.core.vector.TablePlace;
import io.vicinal.testkit.Sample;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Searches that walk on codes. */
class QuantizedIndexTest {
  private static final long SEED = 31;
  private static final int DIMENSION = 96;
  private static final int K = 10;
  private static final int EF = 64;
  private static final HnswParameters PARAMETERS = HnswParameters.of(8, 60, EF);
  private static final UUID OWNER = new UUID(1, 2);
  private static final String CODES = "v.codes";

  private final ClusteredVectors source = ClusteredVectors.of(SEED, DIMENSION, 20);

  @ParameterizedTest
  @EnumSource(
      value = Metric.class,
      names = {"EUCLIDEAN", "COSINE", "DOT"})
  void findAboutWhatSearchesOnVectorsFindAndReportExactDistances(Metric metric) {
    HnswIndex index = HnswFixture.indexOf(PARAMETERS, metric, source.next(3000));
    float[][] queries = source.next(100);
    double before = recall(index, queries);
    index.quantize("v", Quantization.AUTO);
    assertThat(index.isQuantized()).isTrue();
    assertThat(index.memory().codes()).isBetween(3000L * 64, 3000L * 64 * 4);
    assertThat(recall(index, queries)).as("recall, seed %d", SEED).isGreaterThan(before - 0.02);
    for (float[] query : queries) {
      IndexResult found = index.search(query, K, EF, null, SearchPlan.GRAPH_WALK);
      IndexResult exact = index.exact().nearest(query, index.size(), null);
      for (int i = 0; i < found.size(); i++) {
        int place = place(exact, found.ordinal(i));
        assertThat(found.distance(i)).isEqualTo(exact.distance(place));
      }
    }
  }

  @ParameterizedTest
  @EnumSource(
      value = Scheme.class,
      names = {"SQ8", "SQ7", "SQ4", "RABITQ", "PQ"})
  void ofEverySchemeFindAboutWhatSearchesOnVectorsFind(Scheme scheme) {
    List<Metric> metrics = List.of(Metric.EUCLIDEAN, Metric.COSINE, Metric.DOT);
    // Product codes take seconds to train, and ProductCoderTest has them under each metric.
    int tried = scheme == Scheme.PQ ? Sample.of(1, metrics.size()) : metrics.size();
    for (Metric metric : metrics.subList(0, tried)) {
      HnswIndex index = HnswFixture.indexOf(PARAMETERS, metric, source.next(2500));
      float[][] queries = source.next(60);
      double before = recall(index, queries);
      index.quantize("v", Quantization.of(scheme));
      assertThat(index.isQuantized()).isTrue();
      assertThat(recall(index, queries))
          .as("recall under %s, seed %d", metric, SEED)
          .isGreaterThan(before - 0.03);
    }
  }

  /** Estimates put some of the k nearest behind others, which a walk that kept k would lose. */
  @Test
  void asNarrowAsKFindMoreThanSearchesOnVectorsFind() {
    HnswIndex index = HnswFixture.indexOf(PARAMETERS, Metric.EUCLIDEAN, source.next(3000));
    float[][] queries = source.next(200);
    double before = recall(index, queries, K);
    index.quantize("v", Quantization.AUTO);
    index.profile();
    assertThat(recall(index, queries, K)).as("recall, seed %d", SEED).isGreaterThan(before + 0.01);
  }

  @Test
  void ofPartsTakeLessMemoryThanOthers() {
    HnswIndex index = HnswFixture.indexOf(PARAMETERS, Metric.EUCLIDEAN, source.next(2500));
    index.quantize("v", Quantization.of(Scheme.PQ));
    assertThat(codeBytes(index)).isLessThanOrEqualTo(32);
    index.quantize("v", Quantization.of(Scheme.SQ4));
    assertThat(codeBytes(index)).isEqualTo(64);
  }

  /** Noise has no parts that are like others, and a narrow search has few rows to compare. */
  @Test
  void ofPartsGiveWayToFourBitsWhereTheyLoseTooMuch() {
    HnswIndex index =
        HnswFixture.indexOf(
            HnswParameters.of(8, 60, 10),
            Metric.EUCLIDEAN,
            ClusteredVectors.of(SEED, 64, 1).next(2500));
    index.quantize("v", Quantization.of(Scheme.PQ));
    assertThat(coder(index)).isInstanceOf(LinearCoder.class);
  }

  private static int codeBytes(HnswIndex index) {
    return coder(index).codeInts() * Integer.BYTES;
  }

  private static VectorCoder coder(HnswIndex index) {
    return Objects.requireNonNull(index.codes()).coder();
  }

  @Test
  void areNotMadeWhereNoneAreWanted() {
    HnswIndex index = HnswFixture.indexOf(PARAMETERS, Metric.EUCLIDEAN, source.next(2500));
    index.quantize("v", Quantization.of(Scheme.NONE));
    assertThat(index.isQuantized()).isFalse();
  }

  /** Far apart in one component: codes of the others have no range left. */
  @Test
  void giveWayToVectorsWhereTheyLoseTooMuch() {
    float[][] base = source.next(2500);
    for (int row = 0; row < base.length; row++) {
      base[row][0] = row % 2 == 0 ? 1e5f : -1e5f;
    }
    HnswIndex index = HnswFixture.indexOf(PARAMETERS, Metric.EUCLIDEAN, base);
    index.quantize("v", Quantization.of(Scheme.SQ7));
    assertThat(index.isQuantized()).isFalse();
  }

  @Test
  void returnOnlyWhatIsAccepted() {
    HnswIndex index = HnswFixture.indexOf(PARAMETERS, Metric.COSINE, source.next(3000));
    index.quantize("v", Quantization.AUTO);
    BitSet accepted = new BitSet();
    for (int row = 0; row < 3000; row += 5) {
      accepted.set(row);
    }
    for (SearchPlan plan : SearchPlan.values()) {
      double recall = 0;
      float[][] queries = source.next(50);
      for (float[] query : queries) {
        IndexResult found = index.search(query, K, EF, accepted::get, plan);
        assertThat(Arrays.stream(found.ordinals())).allMatch(accepted::get);
        IndexResult truth = index.exact().nearest(query, K, accepted::get);
        recall += HnswFixture.recall(found, truth) / queries.length;
      }
      assertThat(recall).as("%s, seed %d", plan, SEED).isGreaterThan(0.9);
    }
    IndexResult all =
        index.search(source.next(), 3000, EF, accepted::get, SearchPlan.FILTERED_WALK);
    assertThat(all.size()).isEqualTo(accepted.cardinality());
  }

  @Test
  void seeRowsThatAreAddedLater() {
    HnswBuilder builder = HnswFixture.builderOf(PARAMETERS, Metric.EUCLIDEAN, source.next(2500));
    HnswIndex index = builder.index();
    index.quantize("v", Quantization.AUTO);
    for (float[] vector : source.next(500)) {
      int row = builder.add(vector);
      IndexResult found = index.search(vector, 1, EF, null, SearchPlan.GRAPH_WALK);
      assertThat(found.ordinal(0)).isEqualTo(row);
      assertThat(found.distance(0)).isZero();
    }
    HnswFixture.assertSound(index);
  }

  @Test
  void areNotMadeOfFewRowsOrForManhattan() {
    HnswIndex few = HnswFixture.indexOf(PARAMETERS, Metric.EUCLIDEAN, source.next(500));
    few.quantize("v", Quantization.AUTO);
    assertThat(few.isQuantized()).isFalse();
    assertThat(few.codes()).isNull();
    HnswIndex manhattan = HnswFixture.indexOf(PARAMETERS, Metric.MANHATTAN, source.next(2500));
    manhattan.quantize("v", Quantization.AUTO);
    assertThat(manhattan.isQuantized()).isFalse();
  }

  /** Vectors that lie in the processor's cache are compared as fast. */
  @Test
  void areMadeOfLittleMemoryOnlyWhereTheFieldAsksForThem() {
    VectorField small = new VectorField("v", DIMENSION, Metric.EUCLIDEAN, PARAMETERS);
    float[][] base = source.next(2500);
    for (VectorField field :
        List.of(small, small.with(Storage.MAPPED), small.with(Quantization.of(Scheme.SQ8)))) {
      HnswIndex index = HnswFixture.indexOf(PARAMETERS, Metric.EUCLIDEAN, base);
      index.quantize(field, () -> {});
      assertThat(index.isQuantized()).as("%s", field).isEqualTo(!field.equals(small));
    }
  }

  /** No range and no variance. */
  @Test
  void findCopiesOfOneVector() {
    float[][] base = new float[2500][DIMENSION];
    for (float[] vector : base) {
      vector[0] = 1;
    }
    HnswIndex index = HnswFixture.indexOf(PARAMETERS, Metric.EUCLIDEAN, base);
    index.quantize("v", Quantization.AUTO);
    IndexResult found = index.search(base[0], K, EF, null, SearchPlan.GRAPH_WALK);
    assertThat(found.size()).isEqualTo(K);
    assertThat(found.distance(K - 1)).isZero();
    assertThat(Arrays.stream(found.ordinals()).distinct()).hasSize(K);
  }

  @Test
  void areStoredAndAnswerAsBefore() {
    float[][] base = source.next(2500);
    HnswIndex original = HnswFixture.indexOf(PARAMETERS, Metric.DOT, base);
    original.quantize("v", Quantization.AUTO);
    FaultyDirectory directory = FaultyDirectory.create();
    HnswFixture.writeCodes(original, directory, CODES, OWNER);
    HnswIndex copy = HnswFixture.indexOf(PARAMETERS, Metric.DOT, base);
    copy.readCodes(BlockFiles.open(directory, CODES), OWNER, Quantization.AUTO, TablePlace.HEAP);
    for (float[] query : source.next(50)) {
      IndexResult a = original.search(query, K, EF, null, SearchPlan.GRAPH_WALK);
      IndexResult b = copy.search(query, K, EF, null, SearchPlan.GRAPH_WALK);
      assertThat(b.ordinals()).isEqualTo(a.ordinals());
    }
    HnswIndex other = HnswFixture.indexOf(PARAMETERS, Metric.EUCLIDEAN, base);
    assertThatThrownBy(() ->
            other.readCodes(
                BlockFiles.open(directory, CODES), OWNER, Quantization.AUTO, TablePlace.HEAP))
        .isInstanceOf(DamagedFileException.class)
        .hasMessageContaining("metric code 1, found 3");
  }

  static double recall(HnswIndex index, float[][] queries) {
    return recall(index, queries, EF);
  }

  private static double recall(HnswIndex index, float[][] queries, int ef) {
    double recall = 0;
    for (float[] query : queries) {
      IndexResult found = index.search(query, K, ef, null, SearchPlan.GRAPH_WALK);
      recall += HnswFixture.recall(found, index.exact().nearest(query, K, null)) / queries.length;
    }
    return recall;
  }

  private static int place(IndexResult result, int ordinal) {
    int place = 0;
    while (result.ordinal(place) != ordinal) {
      place++;
    }
    return place;
  }
}
