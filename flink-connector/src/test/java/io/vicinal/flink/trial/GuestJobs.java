package io.vicinal.flink.trial;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.VectorField;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Runs short SQL jobs that share a cluster. They are planned in the JobManager, so the catalog runs
 * there.
 *
 * @param jar has {@link SqlStatements}, and perhaps the connector
 */
record GuestJobs(FlinkRest flink, Path jar, String nodeUri) {
  /** The collection that the jobs expect. */
  static final CollectionSpec POINTS =
      CollectionSpec.of(
          "points",
          new CollectionSchema(
              IdType.INT64, List.of(VectorField.of("v", 2, Metric.DOT)), List.of()));

  /** Writes the record {@code id} to the collection {@code points}. */
  void insert(int id) throws IOException, InterruptedException {
    run("INSERT INTO points VALUES (%d, ARRAY[1, 1])".formatted(id));
  }

  /**
   * Uses a source, a lookup, a function and a sink of documents. It writes a document to the
   * collection {@code name} for each of the {@code points}, embedded by the model in a folder.
   */
  void writeDocuments(String name, Path model) throws IOException, InterruptedException {
    run(
        """
        CREATE TABLE %s (doc STRING, chunk INT, body STRING, v ARRAY<FLOAT>,
          PRIMARY KEY (doc, chunk) NOT ENFORCED
        ) PARTITIONED BY (doc) WITH ('chunking.text' = 'body', 'vector.v.dimension' = '384')\
        """
            .formatted(name),
        """
        INSERT INTO %s$documents /*+ OPTIONS('sink.embedding-model' = '%2$s') */ (doc, body)
        SELECT CAST(p.id AS STRING),
          CAST(CARDINALITY(embed(CAST(q.id AS STRING), '%2$s')) AS STRING)
        FROM (SELECT id, PROCTIME() AS seen FROM points) AS p
        JOIN points FOR SYSTEM_TIME AS OF p.seen AS q ON q.id = p.id\
        """
            .formatted(name, model));
  }

  private void run(String... last) throws IOException, InterruptedException {
    List<String> statements = new ArrayList<>();
    statements.add("CREATE CATALOG vec WITH ('type' = 'vicinal', 'uri' = '" + nodeUri + "')");
    statements.add("USE CATALOG vec");
    statements.addAll(List.of(last));
    flink.awaitFinished(flink.run(jar, SqlStatements.class, statements, Optional.empty()));
  }
}
