package io.vicinal.spark.write;

import java.util.function.Supplier;
import org.apache.spark.sql.connector.metric.CustomMetric;
import org.apache.spark.sql.connector.metric.CustomTaskMetric;
import org.apache.spark.sql.connector.write.BatchWrite;
import org.apache.spark.sql.connector.write.DeltaBatchWrite;
import org.apache.spark.sql.connector.write.DeltaWrite;
import org.apache.spark.sql.connector.write.DeltaWriterFactory;
import org.apache.spark.sql.connector.write.PhysicalWriteInfo;
import org.apache.spark.sql.connector.write.WriterCommitMessage;
import org.apache.spark.sql.connector.write.streaming.StreamingDataWriterFactory;
import org.apache.spark.sql.connector.write.streaming.StreamingWrite;

/**
 * A write that may add columns, which planning alone must not do. They are added as late as can be,
 * when Spark asks for the factory of writers: from then on it reports every failure and
 * cancellation by an abort, which takes them back.
 */
public sealed class PreparedWrite implements MeteredWrite {
  private final WriteDestination destination;
  private final Supplier<Evolution> preparation;
  private final MeteredWrite write;

  /** The preparation checks the write and finds its columns, when the job begins. */
  PreparedWrite(WriteDestination destination, Supplier<Evolution> preparation, MeteredWrite write) {
    this.destination = destination;
    this.preparation = preparation;
    this.write = write;
  }

  /** The same for the write of an UPDATE, MERGE or DELETE. */
  public static DeltaWrite ofChanges(Supplier<Evolution> preparation, AtomicWrite write) {
    return new OfChanges(preparation, write);
  }

  @Override
  public BatchWrite toBatch() {
    Evolution evolution = prepare();
    return new Job(evolution, (DeltaBatchWrite) write.toBatch());
  }

  @Override
  public StreamingWrite toStreaming() {
    Evolution evolution = prepare();
    return new Epochs(evolution, write.toStreaming());
  }

  @Override
  public CustomMetric[] supportedCustomMetrics() {
    return write.supportedCustomMetrics();
  }

  @Override
  public CustomTaskMetric[] reportDriverMetrics() {
    return write.reportDriverMetrics();
  }

  @Override
  public String description() {
    return write.description();
  }

  @Override
  public String toString() {
    return description();
  }

  /** Spark has run no stage of the query yet. */
  private Evolution prepare() {
    JobParts.of(destination.collection()).requirePermission();
    return preparation.get();
  }

  /** The writers need the id of the new schema. Spark does not abort if making them fails. */
  private static <T> T evolved(Evolution evolution, Supplier<T> writers) {
    evolution.apply();
    try {
      return writers.get();
    } catch (RuntimeException e) {
      evolution.revert();
      throw e;
    }
  }

  private static final class OfChanges extends PreparedWrite implements DeltaWrite {
    OfChanges(Supplier<Evolution> preparation, AtomicWrite write) {
      super(write.destination(), preparation, write);
    }

    @Override
    public DeltaBatchWrite toBatch() {
      return (DeltaBatchWrite) super.toBatch();
    }
  }

  private record Job(Evolution evolution, DeltaBatchWrite job) implements DeltaBatchWrite {
    @Override
    public DeltaWriterFactory createBatchWriterFactory(PhysicalWriteInfo info) {
      return evolved(evolution, () -> job.createBatchWriterFactory(info));
    }

    @Override
    public boolean useCommitCoordinator() {
      return job.useCommitCoordinator();
    }

    @Override
    public void commit(WriterCommitMessage[] messages) {
      job.commit(messages);
    }

    @Override
    public void abort(WriterCommitMessage[] messages) {
      try {
        job.abort(messages);
      } finally {
        evolution.revert();
      }
    }

    @Override
    public String toString() {
      return job.toString();
    }
  }

  private record Epochs(Evolution evolution, StreamingWrite stream) implements StreamingWrite {
    @Override
    public StreamingDataWriterFactory createStreamingWriterFactory(PhysicalWriteInfo info) {
      return evolved(evolution, () -> stream.createStreamingWriterFactory(info));
    }

    @Override
    public boolean useCommitCoordinator() {
      return stream.useCommitCoordinator();
    }

    @Override
    public void commit(long epoch, WriterCommitMessage[] messages) {
      stream.commit(epoch, messages);
    }

    @Override
    public void abort(long epoch, WriterCommitMessage[] messages) {
      try {
        stream.abort(epoch, messages);
      } finally {
        evolution.revert();
      }
    }

    @Override
    public String toString() {
      return stream.toString();
    }
  }
}
