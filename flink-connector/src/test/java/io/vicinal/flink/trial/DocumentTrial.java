package io.vicinal.flink.trial;

import static io.vicinal.flink.trial.Waiting.await;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.embedding.SentenceEmbedder;
import io.vicinal.flink.trial.DocumentWriter.Setting;
import io.vicinal.flink.trial.Library.Version;
import io.vicinal.testkit.MockEndpoint;
import io.vicinal.testkit.Seed;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs {@code bin/torture documents}: kills a writer and the node in turn while a {@link Library}
 * changes and checks scans. In the end, the chunks must equal those of a fresh load. The seed
 * decides the edits and the pauses, but not what a process is doing when it dies.
 */
final class DocumentTrial {
  private static final int SHARDS = 3;
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final int LONGEST_PAUSE_MILLIS = 1000;

  private static final CollectionSchema SCHEMA =
      Chunking.of("body", "v")
          .withTokens(24, 0)
          .withOffsets("first", "last")
          .chunks(
              CollectionSchema.ofTable(
                  List.of(
                      new Attribute("doc", ScalarType.STRING),
                      new Attribute("revision", ScalarType.INT64),
                      new Attribute("body", ScalarType.STRING),
                      VectorField.of("v", MockEndpoint.DIMENSION, Metric.EUCLIDEAN).asNullable()),
                  List.of("doc")),
              "chunk");

  private final Setting setting;
  private final DocumentWriter writer;
  private final MockEndpoint endpoint;
  private final SplittableRandom random = Seed.ofRun().random();
  private final Library library;
  private Set<VectorRecord> lastScan = Set.of();
  private int scans;

  private DocumentTrial(Setting setting, DocumentWriter writer, MockEndpoint endpoint) {
    this.setting = setting;
    this.writer = writer;
    this.endpoint = endpoint;
    // An import leaves the documents that its files lack.
    this.library = new Library(random.split(), writer != DocumentWriter.IMPORT);
  }

  /** Takes the checkout, the kills for each writer, an empty directory, the writers, and Python. */
  public static void main(String[] arguments) throws Exception {
    PrintStream output = System.out;
    // What is logged would hide what is found.
    System.setOut(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
    Path checkout = Path.of(arguments[0]);
    Path directory = Path.of(arguments[2]);
    if (!Pipeline.installFlink(checkout)) {
      System.err.println("bin/torture: Flink cannot be downloaded; expected access to PyPI");
      System.exit(2);
    }
    String trial = "documents with seed " + Seed.ofRun().value();
    try (MockEndpoint endpoint = MockEndpoint.start();
        Pipeline pipeline = Pipeline.startForDocuments(checkout, directory)) {
      Path model = endpoint.folder(directory.resolve("model"));
      Setting setting = new Setting(checkout, directory, pipeline, model, arguments[4]);
      for (String name : new LinkedHashSet<>(List.of(arguments[3].split(",", -1)))) {
        DocumentWriter writer = DocumentWriter.valueOf(name.toUpperCase(Locale.ROOT));
        new DocumentTrial(setting, writer, endpoint)
            .run(Integer.parseInt(arguments[1]), line -> output.println(name + ": " + line));
      }
    } catch (Exception | AssertionError e) {
      e.printStackTrace();
      output.println(trial + ": FAILED, as said above");
      System.exit(1);
    }
    output.println(trial + ": nothing lost, no versions mixed");
    System.exit(0);
  }

  private void run(int kills, Consumer<String> progress)
      throws IOException, ExecutionException, InterruptedException {
    Pipeline pipeline = setting.pipeline();
    String name = writer.toString();
    try (RemoteDatabase database = RemoteDatabase.connect(pipeline.nodeUri());
        ChangeTopic topic = ChangeTopic.create(pipeline.bootstrapServers(), name, random)) {
      VectorCollection chunks = database.createCollection(new CollectionSpec(name, SCHEMA, SHARDS));
      edit(topic);
      Repetition editing = Repetition.start(() -> edit(topic), PAUSE);
      Repetition reading = Repetition.start(() -> Traffic.unlessKilled(() -> read(chunks)), PAUSE);
      ServerProcess process = writer.start(setting, name);
      Runnable health =
          () -> {
            editing.check();
            reading.check();
            process.requireAlive();
          };
      for (int done = 0; done < kills; done++) {
        ServerProcess victim = done % 2 == 0 ? process : pipeline.node();
        awaitWork(health);
        victim.letRun(Duration.ofMillis(random.nextInt(LONGEST_PAUSE_MILLIS)));
        progress.accept("kill %d of %d: %s".formatted(done + 1, kills, victim));
        victim.killAndRestart();
      }
      editing.stop();
      awaitThat("the last version of each document", health, library::isAllSeen);
      reading.stop();
      process.kill();
      List<VectorRecord> fresh = freshLoad(database);
      assertThat(scan(chunks)).containsExactlyInAnyOrderElementsOf(fresh);
      progress.accept(
          "%d kills of the writer and %d of the node, %d changes, %d different scans, %d chunks"
              .formatted((kills + 1) / 2, kills / 2, library.revision(), scans, fresh.size()));
    }
  }

  /** Returns when the writer embeds; three times in four, only after a new change has arrived. */
  private void awaitWork(Runnable health) {
    if (random.nextInt(4) > 0) {
      long revision = library.revision();
      awaitThat("a revision after " + revision, health, () -> library.newestSeen() > revision);
    }
    int requests = endpoint.requests().size();
    awaitThat("a text to embed", health, () -> endpoint.requests().size() > requests);
  }

  private void awaitThat(String what, Runnable health, BooleanSupplier condition) {
    await(what + " from " + writer)
        .pollInterval(PAUSE)
        .until(() -> {
          health.run();
          return condition.getAsBoolean();
        });
  }

  private void edit(ChangeTopic topic) {
    Version version = library.edit();
    if (writer.streams()) {
      topic.send(version.doc(), version.body() == null ? null : version.json());
      return;
    }
    try {
      List<String> lines = library.present().stream().map(Version::json).toList();
      Path next = Files.write(setting.directory().resolve("next-table"), lines);
      Files.move(next, writer.table(setting), ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void read(VectorCollection collection) {
    List<VectorRecord> chunks = scan(collection);
    library.check(chunks);
    Set<VectorRecord> distinct = new HashSet<>(chunks);
    if (!distinct.equals(lastScan)) {
      lastScan = distinct;
      scans++;
    }
  }

  /** The chunks that the Java client makes of the present documents in a new collection. */
  private List<VectorRecord> freshLoad(RemoteDatabase database) {
    VectorCollection fresh =
        database.createCollection(CollectionSpec.of(writer + "_fresh", SCHEMA));
    List<Mutation> documents = library.present().stream().map(DocumentTrial::upsert).toList();
    try (SentenceEmbedder embedder = SentenceEmbedder.open(setting.model().toString(), 1)) {
      fresh.write(embedder.forField(SCHEMA, "v").chunk(fresh, documents));
    }
    return scan(fresh);
  }

  private static Mutation upsert(Version version) {
    Map<String, Object> columns =
        Map.of("revision", version.revision(), "body", requireNonNull(version.body()));
    return new Mutation.Upsert(new VectorRecord(RecordId.of(version.doc()), Map.of(), columns));
  }

  private static List<VectorRecord> scan(VectorCollection collection) {
    List<VectorRecord> chunks = new ArrayList<>();
    try (RecordCursor cursor = collection.scan(ScanRequest.ALL)) {
      cursor.forEachRemaining(chunks::add);
    }
    return chunks;
  }
}
