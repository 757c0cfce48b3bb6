package io.vicinal.kafka.dryrun;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.KeyEvidence;
import io.vicinal.formats.Message;
import io.vicinal.formats.MessageFormat;
import io.vicinal.formats.UndecidedTombstone;
import io.vicinal.kafka.Preview;
import io.vicinal.kafka.consumer.Brokers;
import io.vicinal.kafka.options.IngestOptions;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Shows what a reader would do with its next messages. It joins no group, claims no writer and
 * commits nothing, so it can run beside that reader.
 */
public final class DryRun implements AutoCloseable {
  /** The magic byte and the id of a schema. */
  private static final int FRAME_BYTES = 5;

  private final String collection;
  private final Preview preview;
  private final Map<String, String> format;
  private final Report report;

  /**
   * For a reader with these settings.
   *
   * @param ingestion with an empty name of the collection, no node is asked
   * @param format the options of a {@link MessageFormat}
   */
  public DryRun(IngestOptions ingestion, Map<String, String> format, PrintWriter out) {
    this.collection = ingestion.collection();
    this.preview = new Preview(ingestion);
    this.format = Map.copyOf(format);
    this.report = new Report(out);
  }

  /**
   * Reads and prints up to {@code limit} messages of each partition.
   *
   * @param consumer without a group
   * @return whether a reader would store them all
   * @throws VicinalException if node, brokers or registry are away, or the options are wrong
   */
  public boolean run(
      Brokers brokers,
      Consumer<byte[], byte[]> consumer,
      List<TopicPartition> partitions,
      int limit) {
    Optional<CollectionSchema> schema = collection.isEmpty() ? Optional.empty() : find();
    if (schema.isEmpty()) {
      return show(Sample.read(consumer, partitions, any -> 0, limit), schema, KeyEvidence::inMemory)
          && collection.isEmpty();
    }
    List<TopicPartition> readable = new ArrayList<>();
    for (TopicPartition partition : partitions) {
      preview
          .obstacle(brokers, partition)
          .ifPresentOrElse(
              reason -> report.line("A reader would stop: " + reason),
              () -> readable.add(partition));
    }
    return show(
            Sample.read(consumer, readable, each -> preview.nextOffset(brokers, each), limit),
            schema,
            preview::keys)
        && readable.equals(partitions);
  }

  private Optional<CollectionSchema> find() {
    try {
      return Optional.of(preview.schema());
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.UNKNOWN_COLLECTION) {
        throw e;
      }
      report.line("A reader would not start: " + e.getMessage());
      return Optional.empty();
    }
  }

  boolean show(
      List<Sample> samples, Optional<CollectionSchema> existing, Supplier<KeyEvidence> keys) {
    List<Message> messages = samples.stream().flatMap(each -> each.messages().stream()).toList();
    Optional<CollectionSchema> schema = existing.or(() -> propose(messages));
    if (schema.isEmpty()) {
      samples.forEach(report::partition);
      adviseRegistry(messages);
      return messages.isEmpty();
    }
    Function<Map<String, String>, DryRunDecoder> decoders =
        options -> new DryRunDecoder(options, schema.get(), preview, keys.get());
    Reading given = decoders.apply(format).read(messages);
    var outcomes = given.outcomes().iterator();
    for (Sample sample : samples) {
      report.partition(sample);
      sample.messages().forEach(message -> report.outcome(outcomes.next()));
    }
    report.totals(given);
    if (given.outcomes().stream()
        .flatMap(each -> each.refusal().stream())
        .anyMatch(UndecidedTombstone.class::isInstance)) {
      report.line("A reader would first look for rows outside this sample to decide tombstones.");
    }
    List<Reading> readings =
        OptionSearch.from(given, preview.messageSchema(schema.get()), decoders);
    report.advice(given, readings);
    report.missingVectors(schema.get(), readings);
    adviseRegistry(
        given.outcomes().stream().filter(each -> !each.fits()).map(Outcome::message).toList());
    return given.allFit();
  }

  private Optional<CollectionSchema> propose(List<Message> messages) {
    Optional<CollectionSchema> schema =
        InferredSchema.of(messages, format, preview.computedFields());
    if (schema.isPresent()) {
      String name = collection.isEmpty() ? "NAME" : collection;
      report.line("The messages suggest this collection. Check its types and its metric:");
      report.line(
          "  curl http://localhost:8740/v1/collections -d "
              + Report.quoted(InferredSchema.request(name, schema.get())));
      report.line("");
    } else if (!messages.isEmpty()) {
      report.line(
          "No vector was found in the format %s; expected another, or a collection that exists."
              .formatted(format.getOrDefault(Remedies.FORMAT, "json")));
    }
    return schema;
  }

  /** Nothing can be verified without the registry, and only the user knows its address. */
  private void adviseRegistry(List<Message> unread) {
    boolean values = unread.stream().anyMatch(message -> isFramed(message.value()));
    boolean keys = unread.stream().anyMatch(message -> isFramed(message.key()));
    if ((values || keys) && !format.containsKey("registry-url")) {
      report.line("");
      report.line("Some messages begin as those of a schema registry do. Try again with its URL:");
      report.line(
          (values ? "  --format " : "  --format-option key-format=")
              + "avro-confluent --format-option registry-url=URL");
    }
  }

  private static boolean isFramed(byte @Nullable [] bytes) {
    return bytes != null
        && bytes.length > FRAME_BYTES
        && bytes[0] == 0
        && ByteBuffer.wrap(bytes).getInt(1) > 0;
  }

  @Override
  public void close() {
    preview.close();
  }
}
