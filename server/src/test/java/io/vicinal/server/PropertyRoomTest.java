package io.vicinal.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorField;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.client.internal.WriterSession;
import io.vicinal.cluster.upgrade.MembersFile;
import io.vicinal.core.io.FileSystemDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that connectors leave released writers their room for commit properties. */
class PropertyRoomTest {
  @Test
  void aSessionTakesNoRoomBelowFormatVersion17(@TempDir Path data) throws IOException {
    CollectionSchema schema =
        new CollectionSchema(IdType.INT64, List.of(VectorField.of("v", 2, Metric.DOT)), List.of());
    try (TestNode node = TestNode.start(data);
        RemoteDatabase database = node.connect()) {
      database.createCollection(CollectionSpec.of("points", schema));
      assertThat(database.collection("points").raisesPropertyLimit()).isTrue();
    }
    Files.delete(data.resolve(MembersFile.FILE));
    MembersFile.create(FileSystemDirectory.open(data), 16);

    try (TestNode node = TestNode.start(data);
        RemoteDatabase database = node.connect()) {
      RemoteCollection points = database.collection("points");
      new WriterSession()
          .commit(
              points,
              new TransactionId("reader", 1, Map.of("offset", "1")),
              id -> points.commit(id, List.of()));

      Map<String, String> most = Map.of("k", "v".repeat(TransactionId.MAX_PROPERTY_CHARACTERS - 1));
      for (int other = 0; other < 64; other++) {
        points.commit(new TransactionId("w" + other, 1, most), List.of());
      }

      assertThat(points.lastCommit("reader").properties()).isEmpty();
      assertThat(points.lastCommit("w63").properties()).isEqualTo(most);
      assertThat(points.raisesPropertyLimit()).as("a rollback stays possible").isFalse();
    }
  }
}
