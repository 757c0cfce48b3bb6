package io.vicinal.flink.batch;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * Combines waiting requests into batches. Thread safe.
 *
 * <p>There is no timer: a request that finds the thread idle goes at once, and those that arrive
 * meanwhile are the next batch. So batches grow with the load, and nobody waits for one to fill.
 * The queue needs no limit, as Flink has one for the calls under way.
 */
public final class Batcher<Q, A> {
  /** The usual limit of the requests in a batch. */
  public static final int MAX_REQUESTS = 256;

  /** Gives a response for each request, in their order. */
  public interface Handler<Q, A> {
    /** An exception fails all of them. */
    List<A> handle(List<Q> requests) throws InterruptedException;
  }

  private record Waiting<Q, A>(Q request, CompletableFuture<A> response) {}

  private final BlockingQueue<Waiting<Q, A>> waiting = new LinkedBlockingQueue<>();
  private final Handler<Q, A> handler;
  private final Executor thread;
  private final int mostRequests;

  /**
   * Calls the handler on an executor that runs one task at a time.
   *
   * @param mostRequests the most requests of a batch
   */
  public Batcher(Handler<Q, A> handler, Executor thread, int mostRequests) {
    this.mostRequests = mostRequests;
    this.handler = handler;
    this.thread = thread;
  }

  /** The response, or what its batch failed with. */
  public CompletableFuture<A> ask(Q request) {
    CompletableFuture<A> response = new CompletableFuture<>();
    waiting.add(new Waiting<>(request, response));
    thread.execute(this::handleBatch);
    return response;
  }

  private void handleBatch() {
    List<Waiting<Q, A>> batch = new ArrayList<>();
    if (waiting.drainTo(batch, mostRequests) == 0) {
      return;
    }
    try {
      List<A> responses = handler.handle(batch.stream().map(Waiting::request).toList());
      for (int i = 0; i < batch.size(); i++) {
        batch.get(i).response().complete(responses.get(i));
      }
    } catch (InterruptedException | RuntimeException | Error e) {
      batch.forEach(each -> each.response().completeExceptionally(e));
      if (e instanceof InterruptedException) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
