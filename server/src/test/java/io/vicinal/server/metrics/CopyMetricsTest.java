package io.vicinal.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Snapshot;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.server.TestNode;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CopyMetricsTest {
  @Test
  void followsTheNewestSnapshotAndBackupAlsoOverARestart(@TempDir Path data, @TempDir Path copies) {
    String backups = "backups.directory=" + copies;
    double monday;
    double tuesday;
    try (TestNode node = TestNode.start(data, backups)) {
      node.post(
          "/v1/collections",
          "{'name': 'points', 'vectors': {'v': {'dimension': 2, 'metric': 'euclidean'}}}");
      assertThat(newest(node, "snapshot")).isZero();
      monday = createSnapshot(node, "monday");
      tuesday = createSnapshot(node, "tuesday");
      assertThat(newest(node, "snapshot")).isEqualTo(tuesday);
      assertThat(newest(node, "backup")).isZero();

      node.post("/v1/backups", "{'snapshot': 'points@tuesday'}");
      node.post("/v1/backups", "{'snapshot': 'points@monday'}");
      assertThat(newest(node, "backup")).isEqualTo(tuesday);
    }
    try (TestNode node = TestNode.start(data, backups)) {
      assertThat(newest(node, "backup")).isEqualTo(tuesday);
      node.ask("DELETE", "/v1/backups/points@tuesday", "");
      assertThat(newest(node, "backup")).isEqualTo(monday);
    }
  }

  private static double createSnapshot(TestNode node, String name) {
    try (RemoteDatabase remote = node.connect()) {
      Snapshot created = remote.collection("points").createSnapshot(name, Optional.empty());
      return created.createdAt().toEpochMilli() / 1e3;
    }
  }

  private static double newest(TestNode node, String kind) {
    String series = "vicinal_collection_" + kind + "_timestamp_seconds{collection=\"points\"} ";
    return node.get("/metrics")
        .body()
        .lines()
        .filter(line -> line.startsWith(series))
        .map(line -> Double.valueOf(line.substring(series.length())))
        .findFirst()
        .orElseThrow();
  }
}
