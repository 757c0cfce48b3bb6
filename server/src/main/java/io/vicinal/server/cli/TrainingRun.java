package io.vicinal.server.cli;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.server.Node;
import io.vicinal.server.cli.convention.ExitCodes;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.config.Setting;
import io.vicinal.server.config.Settings;
import io.vicinal.server.logging.NodeLogging;
import java.util.List;
import java.util.stream.IntStream;

/** Writes, restarts and searches a node on loopback, to show Java which classes to archive. */
final class TrainingRun {
  private static final String NAME = "points";
  private static final String ORIGIN = "the training run";
  private static final int RECORDS = 100;

  private TrainingRun() {}

  /** Takes a new data directory, and no setting from the environment. */
  public static void main(String[] arguments) {
    NodeConfiguration configuration =
        NodeConfiguration.of(
            Settings.of(
                List.of(
                    new Setting("data.directory", arguments[0], ORIGIN),
                    new Setting("rest.port", "0", ORIGIN),
                    new Setting("flight.port", "0", ORIGIN))));
    NodeLogging.configure(configuration.log());
    try (Node node = Node.start(configuration)) {
      writeAndSearch(node);
    }
    try (Node node = Node.start(configuration)) {
      String target = "--node=" + node.restUri();
      run("collections", "list", target);
      run("search", NAME, "--vector=1,2", target);
    }
  }

  private static void writeAndSearch(Node node) {
    VectorField field = new VectorField("v", 2, Metric.COSINE, HnswParameters.DEFAULT);
    CollectionSchema schema = new CollectionSchema(IdType.INT64, List.of(field), List.of());
    try (RemoteDatabase database = RemoteDatabase.connect(ConnectionOptions.of(node.flightUri()))) {
      VectorCollection points = database.createCollection(new CollectionSpec(NAME, schema, 1));
      points.upsert(
          IntStream.range(0, RECORDS)
              .mapToObj(id -> VectorRecord.of(RecordId.of(id), "v", DenseVector.of((float) id, 1)))
              .toList());
      points.search(SearchRequest.nearest("v", DenseVector.of(1, 2), 3));
    }
  }

  private static void run(String... command) {
    int status = Vicinal.commandLine().execute(command);
    if (status != ExitCodes.OK) {
      throw new IllegalStateException(List.of(command) + " ended with status " + status);
    }
  }
}
