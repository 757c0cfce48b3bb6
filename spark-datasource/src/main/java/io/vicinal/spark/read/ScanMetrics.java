package io.vicinal.spark.read;

import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.spark.sql.connector.metric.CustomMetric;
import org.apache.spark.sql.connector.metric.CustomSumMetric;
import org.apache.spark.sql.connector.metric.CustomTaskMetric;

/** What a task of a scan counts, as Spark's user interface shows it. For one thread at a time. */
final class ScanMetrics {
  private final long retries;
  private final long distances;
  private long rows;
  private long bytes;
  private long batches;

  /** Of a task that has opened its partition, at that cost. */
  ScanMetrics(long retries, long distances) {
    this.retries = retries;
    this.distances = distances;
  }

  static CustomMetric[] all() {
    return new CustomMetric[] {
      new Rows(), new Bytes(), new Batches(), new Retries(), new Distances()
    };
  }

  void count(VectorSchemaRoot batch) {
    rows += batch.getRowCount();
    bytes += batch.getFieldVectors().stream().mapToLong(FieldVector::getBufferSize).sum();
    batches++;
  }

  CustomTaskMetric[] values() {
    return new CustomTaskMetric[] {
      new Rows().of(rows),
      new Bytes().of(bytes),
      new Batches().of(batches),
      new Retries().of(retries),
      new Distances().of(distances)
    };
  }

  private record Value(String name, long value) implements CustomTaskMetric {}

  /** A sum over the tasks. Spark creates each by reflection, so each has a class. */
  abstract static class Sum extends CustomSumMetric {
    private final String name;
    private final String description;

    Sum(String name, String description) {
      this.name = name;
      this.description = description;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public String description() {
      return description;
    }

    CustomTaskMetric of(long value) {
      return new Value(name, value);
    }
  }

  public static final class Rows extends Sum {
    public Rows() {
      super("rowsReceived", "number of rows received");
    }
  }

  public static final class Bytes extends Sum {
    public Bytes() {
      super("bytesReceived", "bytes of columns received");
    }
  }

  public static final class Batches extends Sum {
    public Batches() {
      super("batchesReceived", "number of batches received");
    }
  }

  public static final class Retries extends Sum {
    public Retries() {
      super("requestsRetried", "number of requests retried");
    }
  }

  public static final class Distances extends Sum {
    public Distances() {
      super("distanceComputations", "number of distances computed");
    }
  }
}
