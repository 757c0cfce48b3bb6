package io.vicinal.core.remote;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.Daemons;
import io.vicinal.api.internal.request.RequestMeter;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches the pages that the {@link PageStore} lacks. Announced pages wait until a reader misses
 * one. Then all of them are sent for at once, and those that lie close together share a request.
 * Readers of a page that is on its way wait for that request. Thread safe.
 */
final class Fetcher implements AutoCloseable {
  /** The heap that answers take at most, until they are on the disk. */
  static final int MOST_BYTES_IN_FLIGHT = 16 << 20;

  private static final Logger logger = LoggerFactory.getLogger(Fetcher.class);

  private static final int REQUEST_PAGES = (512 << 10) / PagedFile.PAGE_BYTES;

  /** So many unwanted pages between two wanted ones cost less than another request. */
  private static final int GAP_PAGES = 8;

  /** Of the announced pages of one round. Further announcements are ignored. */
  private static final int MOST_PAGES = 1 << 14;

  /** The same of pages on their way. The next round can be announced while one is under way. */
  private static final int MOST_PAGES_IN_FLIGHT = 2 * MOST_PAGES;

  private static final int IDLE_SECONDS = 30;

  /** So often a reader that waits asks whether its client has gone. */
  private static final long POLL_MILLIS = 200;

  /** So many pages are read from the disk at once: a block of the block cache. */
  private static final int RUN_PAGES = 4;

  private static final ThreadLocal<byte[]> RUN =
      ThreadLocal.withInitial(() -> new byte[RUN_PAGES * PagedFile.PAGE_BYTES]);

  private final PageStore cache;
  private final ThreadPoolExecutor pool;
  private final Semaphore memory = new Semaphore(MOST_BYTES_IN_FLIGHT, true);
  private final int mostPages;
  private final LongAdder hits = new LongAdder();
  private final LongAdder rounds = new LongAdder();
  private final LongAdder requests = new LongAdder();
  private final LongAdder fetchedBytes = new LongAdder();

  // By the keys of their pages, and guarded by this object's monitor.
  private final SortedMap<Long, PagedFile> announced = new TreeMap<>();
  private final Map<Long, Request> inFlight = new HashMap<>();

  /** A read of the pages {@code from} to {@code to − 1}. It has ended once they are on the disk. */
  private record Request(
      PagedFile file,
      int from,
      int to,
      CompletableFuture<byte[]> answer,
      CompletableFuture<Void> ended) {}

  Fetcher(PageStore cache) {
    this.cache = cache;
    // More would evict each other before they are read.
    this.mostPages = (int) Math.min(MOST_PAGES, cache.capacity() / 2);
    this.pool =
        new ThreadPoolExecutor(
            RangeCache.MOST_REQUESTS,
            RangeCache.MOST_REQUESTS,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Daemons.named("vicinal-fetch"));
    pool.allowCoreThreadTimeOut(true);
  }

  /** Has the next miss fetch the pages {@code from} to {@code to − 1} too. */
  void announce(PagedFile file, int from, int to) {
    for (int page = from; page < to; page++) {
      if (!cache.contains(file.key(page)) && !add(file, page)) {
        return;
      }
    }
  }

  /** Forgets every page that may have come in the same answer as one that is wrong. */
  void forget(PagedFile file, int wrong) {
    for (int page = Math.max(0, wrong - REQUEST_PAGES); page < wrong + REQUEST_PAGES; page++) {
      // Readers get an answer before the disk does.
      answered(file.key(page)).ifPresent(request -> request.ended().join());
      cache.forget(file.key(page));
    }
  }

  private synchronized Optional<Request> answered(long key) {
    return Optional.ofNullable(inFlight.get(key)).filter(request -> request.answer().isDone());
  }

  /** Says whether there was room. */
  private synchronized boolean add(PagedFile file, int page) {
    if (announced.size() >= mostPages || inFlight.size() >= MOST_PAGES_IN_FLIGHT) {
      return false;
    }
    if (!inFlight.containsKey(file.key(page))) {
      announced.put(file.key(page), file);
    }
    return true;
  }

  /**
   * The bytes of a page and perhaps of the next ones, which are valid until this thread reads
   * others.
   *
   * @param end the page after the last that the caller is going to read
   */
  ByteBuffer read(PagedFile file, int page, int end, ReadAhead readAhead) {
    byte[] copy = RUN.get();
    while (true) {
      int length =
          cache.read(file.key(page), copy, file.bytes(page, Math.min(end, page + RUN_PAGES)));
      if (length > 0) {
        hits.add(PagedFile.covering(length));
        return ByteBuffer.wrap(copy, 0, length);
      }
      Request request = request(file, page, end, readAhead).orElse(null);
      if (request != null) {
        return ByteBuffer.wrap(await(request))
            .slice(file.bytes(request.from(), page), file.bytes(page, Math.min(end, request.to())));
      }
    }
  }

  /**
   * Sends for a page and all announced ones, unless it is on its way. Empty if it has been cached
   * meanwhile.
   */
  private synchronized Optional<Request> request(
      PagedFile file, int page, int end, ReadAhead readAhead) {
    long key = file.key(page);
    if (!inFlight.containsKey(key)) {
      if (cache.contains(key)) {
        return Optional.empty();
      }
      announced.put(key, file);
      announce(file, page, Math.min(readAhead.end(page, end), PagedFile.covering(file.length())));
      sendAnnounced();
    }
    return Optional.of(Objects.requireNonNull(inFlight.get(key)));
  }

  private void sendAnnounced() {
    rounds.increment();
    while (!announced.isEmpty()) {
      long first = announced.firstKey();
      PagedFile file = Objects.requireNonNull(announced.get(first));
      long last = first;
      for (long key : announced.subMap(first, first + REQUEST_PAGES).keySet()) {
        if (key - last > GAP_PAGES + 1) {
          break;
        }
        last = key;
      }
      announced.headMap(last + 1).clear();
      send(
          new Request(
              file,
              PagedFile.pageOf(first),
              PagedFile.pageOf(last) + 1,
              new CompletableFuture<>(),
              new CompletableFuture<>()));
    }
  }

  private void send(Request request) {
    if (pool.isShutdown()) {
      throw closed(request);
    }
    for (int page = request.from(); page < request.to(); page++) {
      inFlight.putIfAbsent(request.file().key(page), request);
    }
    try {
      pool.execute(() -> fetch(request));
    } catch (OutOfMemoryError e) {
      // No thread can be started.
      fail(request, e);
      throw e;
    }
  }

  private void fetch(Request request) {
    PagedFile file = request.file();
    int length = file.bytes(request.from(), request.to());
    memory.acquireUninterruptibly(length);
    try {
      byte[] bytes = new byte[length];
      requests.increment();
      file.store().read(file.path(), PagedFile.start(request.from()), bytes);
      fetchedBytes.add(length);
      request.answer().complete(bytes);
      cache.write(file.key(request.from()), bytes);
      end(request);
    } catch (RuntimeException | Error e) {
      logger.debug("a read of {} failed", file.store().location(file.path()), e);
      fail(request, e);
    } finally {
      memory.release(length);
    }
  }

  private void fail(Request request, Throwable cause) {
    // First, so that a reader who tries again sends a new request.
    end(request);
    request.answer().completeExceptionally(cause);
  }

  private synchronized void end(Request request) {
    for (int page = request.from(); page < request.to(); page++) {
      inFlight.remove(request.file().key(page), request);
    }
    request.ended().complete(null);
  }

  private static byte[] await(Request request) {
    try {
      while (true) {
        try {
          return request.answer().get(POLL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
          RequestMeter.current().requireWanted();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new VicinalException(
          ErrorCode.UNAVAILABLE, "interrupted while reading " + location(request), e);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof VicinalException known
          ? known
          : new VicinalException(
              ErrorCode.STORAGE_FAILURE,
              "cannot read " + location(request) + ": " + e.getCause(),
              e.getCause());
    }
  }

  private static String location(Request request) {
    return request.file().store().location(request.file().path());
  }

  private static VicinalException closed(Request request) {
    return new VicinalException(
        ErrorCode.UNAVAILABLE, "cannot read " + location(request) + ": its cache was closed");
  }

  RangeCache.Statistics statistics() {
    return new RangeCache.Statistics(
        hits.sum() * PagedFile.PAGE_BYTES,
        rounds.sum(),
        requests.sum(),
        fetchedBytes.sum(),
        cache.faults());
  }

  /** Fails the readers that wait. */
  @Override
  public synchronized void close() {
    List<Runnable> unused = pool.shutdownNow();
    Set.copyOf(inFlight.values()).forEach(request -> fail(request, closed(request)));
  }
}
