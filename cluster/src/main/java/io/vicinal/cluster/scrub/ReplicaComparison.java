package io.vicinal.cluster.scrub;

import io.vicinal.cluster.peer.DigestStep;
import io.vicinal.cluster.peer.DigestStep.Action;
import io.vicinal.cluster.peer.DigestStep.Progress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the live records of the replicas of one shard at one log entry, while writes go on.
 *
 * <ol>
 *   <li>Each replica says which entry it has applied, and keeps its states from there on.
 *   <li>The highest of those entries is chosen. Every replica has kept that state, or will reach
 *       it.
 *   <li>The replicas read that state in steps, at the pace of this node's scrub.
 * </ol>
 *
 * <p>A replica that fails a step is left out, and never counts as different. Used once.
 */
final class ReplicaComparison {
  private static final Logger logger = LoggerFactory.getLogger(ReplicaComparison.class);

  private static final long STEP_SECONDS = 25;
  private static final long POLL_MILLIS = 100;

  private final UUID id = UUID.randomUUID();
  private final String shard;
  private final List<String> nodes;
  private final BiFunction<String, DigestStep, CompletableFuture<Progress>> replicas;
  private final LongConsumer pace;

  /**
   * What a comparison has found.
   *
   * @param difference says what each replica has, if that is not the same
   * @param omitted the nodes whose replicas were left out
   */
  record Result(Optional<String> difference, List<String> omitted) {}

  /**
   * A comparison that has not begun.
   *
   * @param replicas has the replica on a node take a step
   * @param pace is told the bytes that a replica has read, and may wait or throw
   */
  ReplicaComparison(
      String shard,
      List<String> nodes,
      BiFunction<String, DigestStep, CompletableFuture<Progress>> replicas,
      LongConsumer pace) {
    this.shard = shard;
    this.nodes = List.copyOf(nodes);
    this.replicas = replicas;
    this.pace = pace;
  }

  /** Compares the replicas, which read so many bytes in each step. */
  Result run(long stepBytes) {
    try {
      Map<String, Progress> latest = askAll(nodes, Action.BEGIN, 0);
      latest = askAll(latest.keySet(), Action.CHOOSE, highest(latest, Progress::entry));
      while (latest.size() > 1 && !latest.values().stream().allMatch(Progress::complete)) {
        long before = highest(latest, Progress::bytes);
        latest = askAll(latest.keySet(), Action.READ, stepBytes);
        pace.accept(Math.max(0, highest(latest, Progress::bytes) - before));
      }
      return judge(latest);
    } finally {
      for (String node : nodes) {
        // A replica that misses this ends its part by itself.
        CompletableFuture<?> unused = ask(node, Action.END, 0);
      }
    }
  }

  private Result judge(Map<String, Progress> digests) {
    if (digests.values().stream().map(Progress::schema).distinct().count() > 1) {
      logger.info("the replicas of {} were not compared, since its schema has just changed", shard);
      return new Result(Optional.empty(), nodes);
    }
    Map<String, List<String>> nodesByContent = new LinkedHashMap<>();
    digests.forEach((node, each) -> {
      String content = each.records() + " records with digest " + each.digest();
      nodesByContent.computeIfAbsent(content, key -> new ArrayList<>()).add(node);
    });
    List<String> omitted = nodes.stream().filter(node -> !digests.containsKey(node)).toList();
    if (nodesByContent.size() < 2) {
      return new Result(Optional.empty(), omitted);
    }
    String contents =
        nodesByContent.entrySet().stream()
            .map(each -> each.getKey() + " on " + each.getValue())
            .collect(Collectors.joining(", and "));
    long entry = highest(digests, Progress::entry);
    return new Result(
        Optional.of(shard + ": after log entry " + entry + " there are " + contents), omitted);
  }

  private Map<String, Progress> askAll(Collection<String> asked, Action action, long argument) {
    Map<String, CompletableFuture<Progress>> pending = new LinkedHashMap<>();
    asked.forEach(node -> pending.put(node, ask(node, action, argument)));
    Map<String, Progress> answers = new LinkedHashMap<>();
    pending.forEach((node, answer) -> {
      try {
        answers.put(node, await(answer));
      } catch (CompletionException e) {
        logger.info(
            "the replica of {} on node {} is not compared: {}",
            shard,
            node,
            String.valueOf(e.getCause()));
      }
    });
    return answers;
  }

  private CompletableFuture<Progress> ask(String node, Action action, long argument) {
    return CompletableFuture.completedFuture(new DigestStep(id, action, argument))
        .thenCompose(step -> replicas.apply(node, step))
        .orTimeout(STEP_SECONDS, TimeUnit.SECONDS);
  }

  /** Calls the pace meanwhile, so that a silent node does not delay the closing of the scrub. */
  private Progress await(CompletableFuture<Progress> answer) {
    while (!answer
        .thenApply(done -> true)
        .completeOnTimeout(false, POLL_MILLIS, TimeUnit.MILLISECONDS)
        .join()) {
      pace.accept(0);
    }
    return answer.join();
  }

  private static long highest(Map<String, Progress> all, ToLongFunction<Progress> figure) {
    return all.values().stream().mapToLong(figure).max().orElse(0);
  }
}
