package io.vicinal.tools.load;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.StagedPart;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.client.RemoteStaging;
import io.vicinal.server.Node;
import io.vicinal.tools.cli.LocalNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AppendTransactionTest {
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(IdType.INT64, List.of(VectorField.of("v", 1, Metric.DOT)), List.of());

  @Test
  @Tag("slow") // Starts a node.
  void anAbortDoesNotWaitForAnUploadAndLeavesNoPart(@TempDir Path folder) {
    try (Node node = LocalNode.start(folder);
        RemoteDatabase database = RemoteDatabase.connect(node.flightUri())) {
      RemoteCollection books = database.createCollection(CollectionSpec.of("books", SCHEMA));
      try (AppendTransaction append = new AppendTransaction(books, note -> {})) {
        append.stage(staging -> upload(staging, 1));
        assertThat(books.purge().stagedBatches()).isOne();

        assertRefused(
            ErrorCode.CONDITION_FAILED,
            () ->
                append.stage(staging -> {
                  assertThat(CompletableFuture.runAsync(append::abort))
                      .succeedsWithin(Duration.ofMinutes(1));
                  assertThat(books.purge().stagedBatches()).isZero();
                  return upload(staging, 2);
                }),
            "interrupted");
      }
      assertThat(books.purge().stagedBatches()).isZero();
    }
  }

  private static StagedPart upload(RemoteStaging staging, long id) {
    VectorRecord record =
        new VectorRecord(RecordId.of(id), Map.of("v", DenseVector.of(1)), Map.of());
    return staging.stage(List.of(new Mutation.Upsert(record)), Duration.ofHours(1));
  }
}
