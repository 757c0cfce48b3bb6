package io.vicinal.cluster.search;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.RemovalNotification;
import com.google.common.primitives.Ints;
import io.vicinal.api.FusedRequest;
import io.vicinal.api.SearchRequest;
import io.vicinal.cluster.shard.SearchTrace;
import io.vicinal.core.engine.search.Hits;
import io.vicinal.core.engine.search.QueryShare;
import io.vicinal.core.engine.search.ShardSearcher;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.memory.Reservation;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.Predicate;

/**
 * What the replicas on this node answered to repeated searches, the least recently used evicted
 * first. Thread safe.
 *
 * <p>It is never stale, at any level: a search is opened as without a cache, and an answer takes
 * its place only if it was found in the same open replica at the same log position and commit
 * number (decision 0045).
 */
public final class SearchCache {
  /** More queries at once are a join, whose queries do not come again. */
  static final int MOST_TOGETHER = FusedRequest.MAX_BRANCHES;

  private static final int REMEMBERED = 1 << 14;

  /** One result may take at most a sixteenth of the cache. */
  private static final int LEAST_ANSWERS = 16;

  private final long limit;
  private final Reservation charged;
  private final Cache<Key, Answer> answers;
  private final AtomicIntegerArray seen = new AtomicIntegerArray(REMEMBERED);
  private long hits;
  private long misses;
  private long evictions;
  private long bytes;

  /** A search of a replica. Its hash is computed once, and outside of the lock. */
  static final class Key {
    private final Object replica;
    private final SearchRequest request;
    private final QueryShare share;
    private final int hash;

    Key(Object replica, SearchRequest asked, QueryShare share) {
      this.replica = replica;
      // Whether it is explained makes no difference to what it finds.
      this.request = asked.explain();
      this.share = share;
      this.hash = 31 * (31 * replica.hashCode() + request.hashCode()) + share.hashCode();
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Key that
          && replica.equals(that.replica)
          && request.equals(that.request)
          && share.equals(that.share);
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }

  record Answer(long version, Hits hits, long bytes) {}

  /**
   * A cache of at most so many bytes; 0 switches it off. What it holds is charged to the budget.
   */
  public SearchCache(long limit, MemoryBudget budget) {
    this.charged = budget.charge(MemoryPart.CACHES, 0);
    this.limit = limit;
    // With one segment, the limit and the order of eviction hold for the cache as a whole.
    this.answers =
        CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumWeight(limit)
            .<Key, Answer>weigher((key, answer) -> Ints.saturatedCast(answer.bytes()))
            .removalListener(this::removed)
            .build();
  }

  /**
   * Searches through this cache.
   *
   * @param replica stands for the records of the searcher: equal only where equal versions mean
   *     equal records
   */
  ShardSearcher around(ShardSearcher searcher, Object replica, SearchTrace trace) {
    if (limit == 0 || !trace.usesCache()) {
      trace.searched();
      return searcher;
    }
    return new CachedSearch(searcher, this, replica, trace);
  }

  synchronized Optional<Hits> find(Key key, long version) {
    Answer answer = answers.getIfPresent(key);
    if (answer != null && answer.version() == version) {
      hits++;
      return Optional.of(answer.hits());
    }
    if (answer != null && answer.version() < version) {
      answers.invalidate(key);
      charged.set(bytes);
    }
    misses++;
    return Optional.empty();
  }

  /** Notes a search; says whether it was probably made before, with no write in between. */
  boolean isRepeated(Key key, long version) {
    // Fibonacci hashing: the low bits of the hashes of round floats are all alike.
    long mixed = (31L * key.hashCode() + version) * 0x9E3779B97F4A7C15L;
    int mark = (int) (mixed >>> 16);
    return seen.getAndSet((int) (mixed >>> 48) % REMEMBERED, mark) == mark;
  }

  long largestAnswer() {
    return limit / LEAST_ANSWERS;
  }

  synchronized void keep(Key key, Answer answer) {
    bytes += answer.bytes();
    answers.put(key, answer);
    charged.set(bytes);
  }

  /** Frees the answers of a replica that was closed or altered. */
  synchronized void forget(Predicate<Object> isOfReplica) {
    answers.asMap().keySet().removeIf(key -> isOfReplica.test(key.replica));
    charged.set(bytes);
  }

  /** The cache calls this before the method that removed an answer returns. */
  private synchronized void removed(RemovalNotification<Key, Answer> removal) {
    bytes -= Objects.requireNonNull(removal.getValue()).bytes();
    if (removal.wasEvicted()) {
      evictions++;
    }
  }

  /** Counts since the start, and the present size. */
  public synchronized CacheUse use() {
    return new CacheUse(hits, misses, evictions, bytes);
  }
}
