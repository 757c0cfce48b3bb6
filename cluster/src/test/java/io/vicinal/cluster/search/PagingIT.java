package io.vicinal.cluster.search;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.PageRequest;
import io.vicinal.api.ReadOptions;
import io.vicinal.cluster.Points;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.SimulatedDatabase;
import io.vicinal.cluster.TestCluster;
import io.vicinal.testkit.Pages;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow") // PagingTest is the quick test, and RollingUpgradeIT pages through remote shards.
class PagingIT {
  @Test
  void aCursorWorksOnAnyNodeButOneThatMayBeBehind(@TempDir Path folder) {
    try (TestCluster cluster = new TestCluster(folder, SimulatedDatabase.OPTIONS)) {
      ShardedCollection points = cluster.node("a").createCollection(Points.spec(1));
      points.upsert(Points.points(0, 10));
      PageRequest next = Pages.read(points, PageRequest.first(4), record -> {}).orElseThrow();

      assertThat(Pages.all(cluster.node("b").collection("points"), next))
          .isEqualTo(Points.points(4, 10));

      cluster.stop("b");
      cluster.stop("c");
      ShardedCollection alone =
          points.reading(ReadOptions.DEFAULT.withShardTimeout(Duration.ofMillis(200)));
      assertRefused(ErrorCode.UNAVAILABLE, () -> alone.page(next).close());
    }
  }
}
