package io.vicinal.flink.lifecycle;

import java.util.Map;
import org.apache.flink.core.execution.JobClient;
import org.apache.flink.streaming.api.datastream.DataStream;

/** Mirrors a {@link ModelTable} into a collection, as a user of one connector would. */
public interface SinkUnderTest {
  /** Whether its stream can carry deletes. */
  boolean deletes();

  /**
   * Whether it captures a database: it then gets new columns without a new job, and cannot read on
   * after that database was restored.
   */
  boolean capturesDatabase();

  /** Whether it is told of changed columns, and so follows them without a remedy. */
  default boolean announcesColumns() {
    return false;
  }

  /**
   * Starts a job that writes to {@value LifeCycle#ALIAS}.
   *
   * @param positions in the table's log
   * @param options of the sink
   */
  JobClient start(
      ModelTable table, DataStream<Integer> positions, int parallelism, Map<String, String> options)
      throws Exception;
}
