package io.vicinal.cluster.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.core.engine.FutureValue;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log of a cluster that has one member. */
class SingleMemberLogIT {
  @Test
  void isReadyOnlyWhenItHasAppliedWhatItAcknowledgedBeforeARestart(@TempDir Path folder)
      throws IOException {
    Replica only = Replica.some(folder, 1).get(0);
    List<String> texts = IntStream.range(0, 50).mapToObj(Integer::toString).toList();
    try {
      only.start();
      only.awaitReady();
      texts.forEach(only::submit);
      for (int restart = 0; restart < 3; restart++) {
        only.stop();
        only.start();
        assertThat(appliedWhenReady(only)).containsOnly(texts.size());
      }
    } finally {
      only.stop();
    }
  }

  /** Asks so often that some question arrives between the election and the first commit. */
  private static List<Integer> appliedWhenReady(Replica only) {
    List<CompletableFuture<Integer>> answers = new ArrayList<>();
    await()
        .atMost(Replica.PATIENCE)
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(1))
        .until(() -> {
          answers.add(only.log().ready().thenApply(none -> only.machine.texts().size()));
          return answers.get(0).isDone();
        });
    return answers.stream().map(FutureValue::of).toList();
  }
}
