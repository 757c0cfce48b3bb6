package io.vicinal.core.engine.search;

import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.core.text.TextStatistics;
import io.vicinal.core.vector.SharedWork;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/**
 * Searches shards in this process. A task is some queries of a batch in one shard. The caller's
 * thread works through the tasks, and free threads of the pool help if there is enough work to wake
 * them for. A task may share a long scan with the threads that are left. When a call ends, no
 * thread works for it any more.
 *
 * @param shards by their numbers; the caller closes them
 * @param pool whose threads help; they wait for the network only if the segments are remote
 * @param mostThreads that work at once, with that of the caller
 */
public record LocalSearch(Map<Integer, ShardSearcher> shards, Executor pool, int mostThreads)
    implements HitSource {
  private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();

  /** Distances for each thread, about a quarter of a millisecond. */
  private static final long LEAST_WORK = 5000;

  private static final long[] NO_COSTS = {};

  private record Task(int number, ShardSearcher shard, QueryBatch batch, int firstQuery) {
    Task slice(int from, int to) {
      return new Task(
          number, shard, batch.slice(batch.queries().subList(from, to)), firstQuery + from);
    }
  }

  /** Shards that up to one thread for each processor searches. */
  public static LocalSearch of(Map<Integer, ShardSearcher> shards, Executor pool) {
    return new LocalSearch(shards, pool, PROCESSORS);
  }

  /** Shards, numbered from 0, that only the calling thread searches. */
  public static LocalSearch onCaller(List<ShardSearcher> shards) {
    Map<Integer, ShardSearcher> numbered = new TreeMap<>();
    shards.forEach(shard -> numbered.put(numbered.size(), shard));
    return new LocalSearch(numbered, Runnable::run, 1);
  }

  @Override
  public List<Hits> nearest(List<QueryBatch> wanted) {
    List<QueryBatch> batches = TextScoring.prepare(wanted, this::termStatistics);
    HitMerge merge = new HitMerge(batches);
    addTo(merge, batches);
    return merge.finish();
  }

  /** Searches, and adds the hits to a merge of these batches. */
  public void addTo(ResultMerge<Hits> merge, List<QueryBatch> batches) {
    List<Task> tasks = new ArrayList<>();
    int firstQuery = 0;
    for (QueryBatch batch : batches) {
      for (Map.Entry<Integer, ShardSearcher> shard : shards.entrySet()) {
        if (batch.asks(shard.getKey())) {
          tasks.add(new Task(shard.getKey(), shard.getValue(), batch, firstQuery));
        }
      }
      firstQuery += batch.size();
    }
    RequestMeter meter = RequestMeter.current();
    boolean isDivisible = mostThreads > 1 && (tasks.size() > 1 || firstQuery > 1);
    long[] costs = isDivisible ? costsOfAQuery(tasks) : NO_COSTS;
    long cost = 0;
    for (int i = 0; i < costs.length; i++) {
      cost += tasks.get(i).batch().size() * costs[i];
    }
    int threads = threadsFor(cost);
    if (threads <= 1) {
      tasks.forEach(task -> run(task, merge, meter, mostThreads));
      return;
    }
    List<Task> slices = slices(tasks, costs, (cost + threads - 1) / threads);
    int used = Math.min(threads, slices.size());
    new SharedWork("a search", pool, used)
        .each(0, slices.size(), i -> run(slices.get(i), merge, meter, mostThreads / used));
  }

  /** The statistics of each text, summed over these shards. */
  public List<TextStatistics> termStatistics(List<FieldMatch> texts) {
    StatisticsMerge merge = new StatisticsMerge(texts.size());
    RequestMeter request = RequestMeter.current();
    List<Runnable> tasks = new ArrayList<>();
    long cost = 0;
    for (int i = 0; i < texts.size(); i++) {
      int query = i;
      for (ShardSearcher shard : shards.values()) {
        tasks.add(() -> merge.add(query, List.of(count(shard, texts.get(query), request))));
        cost += shard.statisticsCost(texts.get(query));
      }
    }
    int threads = Math.min(threadsFor(cost), tasks.size());
    if (threads <= 1) {
      tasks.forEach(Runnable::run);
    } else {
      new SharedWork("a search", pool, threads).each(0, tasks.size(), i -> tasks.get(i).run());
    }
    return merge.finish();
  }

  private static TextStatistics count(ShardSearcher shard, FieldMatch text, RequestMeter request) {
    try (RequestMeter meter = request.part()) {
      return meter.call(() -> shard.termStatistics(text));
    }
  }

  private static long[] costsOfAQuery(List<Task> tasks) {
    return tasks.stream().mapToLong(task -> task.shard().cost(task.batch())).toArray();
  }

  private int threadsFor(long cost) {
    return (int) Math.min(mostThreads, cost / LEAST_WORK);
  }

  /** Divides no more than it must: the queries of a task share scans and the processor's cache. */
  private static List<Task> slices(List<Task> tasks, long[] costsOfAQuery, long costOfThread) {
    List<Task> slices = new ArrayList<>();
    for (int i = 0; i < tasks.size(); i++) {
      Task task = tasks.get(i);
      int size = task.batch().size();
      int step = (int) Math.min(size, 1 + costOfThread / Math.max(1, costsOfAQuery[i]));
      for (int from = 0; from < size; from += step) {
        slices.add(task.slice(from, Math.min(size, from + step)));
      }
    }
    return slices;
  }

  /** What a shard finds is charged until it is merged. */
  private void run(Task task, ResultMerge<Hits> merge, RequestMeter request, int threads) {
    try (RequestMeter meter = request.part()) {
      SharedWork work = new SharedWork("a search", meter.on(pool), threads);
      List<Hits> found =
          new ArrayList<>(meter.call(() -> task.shard().nearest(task.batch(), work)));
      found.replaceAll(hits -> hits.ofShard(task.number()));

      merge.add(task.firstQuery(), found);
    }
  }
}
