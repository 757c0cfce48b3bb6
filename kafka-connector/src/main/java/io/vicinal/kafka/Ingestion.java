package io.vicinal.kafka;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.client.Retries;
import io.vicinal.client.deadletter.RefusalLog;
import io.vicinal.client.internal.NodeConnection;
import io.vicinal.kafka.batch.ChunkReader;
import io.vicinal.kafka.batch.SchemaChoice;
import io.vicinal.kafka.connection.Destination;
import io.vicinal.kafka.consumer.Arrival;
import io.vicinal.kafka.consumer.Brokers;
import io.vicinal.kafka.consumer.Feed;
import io.vicinal.kafka.consumer.Turn;
import io.vicinal.kafka.offsets.OffsetMirror;
import io.vicinal.kafka.offsets.PartitionWriter;
import io.vicinal.kafka.offsets.StoredOffsets;
import io.vicinal.kafka.options.IngestOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the partitions that a consumer owns into their collections, each message once and in its
 * order. For the consumer's thread, which polls, {@linkplain #add adds} what came, and calls {@link
 * #work}, again and again.
 *
 * <p>A partition is paused until its writer is claimed, and then read from the offset that the
 * collection has. No call waits for what is away: it returns after the first failure, partitions
 * are paused as their messages pile up, and a later call tries again. Long work is spread over
 * several calls too. So the consumer goes on polling, and stays in its group.
 *
 * <p>After an exception it is of no use but to be closed. What it had not committed is read again
 * by the next owner.
 *
 * @param <M> a message
 */
public final class Ingestion<M> implements AutoCloseable {
  /** How long a poll should wait at most, so that batches and attempts are not late. */
  public static final Duration POLL_TIMEOUT = Duration.ofMillis(50);

  /**
   * Who is fenced may be a zombie, or have been fenced by one. A few heartbeats later the zombie
   * has been told that the partition is not its own, and the other claims it again.
   */
  static final Duration AFTER_FENCING = Duration.ofSeconds(15);

  /** How often collections and topics are checked, even if no message comes. */
  static final Duration WATCH_INTERVAL = Duration.ofSeconds(3);

  /** After so long a call begins no further step, and leaves the rest to the next. */
  static final Duration TURN = Duration.ofSeconds(3);

  /** The same for the last call, within the 30 seconds that Kubernetes gives a stopping pod. */
  private static final Duration LAST_TURN = Duration.ofSeconds(10);

  private static final Logger LOG = LoggerFactory.getLogger(Ingestion.class);

  private final IngestOptions options;
  private final Brokers brokers;
  private final Feed<M> feed;
  private final LongSupplier nanoTime;
  private final NodeConnection node;
  private final StoredOffsets offsets;
  private final Retries retries;
  private final RefusalLog refusals;
  private final Map<TopicPartition, PartitionPipeline<M>> pipelines = new LinkedHashMap<>();

  /** The other partitions that the consumer owns, and from when on each may be claimed. */
  private final Map<TopicPartition, Long> unclaimed = new LinkedHashMap<>();

  /** By topic. */
  private final Map<String, LookbackScan> lookbacks = new HashMap<>();

  /** By the name of the collection. */
  private final Map<String, Target<M>> targets = new HashMap<>();

  private long nextWatch;

  /**
   * An ingestion without partitions, which is not yet connected.
   *
   * @param brokers of the feed's topics; they stay the caller's
   * @param nanoTime a monotonic clock
   */
  public Ingestion(IngestOptions options, Brokers brokers, Feed<M> feed, LongSupplier nanoTime) {
    this.options = options;
    this.brokers = brokers;
    this.feed = feed;
    this.nanoTime = nanoTime;
    this.node = new NodeConnection(options.node());
    this.offsets = new StoredOffsets(options, node, brokers);
    this.nextWatch = nanoTime.getAsLong();
    this.retries = new Retries(options.retryTimeout(), nanoTime).loggedAs(Ingestion.class);
    this.refusals = new RefusalLog(nanoTime);
  }

  /**
   * Finds out now what the first messages would: whether node and collection are there, and suit
   * the feed and the model, whose name the collection gets. Tries once; a name that cannot be
   * stored yet is stored before the first write.
   *
   * @throws VicinalException why not
   */
  public void check(Collection<String> topics) {
    topics.stream().map(this::target).distinct().forEach(Target::check);
  }

  /** The consumer has got partitions. Calls no node, so that a rebalance does not wait for one. */
  public void assign(Collection<TopicPartition> partitions) {
    revoke(partitions);
    partitions.forEach(partition -> unclaimed.put(partition, nanoTime.getAsLong()));
    feed.pause(partitions);
  }

  /** The consumer has lost partitions; what is not committed of them is dropped. */
  public void revoke(Collection<TopicPartition> partitions) {
    partitions.forEach(pipelines::remove);
    partitions.forEach(unclaimed::remove);
  }

  /**
   * Takes the next message of a partition. One that is not claimed is dropped: it comes again.
   *
   * @throws VicinalException {@link ErrorCode#CONDITION_FAILED} if its offset has come before
   */
  public void add(Arrival<M> arrival) {
    PartitionPipeline<M> pipeline = pipelines.get(arrival.partition());
    if (pipeline != null) {
      pipeline.add(arrival);
    }
  }

  /**
   * Notes that no more messages of a partition will come below an offset, as behind the marker of a
   * producer's transaction.
   *
   * @throws VicinalException as {@link #add} does
   */
  public void reached(TopicPartition partition, long offset) {
    PartitionPipeline<M> pipeline = pipelines.get(partition);
    if (pipeline != null) {
      pipeline.reached(offset);
    }
  }

  /**
   * Claims partitions, decodes messages, and commits the batches that are due.
   *
   * @throws VicinalException of a bad message that is not set aside; {@link
   *     ErrorCode#CONDITION_FAILED} if a topic does not continue what the collection has; any that
   *     no other attempt would mend, and the last one when the retry timeout is over
   */
  public void work() {
    brokers.forgetIds();
    watchIfDue();
    attempt(() -> {
      claim();
      write(options.batch().interval(), new Turn(nanoTime, TURN));
    });
    List<TopicPartition> blocked = new ArrayList<>(unclaimed.keySet());
    List<TopicPartition> free = new ArrayList<>();
    pipelines.forEach(
        (partition, pipeline) -> (pipeline.isBlocked() ? blocked : free).add(partition));
    feed.pause(blocked);
    feed.resume(free);
    feed.progress().stalled(retries.stalledFor());
    refusals.summarizeIfDue();
  }

  /**
   * Commits all that has come, unless something is away or takes long to embed.
   *
   * @throws VicinalException as {@link #work} does
   */
  public void flush() {
    brokers.forgetIds();
    attempt(() -> write(Duration.ZERO, new Turn(nanoTime, LAST_TURN)));
  }

  /** For each claimed partition, the offset of the first message that the collection lacks. */
  public Map<TopicPartition, Long> storedOffsets() {
    Map<TopicPartition, Long> stored = new HashMap<>();
    pipelines.forEach((partition, pipeline) -> stored.put(partition, pipeline.stored()));
    return stored;
  }

  /**
   * Whether the collection is known to have all messages below these offsets, whichever member of
   * the group wrote them. It is not before a partition is claimed, which finds topics that do not
   * fit.
   *
   * @throws VicinalException as {@link #work} does
   */
  public boolean hasStored(Map<TopicPartition, Long> ends) {
    if (pipelines.isEmpty() || !unclaimed.isEmpty()) {
      return false;
    }
    Map<TopicPartition, Long> lacking = new HashMap<>(ends);
    pipelines.forEach((partition, pipeline) ->
        lacking.computeIfPresent(partition, (same, end) -> pipeline.stored() < end ? end : null));
    if (!lacking.isEmpty() && Collections.disjoint(lacking.keySet(), pipelines.keySet())) {
      attempt(() -> lacking.entrySet().removeIf(end -> ask(end.getKey()) >= end.getValue()));
    }
    return lacking.isEmpty();
  }

  private long ask(TopicPartition partition) {
    return offsets.read(partition).offsetOrZero();
  }

  private Target<M> target(String topic) {
    return targets.computeIfAbsent(
        options.collectionOf(topic),
        name -> new Target<>(new Destination(node, name), options, brokers, feed));
  }

  /** Does not count as an attempt: a reader with nothing to write outlasts any outage. */
  private void watchIfDue() {
    if (retries.isStalled() || nanoTime.getAsLong() - nextWatch < 0) {
      return;
    }
    try {
      for (PartitionPipeline<M> pipeline : furthestPipelines()) {
        pipeline.verify();
        followReplacement(pipeline.topic());
      }
    } catch (VicinalException e) {
      if (!Retries.isRetryable(e)) {
        throw e;
      }
      LOG.warn("Cannot check whether a collection or topic was replaced: {}", e.getMessage());
      node.close();
    }
    nextWatch = nanoTime.getAsLong() + WATCH_INTERVAL.toNanos();
  }

  /**
   * One pipeline for each topic, so that the cost of watching does not grow with the partitions.
   */
  private Collection<PartitionPipeline<M>> furthestPipelines() {
    Map<String, PartitionPipeline<M>> byTopic = new HashMap<>();
    for (PartitionPipeline<M> pipeline : pipelines.values()) {
      byTopic.merge(pipeline.topic(), pipeline, (a, b) -> a.stored() < b.stored() ? b : a);
    }
    return byTopic.values();
  }

  private void followReplacement(String topic) {
    Target<M> target = target(topic);
    target.session().check(target.destination().collection(), () -> reclaim(topic));
  }

  /** Claims the partitions of a replaced collection anew, unless it lacks what they have stored. */
  private void reclaim(String topic) {
    String name = options.collectionOf(topic);
    Map<TopicPartition, PartitionPipeline<M>> affected = new HashMap<>(pipelines);
    affected.keySet().removeIf(each -> !options.collectionOf(each.topic()).equals(name));
    affected.values().forEach(PartitionPipeline::verify);
    LOG.warn("collection {} was replaced; continuing at the offsets of the new one", name);
    target(topic).close();
    targets.remove(name);
    assign(affected.keySet());
    followReplacement(topic);
  }

  /** Runs a step, unless it is too early to try again. */
  private void attempt(Runnable step) {
    if (!retries.isDue()) {
      return;
    }
    try {
      step.run();
      retries.succeeded();
    } catch (VicinalException e) {
      retries.failed(e);
      node.close();
    }
  }

  private void claim() {
    Map<TopicPartition, Long> due = new HashMap<>(unclaimed);
    due.values().removeIf(from -> nanoTime.getAsLong() - from < 0);
    if (due.isEmpty()) {
      return;
    }
    due.keySet().forEach(partition -> unlessFenced(partition, () -> claim(partition)));
    Map<TopicPartition, Long> claimed = storedOffsets();
    claimed.keySet().retainAll(due.keySet());
    OffsetMirror.warnOfChanges(brokers, options.group(), claimed);
  }

  private void claim(TopicPartition partition) {
    followReplacement(partition.topic());
    Target<M> target = target(partition.topic());
    target.noteTopic(partition.topic());
    PartitionWriter writer = offsets.claim(partition, target.session());
    feed.seek(partition, writer.stored());
    pipelines.put(
        partition,
        new PartitionPipeline<>(partition, writer, target, feed, options.batch(), refusals));
    unclaimed.remove(partition);
    LOG.info("{}: reading from offset {}", Arrival.place(partition), writer.stored());
  }

  private void write(Duration age, Turn turn) {
    rotate();
    Map<Target<M>, SchemaChoice<M>> present = new HashMap<>();
    eachPipeline(pipeline -> {
      Target<M> target = target(pipeline.topic());
      pipeline.finishCommit(turn);
      // A model that does not suit shows before the first message.
      if (pipeline.hasWaiting() || target.hasUncheckedModel()) {
        // Asked after the messages came: one may fill an attribute that was just added.
        pipeline.decode(present.computeIfAbsent(target, Target::presentDecoding), turn);
      }
    });
    eachPipeline(pipeline -> pipeline.commitIfDue(age, turn));
    lookBack(turn);
  }

  /** The first pipeline may take a whole turn, so each is the first once. */
  private void rotate() {
    pipelines.keySet().stream()
        .findFirst()
        .ifPresent(first -> pipelines.put(first, pipelines.remove(first)));
  }

  private void lookBack(Turn turn) {
    for (PartitionPipeline<M> pipeline : pipelines.values()) {
      pipeline
          .undecided()
          .ifPresent(first -> lookbacks.putIfAbsent(pipeline.topic(), new LookbackScan(first)));
    }
    eachPipeline(pipeline -> {
      if (lookbacks.containsKey(pipeline.topic())) {
        pipeline.beginLookback(turn);
      }
    });
    for (Map.Entry<String, LookbackScan> scan : Map.copyOf(lookbacks).entrySet()) {
      List<PartitionPipeline<M>> ofTopic =
          pipelines.values().stream()
              .filter(pipeline -> pipeline.topic().equals(scan.getKey()))
              .toList();
      if (ofTopic.stream().noneMatch(PartitionPipeline::isCommitting)
          && scan.getValue().advance(ofTopic, nanoTime.getAsLong())) {
        ofTopic.forEach(PartitionPipeline::endLookback);
        lookbacks.remove(scan.getKey());
      }
    }
  }

  private void eachPipeline(Consumer<PartitionPipeline<M>> step) {
    new LinkedHashMap<>(pipelines)
        .forEach((partition, pipeline) ->
            unlessFenced(partition, () -> rewindIfAltered(pipeline, step)));
  }

  private void rewindIfAltered(PartitionPipeline<M> pipeline, Consumer<PartitionPipeline<M>> step) {
    try {
      step.accept(pipeline);
    } catch (ChunkReader.ColumnsChanged e) {
      LOG.info("the columns changed under documents of {}; reading them again", pipeline.topic());
      pipeline.rewind();
    }
  }

  private void unlessFenced(TopicPartition partition, Runnable step) {
    try {
      step.run();
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.WRITER_REPLACED) {
        throw e;
      }
      LOG.warn("{} was claimed by another: {}", Arrival.place(partition), e.getMessage());
      pipelines.remove(partition);
      unclaimed.put(partition, nanoTime.getAsLong() + AFTER_FENCING.toNanos());
    }
  }

  /** Ends the connection, and commits nothing. Idempotent. */
  @Override
  public void close() {
    refusals.close();
    node.close();
    targets.values().forEach(Target::close);
  }
}
