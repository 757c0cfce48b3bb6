package io.vicinal.flink;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CommitMode;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.PartOwner;
import io.vicinal.api.RecordId;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.VectorField;
import io.vicinal.flink.batch.Batching;
import io.vicinal.flink.connection.Patience;
import io.vicinal.flink.connection.Target;
import io.vicinal.flink.transaction.StagedBatch;
import io.vicinal.formats.Message;
import io.vicinal.formats.MessageDecoder;
import io.vicinal.formats.MessageFormat;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SubtaskKeysTest {
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(IdType.INT64, List.of(VectorField.of("v", 1, Metric.DOT)), List.of());
  private static final PartOwner OWNER = new PartOwner("sink");

  @Test
  void forgetsPendingRecordsOnceTheirTransactionIsCommitted(@TempDir Path folder) throws Exception {
    try (TestNode node = TestNode.start(folder);
        SubtaskKeys keys = keysOf(node)) {
      Staging staging = node.create(CollectionSpec.of("points", SCHEMA)).staging().ownedBy(OWNER);
      MessageDecoder decoder =
          MessageFormat.of(Map.of("format", "debezium-json")).decoder(SCHEMA, keys.evidence());
      for (int id = 0; !keys.evidence().awaitsCommits(); id++) {
        byte[] key = "{\"id\": %d}".formatted(id).getBytes(UTF_8);
        byte[] row = "{\"op\": \"c\", \"after\": {\"v\": [1]}}".getBytes(UTF_8);
        decoder.decode(new Message("points", 0, id, key, row));
      }
      StagedPart part =
          staging.stage(List.of(new Mutation.Delete(RecordId.of(0))), Duration.ofHours(1));

      keys.seal(List.of(new StagedBatch(part, 1, 1, 0)), OWNER);
      keys.seal(List.of(), OWNER);
      assertThat(keys.evidence().awaitsCommits()).isTrue();

      staging.commit(staging.claim("writer"), 1, List.of(part), CommitMode.APPEND);
      keys.seal(List.of(), OWNER);
      assertThat(keys.evidence().awaitsCommits()).isFalse();
    }
  }

  private static SubtaskKeys keysOf(TestNode node) {
    Target target = Target.of(node.uri(), null, "points", null);
    return new SubtaskKeys(
        new SinkOptions(target, Batching.DEFAULT, Patience.DEFAULT), new FakeTask().services());
  }
}
