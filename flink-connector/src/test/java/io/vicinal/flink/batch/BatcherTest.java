package io.vicinal.flink.batch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Questions are answered when the test lets the thread run. */
final class BatcherTest {
  private final List<Runnable> tasks = new ArrayList<>();
  private final List<Integer> sizes = new ArrayList<>();
  private final Batcher<Integer, Integer> batcher =
      new Batcher<>(this::sharesOfSixty, tasks::add, Batcher.MAX_REQUESTS);

  private List<Integer> sharesOfSixty(List<Integer> parts) {
    sizes.add(parts.size());
    return parts.stream().map(each -> 60 / each).toList();
  }

  private void runThread() {
    tasks.forEach(Runnable::run);
    tasks.clear();
  }

  @Test
  void questionsThatWaitTogetherGoTogetherAndEachGetsItsAnswer() {
    List<CompletableFuture<Integer>> answers =
        IntStream.rangeClosed(1, Batcher.MAX_REQUESTS + 2).mapToObj(batcher::ask).toList();
    runThread();

    assertThat(sizes).containsExactly(Batcher.MAX_REQUESTS, 2);
    for (int i = 0; i < answers.size(); i++) {
      assertThat(answers.get(i)).isCompletedWithValue(60 / (i + 1));
    }
  }

  @Test
  void aBatchThatFailsLeavesNobodyWaiting() {
    List<CompletableFuture<Integer>> answers = List.of(batcher.ask(1), batcher.ask(0));
    runThread();
    CompletableFuture<Integer> later = batcher.ask(2);
    runThread();

    assertThat(answers).allMatch(CompletableFuture::isCompletedExceptionally);
    assertThat(later).isCompletedWithValue(30);
  }
}
