package io.vicinal.spark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.streaming.StreamingQuery;
import org.apache.spark.sql.streaming.StreamingQueryException;
import org.apache.spark.sql.streaming.Trigger;

/** A stream of files into a table, whose source and checkpoint are in a folder. */
record FileStream(NumberedRows table, Path folder) {
  void arrive(Dataset<Row> rows) {
    rows.write().mode("append").parquet(folder.resolve("source").toString());
  }

  /** Starts it from its checkpoint, and returns when it has written what has arrived. */
  void run(Map<String, String> options) throws TimeoutException, StreamingQueryException {
    start(options, Trigger.AvailableNow()).awaitTermination();
  }

  /** Starts it from its checkpoint. */
  StreamingQuery start(Map<String, String> options, Trigger trigger) throws TimeoutException {
    return table
        .spark()
        .session()
        .readStream()
        .schema("id BIGINT, v ARRAY<FLOAT>, n BIGINT")
        .parquet(folder.resolve("source").toString())
        .writeStream()
        .options(options)
        .option("checkpointLocation", folder.resolve("checkpoint").toString())
        .trigger(trigger)
        .toTable(table.toString());
  }

  /** As if the driver had died between the commit of an epoch and its own note of that. */
  void forgetCommit(int epoch) throws IOException {
    Path commits = folder.resolve("checkpoint/commits");
    Files.delete(commits.resolve("" + epoch));
    Files.deleteIfExists(commits.resolve("." + epoch + ".crc"));
  }
}
