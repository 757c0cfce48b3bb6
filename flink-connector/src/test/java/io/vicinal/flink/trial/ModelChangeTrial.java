package io.vicinal.flink.trial;

import static io.vicinal.flink.trial.Waiting.await;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.Metric;
import io.vicinal.api.Neighbor;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.embedding.SentenceEmbedder;
import io.vicinal.flink.trial.DocumentWriter.Setting;
import io.vicinal.testkit.MockEndpoint;
import io.vicinal.testkit.Seed;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Runs {@code bin/torture change-model}: changes the model of a collection under a Flink job, a
 * Connect worker and searches by text, with kills during the backfill. Both models have the same
 * dimension, so only the distances of the results show whether a search has mixed them.
 */
final class ModelChangeTrial {
  private static final String NAME = "titles";
  private static final String OLD_FIELD = "v";
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final double MOST_SENT_PER_TEXT = 1.05;

  /** Tells a query from a stored text at the endpoint. */
  private static final String QUERY = "query";

  private final Setting setting;
  private final Model oldModel;
  private final Model newModel;
  private final Consumer<String> progress;
  private final SplittableRandom random = Seed.ofRun().random();
  private final List<ServerProcess> writers = new ArrayList<>();
  private final AtomicInteger searches = new AtomicInteger();

  private record Model(MockEndpoint endpoint, Path folder, String name) {
    static Model in(Path folder, MockEndpoint endpoint) throws IOException {
      try (SentenceEmbedder model = SentenceEmbedder.open(endpoint.folder(folder).toString(), 1)) {
        return new Model(endpoint, folder, model.forNewField().model().name());
      }
    }

    List<String> sentTexts() {
      return endpoint.inputs().stream()
          .flatMap(List::stream)
          .filter(text -> !text.equals(QUERY))
          .toList();
    }
  }

  private ModelChangeTrial(
      Setting setting, Model oldModel, Model newModel, Consumer<String> progress) {
    this.setting = setting;
    this.oldModel = oldModel;
    this.newModel = newModel;
    this.progress = progress;
  }

  /** Takes the checkout, the number of kills, and an empty directory. */
  public static void main(String[] arguments) throws Exception {
    PrintStream output = System.out;
    System.setOut(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
    Path checkout = Path.of(arguments[0]);
    Path directory = Path.of(arguments[2]);
    if (!Pipeline.installFlink(checkout)) {
      System.err.println("bin/torture: Flink cannot be downloaded; expected access to PyPI");
      System.exit(2);
    }
    String trial = "change-model with seed " + Seed.ofRun().value();
    try (MockEndpoint first = MockEndpoint.start();
        MockEndpoint second = MockEndpoint.start(1000)) {
      Model oldModel = Model.in(Pipeline.models(directory).resolve("old"), first);
      Model newModel = Model.in(Pipeline.models(directory).resolve("new"), second);
      try (Pipeline pipeline = Pipeline.startForDocuments(checkout, directory)) {
        Setting setting = new Setting(checkout, directory, pipeline, oldModel.folder(), "python3");
        new ModelChangeTrial(setting, oldModel, newModel, output::println)
            .run(Integer.parseInt(arguments[1]));
      }
    } catch (Exception | AssertionError e) {
      e.printStackTrace();
      output.println(trial + ": FAILED, as said above");
      System.exit(1);
    }
    output.println(trial + ": nothing lost, no models mixed");
    System.exit(0);
  }

  private void run(int kills) throws IOException, ExecutionException, InterruptedException {
    String broker = setting.pipeline().bootstrapServers();
    try (RemoteDatabase database = RemoteDatabase.connect(setting.pipeline().nodeUri());
        ChangeTopic ofFlink = ChangeTopic.create(broker, "flink", random);
        ChangeTopic ofConnect = ChangeTopic.create(broker, "connect", random)) {
      RemoteCollection collection = database.createCollection(spec(NAME, OLD_FIELD, oldModel));
      Titles titles = new Titles(List.of(ofFlink, ofConnect), random.split());
      writers.add(DocumentWriter.FLINK.start(setting, NAME));
      writers.add(DocumentWriter.CONNECT.start(setting, NAME));
      awaitWriters(database, titles, "the load");

      Repetition searching =
          Repetition.start(() -> Traffic.unlessKilled(() -> search(collection)), PAUSE);
      Repetition editing = Repetition.start(titles::edit, PAUSE);
      changeModel(kills);
      editing.stop();
      awaitWriters(database, titles, "the switch");

      editing = Repetition.start(titles::edit, PAUSE);
      command("alter", NAME, "--drop", OLD_FIELD, "--yes").awaitSuccess();
      editing.stop();
      IntStream.range(0, 200).forEach(any -> titles.edit());
      awaitWriters(database, titles, "the drop");
      searching.stop();
      progress.accept(searches + " searches by text compared vectors of one model");

      checkCost(oldModel);
      checkCost(newModel);
      checkEqualsFreshLoad(database, titles);
    }
  }

  /** Kills the node at even steps of the backfill, and two times in three a writer with it. */
  private void changeModel(int kills) throws IOException, InterruptedException {
    ServerProcess command = command("change-model", NAME, newModel.name());
    for (int kill = 1; kill <= kills; kill++) {
      long due = (long) Titles.ROWS * kill / (kills + 2);
      await(due + " texts for the new model").until(() -> newModel.sentTexts().size() >= due);
      List<ServerProcess> victims = new ArrayList<>(List.of(setting.pipeline().node()));
      if (kill % 3 != 1) {
        victims.add(writers.get(kill % 3 / 2));
      }
      victims.forEach(ServerProcess::kill);
      command.kill();
      progress.accept("killed %s after %d texts".formatted(victims, newModel.sentTexts().size()));
      ServerProcess.startAll(victims);
      command.start();
    }
    command.awaitSuccess();
  }

  private ServerProcess command(String... arguments) throws IOException {
    List<String> line =
        new ArrayList<>(List.of(setting.checkout() + "/bin/vicinal", "collections"));
    line.addAll(List.of(arguments));
    line.add("--node=" + setting.pipeline().restUri());
    ServerProcess process = ServerProcess.of(arguments[0], setting.directory(), line);
    process.start();
    return process;
  }

  /** The models differ only in a constant component, which cancels out unless they are mixed. */
  private void search(RemoteCollection collection) {
    int row = random.nextInt(Titles.CONSTANT_ROWS);
    String title = Titles.firstTitle(row);
    SearchRequest request =
        SearchRequest.ofText(collection.schema(), QUERY, 1)
            .where(FilterParser.parse("doc = '" + Titles.key(row) + "'"));
    float[] query = MockEndpoint.vector(QUERY);
    float[] stored = MockEndpoint.vector(title);
    double expected = Math.hypot(query[1] - stored[1], query[2] - stored[2]);
    List<Neighbor> found = collection.search(request).neighbors();
    assertThat(found).as("the results for '%s'", title).hasSize(1);
    assertThat((double) found.get(0).distance()).as(title).isCloseTo(expected, within(0.01));
    searches.incrementAndGet();
  }

  private void awaitWriters(RemoteDatabase database, Titles titles, String step) {
    await("all changes after " + step)
        .pollInterval(Duration.ofSeconds(2))
        .until(() -> {
          writers.forEach(ModelChangeTrial::checkNoTaskFailed);
          return scan(database.collection(NAME)).stream()
              .collect(toMap(VectorRecord::id, each -> each.attributes().get("title")))
              .equals(titles.present());
        });
    progress.accept("both writers have caught up after " + step);
  }

  private static void checkNoTaskFailed(ServerProcess writer) {
    writer.requireAlive();
    assertThat(writer.lines().filter(line -> line.matches(".*(to FAILED|Task is being killed).*")))
        .as("the failures of %s", writer)
        .isEmpty();
  }

  private void checkCost(Model model) {
    List<String> sent = model.sentTexts();
    int distinct = Set.copyOf(sent).size();
    progress.accept("%s got %d texts, %d distinct".formatted(model.name(), sent.size(), distinct));
    assertThat((double) sent.size()).isLessThanOrEqualTo(MOST_SENT_PER_TEXT * distinct);
  }

  private void checkEqualsFreshLoad(RemoteDatabase database, Titles titles) {
    RemoteCollection changed = database.collection(NAME);
    String field = changed.schema().vectorFields().get(0).name();
    RemoteCollection fresh = database.createCollection(spec("fresh", field, newModel));
    List<VectorRecord> records = new ArrayList<>();
    titles
        .present()
        .forEach(
            (key, title) -> records.add(new VectorRecord(key, Map.of(), Map.of("title", title))));
    for (int from = 0; from < records.size(); from += 1000) {
      fresh.upsert(records.subList(from, Math.min(from + 1000, records.size())));
    }
    Set<VectorRecord> differing = scan(changed);
    assertThat(differing.size()).isEqualTo(records.size());
    differing.removeAll(scan(fresh));
    assertThat(differing).as("the records that differ from a fresh load").isEmpty();
  }

  private static CollectionSpec spec(String name, String field, Model model) {
    CollectionSchema schema =
        CollectionSchema.ofTable(
            List.of(
                new Attribute("doc", ScalarType.STRING),
                new Attribute("title", ScalarType.STRING),
                VectorField.of(field, MockEndpoint.DIMENSION, Metric.EUCLIDEAN).asNullable()),
            List.of("doc"));
    return new CollectionSpec(
        name, new EmbeddingSource(field, "title", model.name()).applyTo(schema), 3);
  }

  private static Set<VectorRecord> scan(RemoteCollection collection) {
    Set<VectorRecord> records = new HashSet<>();
    try (RecordCursor cursor = collection.scan(ScanRequest.ALL)) {
      cursor.forEachRemaining(records::add);
    }
    return records;
  }
}
