package io.vicinal.kafka.connect;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mutation;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.ColumnAliases;
import io.vicinal.formats.KeyEvidence;
import io.vicinal.formats.Letter;
import io.vicinal.formats.MessageDecoder;
import io.vicinal.kafka.consumer.Arrival;
import io.vicinal.kafka.consumer.DeadLetterTopic;
import io.vicinal.kafka.consumer.Feed;
import io.vicinal.kafka.consumer.Progress;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.ErrantRecordReporter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTaskContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The consumer of a worker, as far as a task may touch it, as the feed of an ingestion. */
final class WorkerFeed implements Feed<SinkRecord>, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WorkerFeed.class);

  private final SinkTaskContext context;
  private final SinkSettings settings;
  private final TaskMetrics metrics;
  private final SkippedRecords skipped;
  private final Set<String> renamedTopics = new HashSet<>();
  private final Set<TopicPartition> seeking = new HashSet<>();

  /** Opened for the first letter that the worker does not vouch for. */
  private @Nullable DeadLetterTopic deadLetters;

  WorkerFeed(SinkTaskContext context, SinkSettings settings, TaskMetrics metrics) {
    this.context = context;
    this.settings = settings;
    this.metrics = metrics;
    this.skipped = new SkippedRecords(settings::openConsumer);
  }

  @Override
  public Function<Arrival<SinkRecord>, Optional<Mutation>> decoder(
      CollectionSchema schema, KeyEvidence keys, ColumnAliases aliases) {
    MessageDecoder decoder = settings.format().decoder(schema, keys, aliases);
    return arrival -> {
      warnIfRouted(arrival.message());
      return ConnectRecords.change(arrival, decoder);
    };
  }

  /** A partition's offset lies in one collection, which must be known before its first record. */
  private void warnIfRouted(SinkRecord record) {
    if (!record.originalTopic().equals(record.topic())
        && renamedTopics.add(record.originalTopic())) {
      String collection = settings.ingestion().collectionOf(record.originalTopic());
      if (!collection.equals(settings.ingestion().collection())) {
        LOG.warn(
            "topic {} goes to collection {}: a transformation that renames the topic has no effect"
                + " on vicinal.collection",
            record.originalTopic(),
            collection);
      }
    }
  }

  /**
   * The reporter throws unless {@code errors.tolerance} is {@code all}.
   *
   * <p>A report that is done at once proves nothing. The worker leaves out of it what its producer
   * has answered already, also a refusal: of a letter that is too large, or for want of a right.
   * Then the task writes a letter itself, which is a second one if the brokers were just that fast.
   */
  @Override
  public Future<?> setAside(
      Arrival<SinkRecord> arrival, VicinalException reason, Letter.Form form) {
    ErrantRecordReporter reporter = context.errantRecordReporter();
    if (reporter == null) {
      throw reason;
    }
    if (form == Letter.Form.WHOLE) {
      Future<?> report = reporter.report(arrival.message(), reason);
      if (!report.isDone() || settings.deadLetterTopic().isEmpty()) {
        return report;
      }
    }
    return deadLetters().send(ConnectRecords.letter(arrival, reason, form), List.of());
  }

  @Override
  public String deadLetterTopic() {
    return settings.deadLetterTopic();
  }

  private DeadLetterTopic deadLetters() {
    if (deadLetters == null) {
      deadLetters = DeadLetterTopic.open(settings.deadLetterTopic(), settings.kafka());
    }
    return deadLetters;
  }

  @Override
  public void seek(TopicPartition partition, long offset) {
    context.offset(partition, offset);
    seeking.add(partition);
  }

  /** A worker seeks just before it polls. Until then it tells of the position that it had. */
  boolean isSeeking(TopicPartition partition) {
    return seeking.contains(partition);
  }

  void polled() {
    seeking.clear();
  }

  @Override
  public void skipped(TopicPartition partition, long from, long to) {
    if (settings.skipsUnlogged()) {
      skipped.noteGap(partition, from, to);
    }
  }

  /** To be called before a commit can pass them. */
  void reportSkipped() {
    skipped.report();
  }

  @Override
  public void pause(Collection<TopicPartition> partitions) {
    context.pause(partitions.toArray(TopicPartition[]::new));
  }

  @Override
  public void resume(Collection<TopicPartition> partitions) {
    context.resume(partitions.toArray(TopicPartition[]::new));
  }

  @Override
  public Progress progress() {
    return metrics;
  }

  @Override
  public void close() {
    skipped.close();
    if (deadLetters != null) {
      deadLetters.close();
    }
  }
}
