package io.vicinal.flink;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.internal.Daemons;
import io.vicinal.client.RemoteStaging.Receipt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;

/**
 * Stages each batch as a part of a transaction. A part has no effect by itself, and the commit says
 * in which order they count: so all batches in flight are staged side by side, each by a thread,
 * and only their answers are put in order.
 */
final class StagingChannel implements Channel {
  private final CollectionSchema schema;
  private final Function<MutationBatch, Receipt> stage;
  private final Runnable disconnect;
  private final ExecutorService threads = Executors.newCachedThreadPool(StagingChannel::thread);

  /** Done when every batch until now has its answer, and no thread reads one any more. */
  private CompletableFuture<?> answered = CompletableFuture.completedFuture(null);

  /** With a call that any thread may make, and that an interrupt ends. */
  StagingChannel(
      CollectionSchema schema, Function<MutationBatch, Receipt> stage, Runnable disconnect) {
    this.schema = schema;
    this.stage = stage;
    this.disconnect = disconnect;
  }

  /** It has the class loader of the sender, who starts it. */
  private static Thread thread(Runnable work) {
    return Daemons.thread(Thread.currentThread().getName() + " staging", work);
  }

  @Override
  public CollectionSchema schema() {
    return schema;
  }

  @Override
  public CompletableFuture<?> append(MutationBatch batch) {
    CompletableFuture<?> staged = CompletableFuture.runAsync(() -> stageOnce(batch), threads);
    // Not the future that the next batch waits for: its answer could overtake this one's callers.
    CompletableFuture<?> answer = new CompletableFuture<>();
    answered =
        CompletableFuture.allOf(answered, staged)
            .whenComplete((done, failure) -> {
              if (failure == null) {
                answer.complete(null);
              } else {
                answer.completeExceptionally(failure);
              }
            });
    return answer;
  }

  /** It has a receipt if it is sent again only because one before it failed. */
  private void stageOnce(MutationBatch batch) {
    if (batch.staged().isEmpty()) {
      batch.markStaged(stage.apply(batch));
    }
  }

  @Override
  public void abort() {
    threads.shutdownNow();
  }

  @Override
  public void close() {
    // Failures were the answers of their batches.
    answered.handle((done, failure) -> null).join();
    disconnect.run();
  }
}
