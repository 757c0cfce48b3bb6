package io.vicinal.benchmarks;

import io.vicinal.api.DenseVector;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import io.vicinal.flink.VicinalSink;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.java.tuple.Tuple2;
import org.apache.flink.configuration.CheckpointingOptions;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.CoreOptions;
import org.apache.flink.configuration.PipelineOptions;
import org.apache.flink.configuration.RestartStrategyOptions;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.datagen.source.DataGeneratorSource;
import org.apache.flink.connector.datagen.source.GeneratorFunction;
import org.apache.flink.runtime.jobmaster.JobResult;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * Jobs that make records and give them to a sink, with one subtask and with checkpoints, in a
 * MiniCluster. One at a time.
 */
final class StreamJobs implements AutoCloseable {
  static final String VECTOR = "v";
  static final int BATCH_ROWS = 1000;
  static final Duration PATIENCE = Duration.ofMinutes(5);

  /** When the present job made its first record. Functions are serialized, so it is static. */
  private static volatile CompletableFuture<Long> began = new CompletableFuture<>();

  private final MiniCluster cluster;
  private final String uri;
  private final Duration interval;
  private final int inFlight;

  private StreamJobs(MiniCluster cluster, String uri, Duration interval, int inFlight) {
    this.cluster = cluster;
    this.uri = uri;
    this.interval = interval;
    this.inFlight = inFlight;
  }

  /** Starts Flink, for jobs that flush and make a checkpoint at an interval. */
  static StreamJobs start(String uri, Duration interval, int inFlight) throws Exception {
    MiniCluster cluster =
        new MiniCluster(new MiniClusterConfiguration.Builder().withRandomPorts().build());
    cluster.start();
    return new StreamJobs(cluster, uri, interval, inFlight);
  }

  static Tuple2<Long, float[]> element(int dimension, long number) {
    return Tuple2.of(
        number, RestartMeasurement.vector(dimension, Math.toIntExact(number)).toArray());
  }

  static Mutation upsert(Tuple2<Long, float[]> element) {
    return new Mutation.Upsert(
        VectorRecord.of(RecordId.of(element.f0), VECTOR, DenseVector.of(element.f1)));
  }

  Sink<Tuple2<Long, float[]>> sink(String collection, DeliveryGuarantee guarantee) {
    return VicinalSink.<Tuple2<Long, float[]>>builder()
        .setUri(uri)
        .setCollection(collection)
        .setConverter(StreamJobs::upsert)
        .setDeliveryGuarantee(guarantee)
        .setTransactionalId(collection)
        .setBatchRows(BATCH_ROWS)
        // No limit that a batch of so many rows reaches at a usual dimension.
        .setBatchBytes(32 << 20)
        .setMaxInFlight(inFlight)
        .setFlushInterval(interval)
        .setRequestTimeout(PATIENCE)
        .build();
  }

  /** Runs a job as fast as it goes; returns the nanoseconds from its first record to its end. */
  long run(int dimension, int records, Sink<Tuple2<Long, float[]>> sink) {
    return run(number -> element(dimension, number), records, sink);
  }

  /** Runs a job of the given elements; returns the nanoseconds from its first record to its end. */
  long run(
      GeneratorFunction<Long, Tuple2<Long, float[]>> elements,
      int records,
      Sink<Tuple2<Long, float[]>> sink) {
    JobID job = submit(elements, records, sink);
    requireNoFailure(cluster.requestJobResult(job).join());
    return System.nanoTime() - began.join();
  }

  /** Starts a job without end, which makes so many records a second if the sink lets it. */
  Paced pace(int dimension, int perSecond, Sink<Tuple2<Long, float[]>> sink) {
    GeneratorFunction<Long, Tuple2<Long, float[]>> paced =
        number -> {
          new Schedule(began.join(), perSecond).await(number);
          return element(dimension, number);
        };
    JobID job = submit(paced, Integer.MAX_VALUE, sink);
    long start = began.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    return new Paced(cluster, job, new Schedule(start, perSecond));
  }

  /** A job that runs until it is closed. */
  record Paced(MiniCluster cluster, JobID job, Schedule schedule) implements AutoCloseable {
    @Override
    public void close() {
      CompletableFuture<JobResult> result = cluster.requestJobResult(job);
      if (!result.isDone()) {
        cluster.cancelJob(job).join();
      }
      requireNoFailure(result.join());
    }
  }

  @Override
  public void close() {
    cluster.closeAsync().join();
  }

  private JobID submit(
      GeneratorFunction<Long, Tuple2<Long, float[]>> elements,
      int count,
      Sink<Tuple2<Long, float[]>> sink) {
    began = new CompletableFuture<>();
    GeneratorFunction<Long, Tuple2<Long, float[]>> timed =
        number -> {
          if (number == 0) {
            began.complete(System.nanoTime());
          }
          return elements.map(number);
        };
    StreamExecutionEnvironment env = new StreamExecutionEnvironment(configuration());
    env.fromSource(
            new DataGeneratorSource<>(
                timed, count, Types.TUPLE(Types.LONG, Types.PRIMITIVE_ARRAY(Types.FLOAT))),
            WatermarkStrategy.noWatermarks(),
            "records")
        .sinkTo(sink);
    return cluster.submitJob(env.getStreamGraph().getJobGraph()).join().getJobID();
  }

  private Configuration configuration() {
    return new Configuration()
        .set(CoreOptions.DEFAULT_PARALLELISM, 1)
        .set(CheckpointingOptions.CHECKPOINTING_INTERVAL, interval)
        .set(PipelineOptions.OBJECT_REUSE, true)
        .set(RestartStrategyOptions.RESTART_STRATEGY, "none");
  }

  private static void requireNoFailure(JobResult result) {
    result
        .getSerializedThrowable()
        .ifPresent(failure -> {
          throw new IllegalStateException("the job failed", failure);
        });
  }
}
