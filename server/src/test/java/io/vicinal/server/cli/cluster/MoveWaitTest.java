package io.vicinal.server.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.protocol.cluster.ClusterResponse.ShardJson;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class MoveWaitTest {
  private static final List<String> NODES = List.of("a", "b", "c");
  private static final ShardJson MOVED =
      new ShardJson("books", 5, NODES, List.of("d"), List.of("a"));

  @Test
  void namesTheNodesThatShardsGoTo() {
    ShardJson added = new ShardJson("films", 0, NODES, List.of("d"), null);

    assertThat(MoveWait.report(List.of(MOVED, added)))
        .isEqualTo("waiting for 'books' shard 5 from [a] to [d], 'films' shard 0 to [d]");
  }

  @Test
  void countsTheMovesBeyondTheFirstFew() {
    assertThat(MoveWait.report(Collections.nCopies(10, MOVED))).endsWith("to [d] and 7 more");
  }
}
