package io.vicinal.cluster.search;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShardWorkTest {
  private final ShardWork work = new ShardWork();
  private final List<String> events = new ArrayList<>();

  @Test
  void whatIsAbandonedWhileItRunsIsClosedAfterIt() {
    work.on(Runnable::run)
        .execute(() -> {
          work.abandon();
          work.close(() -> events.add("closed"));
          events.add("searched");
        });

    assertThat(events).containsExactly("searched", "closed");
  }

  @Test
  void whatIsAbandonedInTheQueueNeverRuns() {
    List<Runnable> queue = new ArrayList<>();
    work.on(queue::add).execute(() -> events.add("searched"));
    work.abandon();
    work.close(() -> events.add("closed"));
    queue.forEach(Runnable::run);

    assertThat(events).containsExactly("closed");
  }
}
