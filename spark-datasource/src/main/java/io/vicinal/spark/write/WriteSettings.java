package io.vicinal.spark.write;

import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.Staging;
import io.vicinal.spark.connection.TableOption;
import io.vicinal.spark.write.row.OnError;
import java.io.Serializable;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * How records are written.
 *
 * @param isDirect whether the appends of batch jobs are {@link DirectWrite}s
 * @param batchRows the most rows in a batch
 * @param inFlight the most batches of a task of a direct write without acknowledgement
 * @param bufferBytes of the rows that a task gathers before it builds segments of them
 * @param keepFor how long what a task has staged waits for the commit of its job
 * @param onError what becomes of rows that are refused
 * @param bulk how the work of building segments is spread
 * @param sources which vectors the tasks compute, and which the rows bring
 */
public record WriteSettings(
    boolean isDirect,
    int batchRows,
    int inFlight,
    long bufferBytes,
    Duration keepFor,
    OnError onError,
    BulkSettings bulk,
    SourceVectors sources)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  private static final int MAX_BATCH_ROWS = 1 << 17;
  private static final int MAX_IN_FLIGHT = 8;

  /** Half of what a segment may have: its indexes come on top. */
  private static final int MAX_BUFFER_MEGABYTES = 2048;

  public static WriteSettings of(CaseInsensitiveStringMap options) {
    int mostHours = (int) Staging.MAX_KEEP.toHours();
    long megabytes =
        TableOption.WRITE_BUFFER.findPositive(options, MAX_BUFFER_MEGABYTES).orElseThrow();
    return new WriteSettings(
        TableOption.WRITE_MODE.choose(options, List.of("atomic", "direct")).equals("direct"),
        TableOption.WRITE_BATCH_ROWS.findPositive(options, MAX_BATCH_ROWS).orElseThrow(),
        TableOption.WRITE_IN_FLIGHT.findPositive(options, MAX_IN_FLIGHT).orElseThrow(),
        megabytes << 20,
        Duration.ofHours(TableOption.WRITE_KEEP.findPositive(options, mostHours).orElseThrow()),
        OnError.of(options),
        BulkSettings.of(options),
        SourceVectors.of(options));
  }

  /** The same for rows that bring the embeddings of a source. */
  public WriteSettings withVectorsOf(EmbeddingSource source) {
    Map<String, String> models = new HashMap<>(sources.sentModels());
    models.put(source.field(), source.model());
    return withSources(models, sources.scanned());
  }

  /**
   * The same for rows that were read from the table, whose vectors may be of former texts.
   *
   * @param scanned see {@link SourceVectors#scanned}
   */
  public WriteSettings forUpdates(List<String> scanned) {
    return withSources(Map.of(), scanned);
  }

  private WriteSettings withSources(Map<String, String> models, List<String> scanned) {
    return new WriteSettings(
        isDirect,
        batchRows,
        inFlight,
        bufferBytes,
        keepFor,
        onError,
        bulk,
        new SourceVectors(sources.model(), models, scanned));
  }
}
