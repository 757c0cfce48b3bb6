package io.vicinal.cluster;

import io.vicinal.api.CollectionSpec;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import io.vicinal.testkit.history.HistoryRun;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Eight clients at once on a node alone; the tests of the server have histories of a cluster. */
class LinearizabilityIT {
  private static final int HISTORIES = Sample.of(1, 2);
  private static final int OPERATIONS = 5000;

  @Test
  @Tag("slow") // SpreadClusterIT checks the same history on three nodes.
  void everyRecordIsAsIfItsCallsWereMadeOneAfterTheOther(@TempDir Path path) {
    try (ShardedDatabase database = ShardedDatabase.open(path, ShardedOptions.DEFAULT)) {
      for (int i = 0; i < HISTORIES; i++) {
        ShardedCollection collection =
            database.createCollection(new CollectionSpec("h" + i, HistoryRun.schema(), 2));
        new HistoryRun(collection, new Seed(Seed.ofRun().value() + i)).run(OPERATIONS);
      }
    }
  }
}
