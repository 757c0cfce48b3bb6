package io.vicinal.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.Metric;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.protocol.json.Json;
import io.vicinal.server.Node;
import io.vicinal.testkit.MockEndpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Imports that embed, with a model that counts its texts. */
class TextImportTest {
  private static Path folder;
  private static MockEndpoint endpoint;
  private static Node node;
  private static RemoteDatabase database;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    folder = directory;
    endpoint = MockEndpoint.start();
    endpoint.folder(folder.resolve("hosted"));
    node = LocalNode.start(folder.resolve("data"));
    database = RemoteDatabase.connect(node.flightUri());
  }

  @AfterAll
  static void stop() {
    database.close();
    node.close();
    endpoint.close();
  }

  @Test
  void anEditedFileEmbedsItsNewChunksAndEqualsAFreshLoad() throws IOException {
    List<String> paragraphs = new ArrayList<>();
    IntStream.range(0, 50)
        .forEach(i -> paragraphs.add("Step " + i + " is to turn valve " + i * i + " to the left."));
    String[] flags = {"--key=doc", "--chunk=BODY", "--chunk-tokens=32", "--shards=2"};
    assertThat(embed("edited", manuals(paragraphs, "Soon empty."), flags).out())
        .contains("split into chunks of at most 32 tokens", "imported 3 documents");
    long before = texts();

    paragraphs.set(20, "This step is new.");
    Path edited = manuals(paragraphs, "");
    endpoint.thenResponds(503, "{'error': 'loading'}", Map.of());
    Outcome again = embed("edited", edited);

    assertThat(again.err()).contains("the import waits", "loading").hasLineCount(1);
    assertThat(texts() - before).as("in two requests").isBetween(2L, 6L);
    assertThat(embed("fresh", edited, flags).err()).isEmpty();
    assertThat(records("edited")).hasSizeGreaterThan(20).isEqualTo(records("fresh"));
  }

  @Test
  @Tag("slow") // anEditedFileEmbedsItsNewChunksAndEqualsAFreshLoad also splits documents.
  void aDocumentIsEmbeddedToItsEndOnceTheLimitOfTheModelIsSet() throws IOException {
    String body =
        IntStream.range(0, 150).mapToObj(i -> "word" + i).collect(Collectors.joining(" "));
    Path file = Files.writeString(folder.resolve("long.csv"), "doc,body\na," + body + "\n");
    Path model = folder.resolve("small");
    Function<String, Outcome> load =
        name ->
            run(
                "import",
                file.toString(),
                "--as=" + name,
                "--key=doc",
                "--chunk=body",
                "--embed-model=" + model);

    try (MockEndpoint small = MockEndpoint.start()) {
      small.folder(model);
      assertThat(load.apply("silent").err()).isEmpty();
      assertThat(records("silent")).hasSize(1);
      small.refuses(
          texts -> texts.stream().anyMatch(text -> text.length() > 256),
          500,
          "{'error': 'input is too large to process'}");
      assertThat(load.apply("refusing").err()).contains("lower 'max_text_bytes'");

      small.folder(model, "'max_text_bytes': 250");
      for (String name : List.of("silent", "refusing")) {
        assertThat(load.apply(name).err()).isEmpty();
        List<String> words = new ArrayList<>();
        for (VectorRecord chunk : records(name)) {
          String text = String.valueOf(chunk.attributes().get("body"));
          assertThat(chunk.vectors()).containsEntry("embedding", vector(text));
          words.addAll(List.of(text.split(" ", -1)));
        }
        assertThat(words).containsOnly(body.split(" ", -1));
      }
    }
  }

  @Test
  void anExportOfChunksComesBackAsItIsWithoutAModel() throws IOException {
    embed("source", manuals(List.of("One.", "Two."), ""), "--key=doc", "--chunk=body");
    long before = texts();

    for (String format : List.of("parquet", "jsonl")) {
      String file = folder.resolve("chunks." + format).toString();
      assertThat(run("export", "source", file).err()).isEmpty();
      boolean isNew = !database.collectionNames().contains("copy");
      assertThat(run("import", file, "--collection=copy").err().lines())
          .hasSize(isNew ? 0 : 1)
          .allMatch(note -> note.contains("not as whole documents"));
      assertThat(records("copy")).hasSize(3).isEqualTo(records("source"));
    }

    assertThat(run("import", folder + "/chunks.jsonl", "--as=copy", "--embed-threads=1").err())
        .contains("--embed-threads has no effect");
    assertThat(database.collection("copy").schema())
        .isEqualTo(database.collection("source").schema());
    assertThat(texts()).isEqualTo(before);
  }

  @Test
  void indexesTheChunksOfANewCollectionForKeywords() throws IOException {
    Path file = manuals(List.of("Valves leak."), "Pumps hum.");

    assertThat(
            embed("indexed", file, "--key=doc", "--chunk=BODY", "--chunk-analyzer=english").err())
        .isEmpty();

    assertThat(
            database
                .collection("indexed")
                .search(SearchRequest.nearest("body", MatchQuery.of("pump"), 9))
                .neighbors())
        .singleElement()
        .satisfies(hit -> assertThat(hit.record().id().toString()).contains("b"));
    assertThat(embed("indexed", file, "--chunk=body", "--chunk-analyzer=german").err())
        .contains("text.body.analyzer");
  }

  @Test
  void embedsColumnsWhetherOrNotTheyAreStored() throws IOException {
    Path file =
        Files.writeString(
            folder.resolve("films.csv"), "id,title,plot\n1,Up,A house flies\n2,Heat,\n");
    String[] flags = {"--embed=title=t", "--embed=Plot=p", "--ignore=plot"};

    assertThat(embed("films", file, flags).err()).isEmpty();
    assertThat(embed("films", file, flags).err()).isEmpty();

    assertThat(records("films"))
        .containsExactly(
            new VectorRecord(
                RecordId.of(1),
                Map.of("t", vector("Up"), "p", vector("A house flies")),
                Map.of("title", "Up")),
            new VectorRecord(RecordId.of(2), Map.of("t", vector("Heat")), Map.of("title", "Heat")));
    assertThat(run("import", file.toString(), "--embed=title=t").err())
        .contains("dimension 3", "--embed-model");
    Outcome plain = run("import", file.toString());
    assertThat(plain.out() + plain.err())
        .contains("the vectors of 't' are left to the node", "--embed-model");
    assertThat(records("films")).allMatch(film -> film.vectors().isEmpty());

    assertThat(embed("films", file, "--embed", "title=t").err()).doesNotContain("left to the node");
    assertThat(records("films"))
        .map(film -> film.vectors().get("t"))
        .containsExactly(vector("Up"), vector("Heat"));
  }

  @Test
  // It runs the built-in model; embedsColumnsWhetherOrNotTheyAreStored embeds with a mock.
  @Tag("slow")
  void embedsADeclaredSourceAndKeepsTheVectorsOfItsExport() throws IOException {
    Path file = Files.writeString(folder.resolve("declared.csv"), "id,title\n1,Up\n");
    assertThat(run("import", file.toString(), "--embed=title=t").err()).isEmpty();
    assertThat(EmbeddingSource.allIn(database.collection("declared").schema())).isEmpty();
    assertThat(run("import", file.toString()).err()).isEmpty();
    assertThat(records("declared")).allMatch(film -> film.vectors().containsKey("t"));
    database.updateSchema(
        "declared", new EmbeddingSource("t", "title", EmbeddingSource.BUILT_IN_MODEL).changes());

    Files.writeString(file, "id,title\n2,Heat\n");
    assertThat(run("import", file.toString()).err()).isEmpty();
    assertThat(records("declared")).hasSize(2).allMatch(film -> film.vectors().containsKey("t"));

    database
        .collection("declared")
        .withModels(Map.of("t", EmbeddingSource.BUILT_IN_MODEL))
        .upsert(List.of(records("declared").get(0).withAttributes(Map.of("title", "Alien"))));
    String export = folder.resolve("declared.parquet").toString();
    assertThat(run("export", "declared", export).err()).isEmpty();
    assertThat(run("import", export, "--as=copied").err()).isEmpty();
    assertThat(records("copied")).isEqualTo(records("declared"));
  }

  @Test
  // VerifyCommandTest.aRepairAndAnImportLeaveTheOtherModelOfAChangeToTheNode also imports without
  // the model of a field.
  @Tag("slow")
  void theNodeEmbedsForAStandbyFieldWhoseModelTheImportLacks() throws IOException {
    Path models = folder.resolve("models");
    Path model = endpoint.folder(models.resolve("old"));
    Path file =
        Files.writeString(folder.resolve("standby.jsonl"), "{\"id\": 1, \"title\": \"Up\"}");
    try (Node other = LocalNode.start(folder.resolve("other"), "embedding.models=" + models);
        RemoteDatabase remote = RemoteDatabase.connect(other.flightUri())) {
      String address = "--node=" + other.restUri();
      assertThat(
              Outcome.of(
                      "import",
                      file.toString(),
                      address,
                      "--embed=title=v",
                      "--embed-model=" + model)
                  .err())
          .isEmpty();
      RemoteCollection films =
          remote.updateSchema(
              "standby",
              List.of(
                  new SchemaChange.Add(VectorField.of("w", 3, Metric.DOT).asNullable()),
                  new SchemaChange.SetProperty(
                      "vicinal.embedding.v.backfill", Optional.of("manual")),
                  new SchemaChange.SetProperty("vicinal.embedding.w.replaces", Optional.of("v")),
                  new SchemaChange.SetProperty(
                      "vicinal.embedding.w.switched", Optional.of("true"))));

      for (String title : List.of("Heat", "In an outage")) {
        if (title.contains("outage")) {
          // The import discards the sent vector, and the node embeds the text of the write.
          endpoint.thenResponds(503, "{}", Map.of());
        }
        Files.writeString(
            file, Json.writeString(Map.of("id", 1, "title", title, "v", List.of(7, 8, 9))));
        assertThat(Outcome.of("import", file.toString(), address).out()).contains("imported 1");
        assertThat(films.get(List.of(RecordId.of(1)), Projection.ALL).get(0).vectors())
            .containsEntry("v", vector(title));
      }
    }
  }

  @Test
  @Tag("slow") // It runs six imports for the wording of one error.
  void namesAnUnpairedSurrogateAndItsRecord() throws IOException {
    String start = "x".repeat(200);
    for (String value : List.of("\"%s\\ud835!\"", "[\"%s\\ud835!\"]", "{\"a\": \"%s\\ud835!\"}")) {
      String line = "{\"id\": 1, \"v\": [1, 2], \"t\": %s}\n".formatted(value.formatted(start));
      Path file = Files.writeString(folder.resolve("broken.jsonl"), line);

      assertThat(run("import", file.toString()).err())
          .contains("line 1", "\\ud835, half of a surrogate pair", "remove it");

      Files.writeString(file, line.replace("\\ud835", ""));
      assertThat(run("import", file.toString()).err()).isEmpty();
      assertThat(records("broken"))
          .map(record -> record.attributes().get("t"))
          .singleElement()
          .asString()
          .contains(start + "!");
      database.dropCollection("broken");
    }
  }

  @Test
  void refusesDocumentsBeforeItEmbedsOrNamesItsModel() throws IOException {
    CollectionSchema documents =
        CollectionSchema.ofTable(
            List.of(
                new Attribute("id", ScalarType.INT64),
                new Attribute("body", ScalarType.STRING),
                VectorField.of("v", MockEndpoint.DIMENSION, Metric.DOT)),
            List.of("id"));
    CollectionSchema chunks = Chunking.of("body", "v").chunks(documents, "n");
    database.createCollection(CollectionSpec.of("strict", chunks));
    database.updateSchema("strict", List.of(new SchemaChange.Drop(List.of(Chunking.DIGEST))));
    String rows =
        IntStream.range(0, 300)
            .mapToObj(i -> i + ",Text " + i + "\n")
            .collect(Collectors.joining());
    Path good = Files.writeString(folder.resolve("good.csv"), "id,content\n" + rows);
    Path bad = Files.writeString(folder.resolve("bad.csv"), "id,body\n" + rows + "x,Text\n");
    long before = texts();

    assertThat(embed("strict", good).err()).contains("no column 'body'", "--chunk");
    assertThat(embed("strict", bad).err()).contains("nothing was imported", "column 'id'");

    assertThat(texts()).isEqualTo(before);
    assertThat(database.collection("strict").schema()).isEqualTo(chunks);
    assertThat(embed("strict", good, "--chunk=content").err())
        .contains("no int64 column 'chunk_digest'; add it")
        .hasLineCount(1);
    assertThat(records("strict")).hasSize(300);
    assertThat(EmbeddingModel.nameIn(database.collection("strict").schema(), "v")).isPresent();
  }

  @Test
  @Tag("slow") // embedsColumnsWhetherOrNotTheyAreStored has the note on a missing model, too.
  void saysThatChunksWithoutVectorsWillNotBeFound() throws IOException {
    Path whole = Files.writeString(folder.resolve("whole.csv"), "doc,body\na,Text\n");
    Path cut = Files.writeString(folder.resolve("cut.csv"), "doc,chunk,body\nb,0,Text\n");
    String remedy = "--embed-model";

    assertThat(embed("cut", whole, "--key=doc", "--chunk=body").err()).doesNotContain(remedy);
    assertThat(run("import", cut.toString(), "--as=cut").err()).contains(remedy);
    assertThat(embed("cut", cut, "--embed", "body=embedding").err()).doesNotContain(remedy);
    assertThat(records("cut")).hasSize(2).noneMatch(chunk -> chunk.vectors().isEmpty());
  }

  private static Path manuals(List<String> paragraphs, String other) throws IOException {
    return Files.write(
        folder.resolve("manuals.jsonl"),
        Stream.of(
                Map.of("doc", "a", "body", String.join("\n\n", paragraphs)),
                Map.of("doc", "b", "body", other),
                Map.of("doc", "c", "body", "the of and"))
            .map(Json::writeString)
            .toList());
  }

  private static Outcome embed(String collection, Path file, String... flags) {
    String model = "--embed-model=" + folder.resolve("hosted");
    Stream<String> command = Stream.of("import", file.toString(), "--as=" + collection, model);
    return run(Stream.concat(command, Stream.of(flags)).toArray(String[]::new));
  }

  private static Outcome run(String... words) {
    return Outcome.of(
        Stream.concat(Stream.of(words), Stream.of("--node=" + node.restUri()))
            .toArray(String[]::new));
  }

  private static long texts() {
    return endpoint.inputs().stream().mapToLong(List::size).sum();
  }

  private static DenseVector vector(String text) {
    return DenseVector.of(MockEndpoint.vector(text));
  }

  private static List<VectorRecord> records(String collection) {
    List<VectorRecord> records = new ArrayList<>();
    try (RecordCursor cursor = database.collection(collection).scan(ScanRequest.ALL)) {
      cursor.forEachRemaining(records::add);
    }
    records.sort(Comparator.comparing(record -> record.id().toString()));
    return records;
  }
}
