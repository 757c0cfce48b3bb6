package io.vicinal.core.hnsw.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Metric;
import io.vicinal.core.hnsw.HnswFixture;
import io.vicinal.core.hnsw.graph.HnswGraph;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AcceptedDuplicatesTest {
  @Test
  void givesUpAfterRejectingTooManyDuplicates() {
    HnswGraph graph = HnswFixture.indexOf(Metric.EUCLIDEAN, new float[1000][8]).graph();
    AtomicInteger tested = new AtomicInteger();
    AcceptedDuplicates copies =
        new AcceptedDuplicates(graph, row -> tested.incrementAndGet() < 0, 100);
    assertThat(copies.test(0)).isTrue();
    assertThat(copies.isSpent()).isTrue();
    assertThat(tested).hasValueLessThan(105);
  }
}
