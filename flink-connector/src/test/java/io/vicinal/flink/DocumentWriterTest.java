package io.vicinal.flink;

import static io.vicinal.flink.Manuals.assertHas;
import static io.vicinal.flink.Manuals.chunk;
import static io.vicinal.flink.Manuals.document;
import static io.vicinal.flink.Manuals.paragraph;
import static io.vicinal.flink.Manuals.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.PartOwner;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.TextQuery;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.document.DocumentBatch;
import io.vicinal.client.RemoteCollection;
import io.vicinal.embedding.SentenceEmbedder;
import io.vicinal.flink.connection.CollectionWatch;
import io.vicinal.flink.connection.KnownCollection;
import io.vicinal.flink.documents.DocumentOptions;
import io.vicinal.flink.transaction.StagedBatch;
import io.vicinal.testkit.MockEndpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A writer of documents against a node and an endpoint, in a task without Flink. */
final class DocumentWriterTest {
  private static final String NAME = "manuals";

  private static TestNode node;

  private final FakeTask task = new FakeTask();
  private final List<VicinalException> deadLetters = new ArrayList<>();
  private final List<MutationWriter<Mutation>> writers = new ArrayList<>();
  private MockEndpoint endpoint;
  private Path model;

  @BeforeAll
  static void startNode(@TempDir Path directory) {
    node = TestNode.start(directory);
  }

  @AfterAll
  static void stopNode() {
    node.close();
  }

  @BeforeEach
  void start(@TempDir Path folder) throws IOException {
    endpoint = MockEndpoint.start();
    model = endpoint.folder(folder);
    node.create(CollectionSpec.of(NAME, Manuals.SCHEMA));
  }

  @AfterEach
  void stop() throws IOException {
    for (MutationWriter<Mutation> writer : writers) {
      writer.close();
    }
    endpoint.close();
    node.database().dropCollection(NAME);
  }

  private VicinalSinkBuilder<Mutation> sink() {
    return VicinalSink.<Mutation>builder()
        .setUri(node.uri())
        .setCollection(NAME)
        .setEmbeddingModel(model.toString())
        .setConverter(change -> change)
        .setInvalidRecordHandler((change, error) -> deadLetters.add(error));
  }

  private MutationWriter<Mutation> open(VicinalSinkBuilder<Mutation> builder) throws IOException {
    VicinalSink<Mutation> sink = builder.build();
    return open(
        sink, new CollectionWatch(sink.target(), List.of(), CollectionWatch.Reaction.WARN, ""));
  }

  private MutationWriter<Mutation> open(VicinalSink<Mutation> sink, CollectionWatch watch)
      throws IOException {
    TaskServices services = task.services();
    MutationWriter<Mutation> writer =
        sink.open(
            services,
            watch,
            allocator -> new FlightTransport(sink.options(), services.writer(), watch, allocator));
    writers.add(writer);
    return writer;
  }

  private static void write(MutationWriter<Mutation> writer, Mutation... changes) throws Exception {
    for (Mutation change : changes) {
      writer.write(change, MutationWriterTest.CONTEXT);
    }
    writer.flush(false);
  }

  private static Mutation patch(String doc, String column, String value) {
    return new Mutation.Patch(new VectorRecord(RecordId.of(doc), Map.of(), Map.of(column, value)));
  }

  @Test
  void aPatchReplacesAPlaceholderThatWasStoredBeforeTheCollectionRefusedIt() throws Exception {
    write(open(sink()), Manuals.document("a", "n/a", "Oil it."));
    setProperty("refused-placeholder", "n/a");
    MutationWriter<Mutation> writer = open(sink());

    write(writer, patch("a", "body", "Dry it."));
    write(writer, patch("a", "title", "Pumps"));

    assertThat(deadLetters).singleElement().asString().contains("placeholder 'n/a' in 'title'");
    Manuals.assertHas(node, NAME, Manuals.chunk("a", 0, "Pumps", "Oil it."));
  }

  private static String edited(int paragraph) {
    return text(IntStream.range(0, 50).map(i -> i == paragraph ? 1000 + i : i));
  }

  private long embedded() {
    return endpoint.inputs().stream().mapToLong(List::size).sum();
  }

  private static void alter(SchemaChange... changes) {
    node.database().updateSchema(NAME, present -> List.of(changes));
  }

  private static void setProperty(String name, String value) {
    node.database()
        .alterCollection(
            NAME,
            present -> {
              Map<String, String> properties = new HashMap<>(present.layout().properties());
              properties.put(name, value);
              return present.withLayout(present.layout().withProperties(properties));
            });
  }

  @Test
  void embedsOnlyTheParagraphThatChangedWhetherTheOthersAreStoredOrInFlight() throws Exception {
    write(open(sink()), document("a", "", edited(-1)));
    assertThat(embedded()).isEqualTo(50);
    assertThat(EmbeddingModel.nameIn(node.collection(NAME).schema(), "v")).isPresent();

    MutationWriter<Mutation> restarted = open(sink().setBatchRows(1));
    write(restarted, document("a", "", edited(20)));
    assertThat(embedded()).isEqualTo(51);

    String other = text(IntStream.range(100, 150));
    write(restarted, document("b", "", other), document("b", "", other + "\n\n" + paragraph(7777)));
    assertThat(embedded()).isEqualTo(102).isEqualTo(task.metrics.count("numChunksEmbedded"));
    assertThat(node.records(NAME)).hasSize(101);
  }

  @Test
  void sendsDocumentsAfterTheFlushIntervalWithoutACheckpoint() throws Exception {
    open(sink()).write(document("a", "t", "the of and"), MutationWriterTest.CONTEXT);

    task.timers.advance(1000);

    await().untilAsserted(() -> assertHas(node, NAME, chunk("a", 0, "t", "the of and")));
  }

  @Test
  void aDocumentThatIsTooLargeOrHasAVectorIsTheRowsFault() throws Exception {
    write(
        open(sink()),
        document("emptied", "t", "text"),
        document("huge", "t", "x".repeat(DocumentBatch.MAX_TEXT_LENGTH + 1)),
        new Mutation.Upsert(VectorRecord.of(RecordId.of("own"), "v", DenseVector.of(1, 2, 3))),
        document("emptied", "t", ""),
        document("good", "t", "fine"));

    assertThat(deadLetters)
        .map(VicinalException::code)
        .containsExactly(ErrorCode.TOO_LARGE, ErrorCode.INVALID_RECORD);
    assertHas(node, NAME, chunk("good", 0, "t", "fine"));
  }

  @Test
  @Tag("slow") // It sends 10 MB through the endpoint.
  void writesADocumentOfTenMegabytesBetweenSmallOnes() throws Exception {
    setProperty("chunking.tokens", "512");
    String large = text(IntStream.range(0, 230_000));

    write(open(sink()), document("a", "", "x"), document("b", "", large), document("c", "", "y"));

    assertThat(large.length()).isGreaterThan(10_000_000);
    assertThat(node.records(NAME).values())
        .map(chunk ->
            ((String) chunk.attributes().getOrDefault("body", "")).split("\n\n", -1).length)
        .satisfies(counts -> assertThat(counts.stream().mapToInt(n -> n).sum()).isEqualTo(230_002));
  }

  @Test
  void waitsForAnEndpointThatIsDownAndMakesNoDeadLetter() throws Exception {
    endpoint.thenResponds(503, "down", Map.of()).thenHangsUp().thenResponds(500, "", Map.of());
    write(open(sink()), document("a", "t", "one"));

    endpoint.thenResponds(503, "down", Map.of()).thenResponds(503, "down", Map.of());
    MutationWriter<Mutation> impatient = open(sink().setRetryTimeout(Duration.ZERO));
    assertThatThrownBy(() -> write(impatient, document("a", "t", "two")))
        .hasMessageContaining("503");

    endpoint.refuses(any -> true, 400, "no");
    assertThatThrownBy(() -> write(open(sink().setBatchRows(1)), document("a", "t", "three")))
        .hasMessageContaining("400");
    assertThat(deadLetters).isEmpty();
    assertHas(node, NAME, chunk("a", 0, "t", "one"));
  }

  @Test
  void anElementWhoseTextIsRefusedIsInvalidAndNoPatchBuildsOnIt() throws Exception {
    endpoint.refusesTextsWith("taboo");
    Mutation refused = document("a", "second", "taboo");
    List<Mutation> handled = new ArrayList<>();
    task.copier = element -> element.equals(refused) ? document("a", "copy", "taboo") : element;
    MutationWriter<Mutation> writer =
        open(sink().setInvalidRecordHandler((change, error) -> handled.add(change)));
    write(writer, document("a", "first", "one"));

    write(writer, document("b", "t", "two"), refused, patch("a", "title", "third"));

    assertThat(handled).containsExactly(document("a", "copy", "taboo"));
    assertHas(node, NAME, chunk("a", 0, "third", "one"), chunk("b", 0, "t", "two"));
    MutationWriter<Mutation> strict =
        open(sink().setInvalidRecordHandler(InvalidRecordHandler.fail()));
    assertThatThrownBy(() -> write(strict, refused)).hasMessageContaining("document a: Cannot");
  }

  @Test
  void anInterruptEndsTheWaitForAnEndpoint() throws Exception {
    endpoint.thenStalls();
    MutationWriter<Mutation> writer = open(sink());
    Callable<Boolean> stalled =
        () -> {
          write(writer, document("a", "t", "one"));
          return true;
        };
    FutureTask<Boolean> result = new FutureTask<>(stalled);
    Thread thread = new Thread(result);
    thread.start();
    await().until(() -> embedded() == 1);

    thread.interrupt();

    assertThatThrownBy(result::get).hasCauseInstanceOf(InterruptedException.class);
    assertThat(deadLetters).isEmpty();
  }

  @Test
  void refusesAnotherModelWithoutADeadLetter(@TempDir Path other) throws Exception {
    write(open(sink()), document("a", "t", "one"));
    String prompted = endpoint.folder(other, "'document_prompt': 'passage: '").toString();

    assertThatThrownBy(
            () -> write(open(sink().setEmbeddingModel(prompted)), document("b", "", "x")))
        .hasMessageContaining("holds vectors of model");
    assertThatThrownBy(() -> write(open(sink().setEmbeddingModel("/no")), document("b", "", "x")))
        .hasMessageContaining("no such folder");
    assertThat(deadLetters).isEmpty();
    assertThat(DocumentOptions.BUILT_IN_MODEL).isEqualTo(SentenceEmbedder.BUILT_IN);
  }

  @Test
  void aPatchBuildsOnTheChangesBeforeIt() throws Exception {
    for (int rows : List.of(1, 1000)) {
      String title = "in batches of " + rows;
      write(
          open(sink().setBatchRows(rows)),
          document("a", "old", text(IntStream.of(1, 2, rows))),
          patch("a", "title", title),
          patch("absent", "title", title),
          patch("a", "body", text(IntStream.of(2, 3))));

      assertHas(node, NAME, chunk("a", 0, title, paragraph(2)), chunk("a", 1, title, paragraph(3)));
    }
  }

  @Test
  void keepsTheOrderOfDocumentsAndOfChunksThatWereCutElsewhere() throws Exception {
    VectorRecord withoutVector = chunk("c", 7, "t", "mine").only(Set.of("title", "body"));

    write(
        open(sink()),
        document("a", "t", "the sink's"),
        Mutation.Replace.by(List.of(chunk("a", 5, "t", "own"))),
        Mutation.Replace.by(List.of(chunk("b", 5, "t", "own"))),
        document("b", "t", "the sink's"),
        Mutation.Replace.by(List.of(withoutVector)),
        document("d", "t", "removed"),
        Mutation.Replace.remove(chunk("d", 3, "", "").id()));

    assertHas(
        node,
        NAME,
        chunk("a", 5, "t", "own"),
        chunk("b", 0, "t", "the sink's"),
        chunk("c", 7, "t", "mine"));
  }

  @Test
  void mixesReplacementsWithChangesOfSingleChunks() throws Exception {
    node.database().dropCollection(NAME);
    node.create(CollectionSpec.of(NAME, Manuals.UNCHUNKED));

    write(
        open(sink().setEmbeddingModel("/unused")),
        new Mutation.Upsert(chunk("a", 9, "t", "former")),
        Mutation.Replace.by(List.of(chunk("a", 0, "t", "first"), chunk("a", 1, "t", "second"))),
        new Mutation.Upsert(chunk("a", 1, "t", "again")),
        new Mutation.Delete(chunk("a", 0, "", "").id()),
        Mutation.Replace.by(List.of(chunk("b", 0, "t", "mine"), chunk("c", 1, "t", "another's"))));

    assertHas(node, NAME, chunk("a", 1, "t", "again"));
    assertThat(deadLetters).hasSize(1);
  }

  @Test
  void followsRenamedColumnsAndNewSizes() throws Exception {
    write(open(sink()), document("a", "t", edited(-1)));
    MutationWriter<Mutation> writer = open(sink());
    write(writer, document("b", "t", "first"));

    alter(
        new SchemaChange.Rename("body", "content"),
        new SchemaChange.Rename("title", "body"),
        new SchemaChange.Rename("v", "vector"),
        new SchemaChange.Rename("doc", "manual"));
    alter(new SchemaChange.Add(new Attribute("lang", ScalarType.STRING)));
    write(
        writer,
        document("a", "t", edited(3)),
        patch("a", "title", "patched"),
        new Mutation.Delete(RecordId.of("b")));

    assertThat(embedded()).isEqualTo(52);
    assertThat(node.records(NAME).values())
        .hasSize(50)
        .allSatisfy(chunk -> assertThat(chunk.attributes()).containsEntry("body", "patched"))
        .anySatisfy(
            chunk -> assertThat(chunk.attributes()).containsEntry("content", paragraph(1003)));

    setProperty("chunking.tokens", "512");
    write(writer, document("a", "t", edited(3)));
    assertThat(node.records(NAME)).hasSizeBetween(2, 10);

    CollectionWatch restored =
        new CollectionWatch(
            sink().build().target(),
            List.of(
                new KnownCollection(
                    NAME, node.collection(NAME).knownUuid().orElseThrow(), OptionalInt.of(0), "")),
            CollectionWatch.Reaction.FAIL,
            "");
    long before = embedded();
    write(open(sink().build(), restored), document("a", "restored", edited(3)));
    assertThat(embedded()).isEqualTo(before);
    assertThat(node.records(NAME).values())
        .allSatisfy(chunk -> assertThat(chunk.attributes()).containsEntry("body", "restored"));
  }

  @Test
  void stopsBeforeAPatchClearsAnAddedColumnOrAnotherFieldIsLeftEmpty() throws Exception {
    MutationWriter<Mutation> earlier = open(sink());
    write(earlier, document("a", "t", "text"));
    alter(new SchemaChange.Add(new Attribute("lang", ScalarType.STRING)));
    node.collection(NAME)
        .write(
            List.of(
                new Mutation.Upsert(
                    chunk("a", 0, "t", "text")
                        .withAttributes(Map.of("body", "text", "lang", "de")))));

    assertThatThrownBy(() -> write(earlier, patch("a", "title", "new")))
        .hasMessageContainingAll("column 'lang' is new", "Restart the job");
    MutationWriter<Mutation> later = open(sink());
    write(later, patch("a", "title", "new"));
    assertThat(node.records(NAME).values())
        .singleElement()
        .satisfies(chunk -> assertThat(chunk.attributes().values()).contains("new", "de"));

    alter(new SchemaChange.Add(VectorField.of("next", 3, Metric.COSINE).asNullable()));
    setProperty("chunking.vector", "next");
    assertThatThrownBy(() -> write(later, document("a", "t", "text")))
        .hasMessageContaining("name other columns");
    assertThat(deadLetters).isEmpty();
  }

  @Test
  void embedsTheSourceOfPlainRecordsUnlessTheJobNamesTheModelOfItsVectors() throws Exception {
    String builtIn = EmbeddingSource.BUILT_IN_MODEL;
    CollectionSchema plain =
        new CollectionSchema(
            IdType.STRING,
            List.of(VectorField.of("v", 384, Metric.COSINE).asNullable()),
            List.of(new Attribute("title", ScalarType.STRING)));
    RemoteCollection films =
        node.create(
            CollectionSpec.of("films", new EmbeddingSource("v", "title", builtIn).applyTo(plain)));
    DenseVector pump = films.embed("v", List.of(new TextQuery("A pump"))).get(0);
    VectorRecord own =
        new VectorRecord(RecordId.of("a"), Map.of("v", pump), Map.of("title", "Stocks fell"));
    VicinalSinkBuilder<Mutation> sink = sink().setCollection("films").setEmbeddingModel(builtIn);
    Supplier<Float> stored =
        () ->
            Objects.requireNonNull(
                    films.get(List.of(own.id()), Projection.ALL).get(0).vectors().get("v"))
                .toArray()[0];
    String before = node.embeddedTexts();

    MutationWriter<Mutation> embedding = open(sink);
    try (Warnings warnings = Warnings.of("io.vicinal.flink")) {
      write(embedding, new Mutation.Delete(RecordId.of("b")), new Mutation.Upsert(own));
      write(embedding, new Mutation.Upsert(own));
      assertThat(warnings.containing("sink.vector-models")).hasSize(1);
    }
    assertThat(stored.get()).isNotCloseTo(pump.toArray()[0], within(1e-5f));
    write(
        embedding, patch("a", "title", "A pump"), new Mutation.Patch(own.withAttributes(Map.of())));
    assertThat(stored.get()).isCloseTo(pump.toArray()[0], within(1e-5f));
    assertThat(deadLetters).singleElement().asString().contains("without its source 'title'");
    write(open(sink.setVectorModels(Map.of("v", builtIn))), new Mutation.Upsert(own));

    assertThat(node.records("films").values()).containsExactly(own);
    assertThat(node.embeddedTexts()).isEqualTo(before);
    assertThatThrownBy(() -> open(sink.setVectorModels(Map.of("v", "other"))))
        .hasMessageContaining("not of 'other'");
  }

  @Test
  void aStandbyFieldKeepsTheVectorsOfANamedModel() throws Exception {
    CollectionSchema plain =
        new CollectionSchema(
            IdType.STRING,
            List.of(
                VectorField.of("v", 2, Metric.DOT).asNullable(),
                VectorField.of("w", 2, Metric.DOT).asNullable()),
            List.of(new Attribute("title", ScalarType.STRING)));
    Map<String, String> properties =
        Map.of(
            "embedding.v.model",
            "own",
            "vicinal.embedding.v.source",
            "title",
            "vicinal.embedding.v.mode",
            "lenient",
            "vicinal.embedding.w.replaces",
            "v",
            "vicinal.embedding.w.switched",
            "true");
    node.create(
        CollectionSpec.of("standby", plain.withLayout(plain.layout().withProperties(properties))));
    MutationWriter<Mutation> writer =
        open(
            sink()
                .setCollection("standby")
                .setEmbeddingModel(EmbeddingSource.BUILT_IN_MODEL)
                .setVectorModels(Map.of("v", "own")));

    for (String title : List.of("Up", "UP")) {
      VectorRecord own =
          new VectorRecord(
              RecordId.of("a"), Map.of("v", DenseVector.of(7, 8)), Map.of("title", title));
      write(writer, new Mutation.Upsert(own));
      assertThat(node.records("standby").values()).containsExactly(own);
    }
  }

  @Test
  void countsTheVectorsThatTheNodeAddsToAStagedBatch() throws Exception {
    node.create(
        CollectionSpec.of(
            "growing",
            new CollectionSchema(
                IdType.STRING,
                List.of(VectorField.of("v", 2, Metric.DOT).asNullable()),
                List.of(new Attribute("title", ScalarType.STRING)))));
    VicinalSink<Mutation> sink = sink().setCollection("growing").build();
    CollectionWatch watch =
        new CollectionWatch(sink.target(), List.of(), CollectionWatch.Reaction.WARN, "");
    MutationWriter<Mutation> writer =
        sink.open(
            task.services(),
            watch,
            allocator ->
                new StagingTransport(
                    sink.options(), Duration.ofMinutes(5), new PartOwner("job"), watch, allocator));
    writers.add(writer);
    write(writer, patch("a", "title", "Up"), patch("b", "title", "Ran"));
    long before = writer.takeStaged().stream().mapToLong(StagedBatch::bytes).sum();

    node.database()
        .alterCollection(
            "growing",
            schema ->
                new EmbeddingSource("w", "title", EmbeddingSource.BUILT_IN_MODEL)
                    .applyTo(
                        schema.withColumns(
                            List.of(VectorField.of("w", 384, Metric.COSINE).asNullable()))));
    write(writer, patch("a", "title", "Up"), patch("b", "title", "Ran"));

    assertThat(writer.takeStaged())
        .extracting(StagedBatch::bytes)
        .containsExactly(before + 2 * 384 * Float.BYTES);
  }

  @Test
  void goesOnThroughAChangeToAModelThatOnlyTheNodeHas() throws Exception {
    VectorField former = Manuals.SCHEMA.vectorFields().get(0);
    alter(new SchemaChange.MakeNullable(List.of(former.name())));
    MutationWriter<Mutation> earlier = open(sink());
    write(earlier, document("a", "t", "first"));
    VectorField next = VectorField.of("next", 384, Metric.COSINE).asNullable();
    node.database()
        .alterCollection(
            NAME,
            schema ->
                new EmbeddingSource("next", "body", EmbeddingSource.BUILT_IN_MODEL)
                    .applyTo(schema.withColumns(List.of(next))));
    setProperty("chunking.vector", "next");
    write(earlier, document("a", "t", "second"));
    write(earlier, patch("a", "title", "new"));
    assertThat(node.records(NAME).values()).allMatch(chunk -> chunk.vectors().size() == 2);

    alter(new SchemaChange.Drop(List.of(former.name())));
    write(earlier, document("b", "new", "third"), patch("a", "title", "newer"));
    write(open(sink()), document("c", "new", "fourth"));

    assertThat(node.records(NAME).values())
        .hasSize(3)
        .allMatch(chunk -> chunk.vectors().containsKey("next"));
    assertThat(endpoint.inputs()).containsExactly(List.of("first"), List.of("second"));
    assertThat(deadLetters).isEmpty();
  }
}
