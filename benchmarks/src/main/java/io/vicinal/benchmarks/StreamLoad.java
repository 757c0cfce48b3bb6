package io.vicinal.benchmarks;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.Quantization;
import io.vicinal.api.VectorField;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.client.BatchWriter;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.java.tuple.Tuple2;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;

/**
 * The writers of {@code bin/bench stream}. Reads commands, one a line, and answers each with a line
 * of JSON; one process serves a whole run, so that its code is compiled once.
 *
 * <pre>
 * write  WAY INDEX DIMENSION RECORDS
 * follow WAY INDEX DIMENSION RECORDS_A_SECOND SECONDS
 * </pre>
 */
public final class StreamLoad {
  private final RemoteDatabase database;
  private final StreamJobs jobs;
  private int runs;

  private StreamLoad(RemoteDatabase database, StreamJobs jobs) {
    this.database = database;
    this.jobs = jobs;
  }

  /**
   * Takes the node's address, the milliseconds between checkpoints and between flushes, and the
   * batches in flight.
   */
  public static void main(String[] arguments) throws Exception {
    int inFlight = Integer.parseInt(arguments[2]);
    ConnectionOptions node =
        ConnectionOptions.of(arguments[0])
            .withMaxInFlight(inFlight)
            .withRequestTimeout(StreamJobs.PATIENCE);
    Duration interval = Duration.ofMillis(Long.parseLong(arguments[1]));
    BufferedReader commands =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try (RemoteDatabase database = RemoteDatabase.connect(node);
        StreamJobs jobs = StreamJobs.start(arguments[0], interval, inFlight)) {
      StreamLoad load = new StreamLoad(database, jobs);
      for (String line = commands.readLine(); line != null; line = commands.readLine()) {
        System.out.println(load.run(List.of(line.split(" ", -1))));
      }
    }
  }

  private String run(List<String> words) throws Exception {
    String way = words.get(1);
    int[] numbers = words.stream().skip(3).mapToInt(Integer::parseInt).toArray();
    RemoteCollection collection = create(field(words.get(2), numbers[0]));
    String answer =
        switch (words.get(0)) {
          case "write" -> "{\"nanos\": " + write(way, collection, numbers[0], numbers[1]) + "}";
          case "follow" -> follow(way, collection, numbers[0], numbers[1], numbers[2]);
          default -> throw new IllegalArgumentException("unknown command " + words);
        };
    // Its merges would go on beside the next run.
    database.dropCollection(collection.name());
    return answer;
  }

  private static VectorField field(String index, int dimension) {
    return switch (index) {
      case "default" -> VectorField.of(StreamJobs.VECTOR, dimension, Metric.EUCLIDEAN);
      case "cheapest" ->
          new VectorField(
                  StreamJobs.VECTOR, dimension, Metric.EUCLIDEAN, HnswParameters.of(2, 2, 2))
              .with(Quantization.of(Quantization.Scheme.NONE));
      default -> throw new IllegalArgumentException("unknown index " + index);
    };
  }

  private RemoteCollection create(VectorField field) {
    CollectionSchema schema = new CollectionSchema(IdType.INT64, List.of(field), List.of());
    return database.createCollection(CollectionSpec.of("run" + ++runs, schema));
  }

  /** The nanoseconds from the first record until all can be read. */
  private long write(String way, RemoteCollection collection, int dimension, int records)
      throws Exception {
    if (way.equals("discarding")) {
      return jobs.run(dimension, records, new DiscardingSink<>());
    }
    long nanos =
        way.equals("raw")
            ? put(collection, dimension, records)
            : jobs.run(dimension, records, sink(way, collection));
    long found = collection.statistics().records();
    if (found != records) {
      throw new IllegalStateException(way + " wrote " + found + " records; expected " + records);
    }
    return nanos;
  }

  /** The batches that the sink would make, all encoded before the clock starts. */
  private static long put(RemoteCollection collection, int dimension, int records) {
    WriteBatches layout = WriteBatches.of(collection.schema());
    List<VectorSchemaRoot> batches = new ArrayList<>();
    try (BatchWriter writer = collection.openWriter()) {
      for (int first = 0; first < records; first += StreamJobs.BATCH_ROWS) {
        List<Mutation> batch =
            IntStream.range(first, Math.min(records, first + StreamJobs.BATCH_ROWS))
                .mapToObj(row -> StreamJobs.upsert(StreamJobs.element(dimension, row)))
                .toList();
        batches.add(layout.encode(batch, collection.allocator()));
      }
      long start = System.nanoTime();
      for (VectorSchemaRoot batch : batches) {
        var unused = writer.append(batch);
      }
      writer.flush();
      return System.nanoTime() - start;
    } finally {
      batches.forEach(VectorSchemaRoot::close);
    }
  }

  private String follow(
      String way, RemoteCollection collection, int dimension, int rate, int seconds)
      throws Exception {
    try (StreamJobs.Paced job = jobs.pace(dimension, rate, sink(way, collection))) {
      return "{\"millis\": " + FreshnessProbe.follow(collection, job.schedule(), seconds) + "}";
    }
  }

  private Sink<Tuple2<Long, float[]>> sink(String way, RemoteCollection collection) {
    return switch (way) {
      case "at-least-once" -> jobs.sink(collection.name(), DeliveryGuarantee.AT_LEAST_ONCE);
      case "exactly-once" -> jobs.sink(collection.name(), DeliveryGuarantee.EXACTLY_ONCE);
      default -> throw new IllegalArgumentException("unknown way " + way);
    };
  }
}
