package io.vicinal.flink.functions;

import io.vicinal.flink.connection.Patience;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.util.concurrent.ExecutorThreadFactory;
import org.apache.flink.util.concurrent.FutureUtils;

/**
 * Embeds texts on a thread of its own. Those that queue up during one request to an endpoint share
 * the next, so no text waits for a batch to fill. Flink bounds their number.
 */
final class EmbedQueue {
  private record Waiting(EmbedCall call, String text, CompletableFuture<ArrayData> vector) {}

  private final Embedders embedders;
  private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(new ExecutorThreadFactory("vicinal-embed"));

  EmbedQueue(Embedders embedders) {
    this.embedders = embedders;
  }

  void add(EmbedCall call, String text, CompletableFuture<ArrayData> vector) {
    Waiting added = new Waiting(call, text, vector);
    waiting.add(added);
    FutureUtils.forward(FutureUtils.supplyAsync(() -> embed(added), thread), vector);
  }

  /** A failure is that of this text alone. The others of its batch still get their turns. */
  private ArrayData embed(Waiting next) throws InterruptedException {
    if (!waiting.remove(next)) {
      // It went with an earlier text.
      return next.vector().join();
    }
    int room = embedders.batchSize(next.call()) - 1;
    List<Waiting> others =
        waiting.stream().filter(each -> each.call().equals(next.call())).limit(room).toList();
    List<String> texts =
        Stream.concat(Stream.of(next), others.stream()).map(Waiting::text).toList();
    List<float[]> vectors = embedders.embedAll(next.call(), texts);
    for (int i = 0; i < others.size(); i++) {
      waiting.remove(others.get(i));
      others.get(i).vector().complete(new GenericArrayData(vectors.get(i + 1)));
    }
    return new GenericArrayData(vectors.get(0));
  }

  /** Texts that still wait get no vector. */
  void close() throws InterruptedException {
    thread.shutdownNow();
    thread.awaitTermination(Patience.OF_JOINS.requestTimeout().toMillis(), TimeUnit.MILLISECONDS);
  }
}
