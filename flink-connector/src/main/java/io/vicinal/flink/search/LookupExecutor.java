package io.vicinal.flink.search;

import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteCollection;
import io.vicinal.flink.batch.Batcher;
import io.vicinal.flink.connection.Patience;
import io.vicinal.flink.connection.RetryingClient;
import io.vicinal.flink.connection.Target;
import java.io.InterruptedIOException;
import java.io.Serializable;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.functions.FunctionContext;
import org.apache.flink.util.concurrent.ExecutorThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link Lookup} for one subtask, and waits for an unavailable node. Every function of this
 * package delegates to it.
 *
 * <p>Task thread only. Use the synchronous or the asynchronous method, not both.
 */
final class LookupExecutor<I, Q> implements Serializable {
  private static final long serialVersionUID = 1L;

  private final Target target;
  private final Patience patience;
  private final Lookup<I, Q> lookup;
  private transient @Nullable RetryingClient calls;
  private transient @Nullable ExecutorService thread;
  private transient @Nullable Batcher<Q, Collection<RowData>> batcher;

  LookupExecutor(Target target, Patience patience, Lookup<I, Q> lookup) {
    this.target = target;
    this.patience = patience;
    this.lookup = lookup;
  }

  void open(FunctionContext context) throws InterruptedException {
    calls = new RetryingClient(target, patience);
    lookup.open(calls.call(RemoteCollection::schema), context.getMetricGroup());
  }

  /** The rows that match one. */
  Collection<RowData> ask(I input) throws InterruptedIOException {
    Optional<Q> request = lookup.request(input);
    try {
      return request.isEmpty() ? List.of() : execute(List.of(request.get())).get(0);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for " + target);
    }
  }

  /** As {@link #ask}, together with others that wait. */
  CompletableFuture<Collection<RowData>> askForLater(I input) {
    try {
      return lookup
          .request(input)
          .map(batcher()::ask)
          .orElseGet(() -> CompletableFuture.completedFuture(List.of()));
    } catch (VicinalException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private Batcher<Q, Collection<RowData>> batcher() {
    if (batcher == null) {
      thread = Executors.newSingleThreadExecutor(new ExecutorThreadFactory("vicinal-join"));
      batcher = new Batcher<>(this::execute, thread, lookup.batchSize());
    }
    return batcher;
  }

  private List<Collection<RowData>> execute(List<Q> requests) throws InterruptedException {
    return Objects.requireNonNull(calls, "asked before open")
        .call(collection -> lookup.execute(collection, requests));
  }

  /** Requests that still wait get no answer: their task has failed, or was cancelled. */
  void close() throws InterruptedException {
    try {
      if (thread != null) {
        thread.shutdownNow();
        thread.awaitTermination(patience.requestTimeout().toMillis(), TimeUnit.MILLISECONDS);
      }
    } finally {
      if (calls != null) {
        calls.close();
      }
    }
  }
}
