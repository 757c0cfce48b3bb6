package io.vicinal.cluster.shared;

import io.vicinal.testkit.Seed;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow") // ShardSimulationTest and SegmentExchangeTest compare followers with a model too.
class SharedModelIT {
  @Test
  void aFollowerOfASharedCollectionAgreesWithTheExactDatabase(@TempDir Path folder)
      throws IOException {
    try (SharedModel model = new SharedModel(folder, Seed.ofRun())) {
      model.run().run(800);
    }
  }
}
