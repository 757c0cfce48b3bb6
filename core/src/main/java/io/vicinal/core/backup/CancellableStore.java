package io.vicinal.core.backup;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.io.ObjectStore;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * An object store that cancelled work does not wait long for. Its clean-up still happens if the
 * store answers, and is left to later jobs if the store hangs.
 */
public record CancellableStore(ObjectStore store, Executor executor, Progress progress)
    implements ObjectStore {
  private static final long GRACE_NANOS = Duration.ofSeconds(3).toNanos();

  @Override
  public String location() {
    return store.location();
  }

  @Override
  public void put(String key, ByteBuffer content) {
    call(() -> {
      store.put(key, content);
      return key;
    });
  }

  @Override
  public Optional<ByteBuffer> get(String key) {
    return call(() -> store.get(key));
  }

  @Override
  public List<Entry> list(String prefix) {
    return call(() -> store.list(prefix));
  }

  @Override
  public void delete(String key) {
    call(() -> {
      store.delete(key);
      return key;
    });
  }

  private <T> T call(Supplier<T> request) {
    long start = System.nanoTime();
    return RequestWindow.await(
        CompletableFuture.supplyAsync(request, executor),
        () -> {
          if (progress.isCancelled() && System.nanoTime() - start > GRACE_NANOS) {
            throw new VicinalException(
                ErrorCode.UNAVAILABLE, location() + " does not answer, and the job was stopped");
          }
        });
  }
}
