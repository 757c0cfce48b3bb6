package io.vicinal.kafka.connect;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mutation;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.MessageDecoder;
import io.vicinal.formats.MessageFormat;
import io.vicinal.kafka.Arrival;
import io.vicinal.kafka.Feed;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.sink.ErrantRecordReporter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTaskContext;

/** The consumer of a worker, as far as a task may touch it, as the feed of an ingestion. */
final class WorkerFeed implements Feed<SinkRecord> {
  private final SinkTaskContext context;
  private final MessageFormat format;
  private final Set<TopicPartition> seeking = new HashSet<>();

  WorkerFeed(SinkTaskContext context, MessageFormat format) {
    this.context = context;
    this.format = format;
  }

  @Override
  public Function<Arrival<SinkRecord>, Mutation> decoder(CollectionSchema schema) {
    MessageDecoder decoder = format.decoder(schema);
    return arrival -> ConnectRecords.change(arrival, decoder);
  }

  /** The reporter throws unless {@code errors.tolerance} is {@code all}. */
  @Override
  public Future<?> setAside(Arrival<SinkRecord> arrival, VicinalException reason) {
    ErrantRecordReporter reporter = context.errantRecordReporter();
    if (reporter == null) {
      throw reason;
    }
    return reporter.report(arrival.message(), reason);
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
  public void pause(Collection<TopicPartition> partitions) {
    context.pause(partitions.toArray(TopicPartition[]::new));
  }

  @Override
  public void resume(Collection<TopicPartition> partitions) {
    context.resume(partitions.toArray(TopicPartition[]::new));
  }
}
