package io.vicinal.kafka;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.formats.ColumnAliases;
import io.vicinal.formats.KeyEvidence;
import io.vicinal.formats.Letter;
import io.vicinal.kafka.consumer.Arrival;
import io.vicinal.kafka.consumer.Brokers;
import io.vicinal.kafka.consumer.Feed;
import io.vicinal.kafka.consumer.Progress;
import io.vicinal.kafka.options.BatchLimits;
import io.vicinal.kafka.options.EmbedOptions;
import io.vicinal.kafka.options.IngestOptions;
import io.vicinal.kafka.options.StartPosition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;

/**
 * The owner of the first partition of some books, whose messages and clock are the test's. A
 * message is what decoding it gives.
 */
final class ScriptedConsumer implements Feed<Supplier<Mutation>>, AutoCloseable {
  static final String GROUP = "scripted";
  static final Duration RETRY_TIMEOUT = Duration.ofMinutes(10);

  /** How many changes each transaction had. */
  final List<Integer> transactions = new ArrayList<>();

  /** Why each bad message was set aside. */
  final List<String> reasons = new ArrayList<>();

  final Ingestion<Supplier<Mutation>> ingestion;
  Future<?> deadLetter = CompletableFuture.completedFuture(null);
  long position = -1;
  boolean paused;

  private final TopicPartition partition;
  private final Brokers brokers;
  private long nanos;

  ScriptedConsumer(Books books, BatchLimits limits) {
    this(books, limits, StartPosition.DEFAULT);
  }

  ScriptedConsumer(Books books, BatchLimits limits, StartPosition start) {
    ConnectionOptions node = ConnectionOptions.of(books.platform().uri());
    IngestOptions options =
        new IngestOptions(
            node,
            books.name(),
            GROUP,
            limits,
            RETRY_TIMEOUT,
            EmbedOptions.NONE,
            Optional.empty(),
            start);
    this.partition = books.partition(0);
    this.brokers = Brokers.open(books.platform().client());
    this.ingestion = new Ingestion<>(options, brokers, this, () -> nanos);
    ingestion.assign(List.of(partition));
  }

  static Supplier<Mutation> book(String id, String title) {
    VectorRecord record = VectorRecord.of(RecordId.of(id), "embedding", DenseVector.of(1, 2));
    return () -> new Mutation.Upsert(record.withAttributes(Map.of("title", title)));
  }

  static Supplier<Mutation> failing(ErrorCode code) {
    return () -> {
      throw new VicinalException(code, "not now");
    };
  }

  /** Hands over the message at its position. */
  ScriptedConsumer reads(Supplier<Mutation> message) {
    ingestion.add(new Arrival<>(partition, position++, -1, message));
    return this;
  }

  /** Lets time pass, and gives the ingestion its turn. */
  void worksAfter(Duration time) {
    nanos += time.toNanos();
    ingestion.work();
  }

  void works() {
    worksAfter(Duration.ZERO);
  }

  void flushes() {
    ingestion.flush();
  }

  @Override
  public Function<Arrival<Supplier<Mutation>>, Optional<Mutation>> decoder(
      CollectionSchema schema, KeyEvidence keys, ColumnAliases aliases) {
    return arrival -> Optional.of(arrival.message().get());
  }

  @Override
  public Future<?> setAside(
      Arrival<Supplier<Mutation>> arrival, VicinalException reason, Letter.Form form) {
    reasons.add(reason.getMessage());
    return deadLetter;
  }

  @Override
  public String deadLetterTopic() {
    return "dead";
  }

  @Override
  public void seek(TopicPartition sought, long offset) {
    position = offset;
  }

  @Override
  public void pause(Collection<TopicPartition> partitions) {
    paused |= partitions.contains(partition);
  }

  @Override
  public void resume(Collection<TopicPartition> partitions) {
    paused &= !partitions.contains(partition);
  }

  @Override
  public Progress progress() {
    return transaction -> transactions.add(transaction.changes());
  }

  @Override
  public void close() {
    ingestion.close();
    brokers.close();
  }
}
