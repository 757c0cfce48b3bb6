package io.vicinal.tools.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.IdType;
import io.vicinal.api.ListType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SparseField;
import io.vicinal.api.SparseVector;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.server.Node;
import io.vicinal.tools.files.DataSet;
import io.vicinal.tools.files.FileOptions;
import io.vicinal.tools.load.ImportEmbedding;
import io.vicinal.tools.load.TableImport;
import io.vicinal.tools.load.TableOptions;
import io.vicinal.tools.load.TextOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Collections of a node as Parquet files, there and back. */
class SnapshotFilesTest {
  private static final Map<ScalarType, List<Object>> VALUES =
      Map.of(
          ScalarType.BOOLEAN, List.of(true, false),
          ScalarType.INT32, List.of(Integer.MIN_VALUE, 0, Integer.MAX_VALUE),
          ScalarType.INT64, List.of(Long.MIN_VALUE, -1L, (1L << 53) + 1),
          ScalarType.FLOAT32, List.of(-0.0f, Float.MIN_VALUE, Float.NaN, 0.0f),
          ScalarType.FLOAT64, List.of(-0.0, 0.1, Double.NEGATIVE_INFINITY),
          ScalarType.STRING, List.of("", "Ä 🦆\n\0", "a"),
          ScalarType.DATE, List.of(ScalarType.MIN_DATE, ScalarType.MAX_DATE),
          ScalarType.TIMESTAMP, List.of(ScalarType.MIN_TIMESTAMP, ScalarType.MAX_TIMESTAMP),
          ScalarType.BINARY, List.of(ByteBuffer.allocate(0), ByteBuffer.wrap(new byte[] {-1, 0})),
          ScalarType.JSON, List.of("{\"a\": [1, 2.50]}", "no json"));

  private final Path folder;
  private final Node node;
  private final RemoteDatabase database;
  private final String at;

  SnapshotFilesTest(@TempDir Path folder) {
    this.folder = folder;
    this.node = LocalNode.start(folder.resolve("data"));
    this.database = RemoteDatabase.connect(node.flightUri());
    this.at = "--node=" + node.restUri();
  }

  @AfterEach
  void close() {
    database.close();
    node.close();
  }

  @Test
  void anImportOfSegmentsGoesOnAfterASplitAndAnAlteration() throws IOException {
    int rows = 20_001;
    VectorField field = new VectorField("v", 1, Metric.EUCLIDEAN, HnswParameters.of(4, 4, 8));
    CollectionSchema schema = new CollectionSchema(IdType.INT64, List.of(field), List.of());
    database.createCollection(new CollectionSpec("moving", schema, 1));
    Path file =
        Files.write(
            folder.resolve("rows.jsonl"),
            IntStream.range(0, rows)
                .mapToObj(i -> "{\"id\": %d, \"v\": [%d]}".formatted(i, i))
                .toList());
    FileOptions plain =
        new FileOptions(
            Optional.empty(),
            UTF_8,
            Optional.empty(),
            Optional.empty(),
            List.of(),
            FileOptions.Values.DEFAULT,
            "v");
    TableOptions inferred =
        new TableOptions(
            List.of(),
            List.of(),
            List.of(),
            new TableOptions.Creation(
                Optional.empty(), false, Map.of(), Optional.empty(), Optional.empty()),
            Optional.empty());
    List<String> notes = new ArrayList<>();
    TableImport job =
        TableImport.appending(
            database,
            database.collection("moving"),
            DataSet.open(file, plain, notes::add),
            inferred,
            new ImportEmbedding(TextOptions.NONE));
    AtomicInteger read = new AtomicInteger();

    long records =
        job.run(
            () -> {
              if (read.incrementAndGet() == 10) {
                assertThat(Outcome.of("cluster", "split", "moving", "2", at).err()).isEmpty();
                database.addAttributes("moving", List.of(new Attribute("n", ScalarType.INT32)));
              }
            },
            notes::add);

    assertThat(notes).noneMatch(note -> note.contains("begins anew"));
    assertThat(records).isEqualTo(rows).isEqualTo(read.get());
    VectorCollection moved = database.collection("moving");
    assertThat(moved.spec().shards()).isEqualTo(2);
    assertThat(moved.statistics().records()).isEqualTo(rows);
    assertThat(moved.get(IntStream.range(0, 50).mapToObj(RecordId::of).toList(), Projection.ALL))
        .hasSize(50);
  }

  @Test
  void aCollectionOfEveryTypeComesBackAsItWas() {
    VectorCollection all = database.createCollection(new CollectionSpec("all", everyType(), 3));
    List<Mutation> records = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      records.add(new Mutation.Upsert(record(i)));
    }
    all.write(records);

    Path file = folder.resolve("all.parquet");
    assertThat(Outcome.of("snapshot", "export", "all", file.toString(), at))
        .satisfies(done -> assertThat(done.err()).isEmpty())
        .satisfies(
            done -> assertThat(done.out()).matches("exported 60 records to .*parquet .\\d+ kB.\n"));
    assertThat(all.snapshots()).as("the one that was exported").isEmpty();
    assertThat(Outcome.of("snapshot", "import", file.toString(), "--as=copy", at))
        .isEqualTo(new Outcome(0, "imported 60 records to copy" + System.lineSeparator(), ""));

    VectorCollection copy = database.collection("copy");
    assertThat(copy.spec()).isEqualTo(all.spec().named("copy"));
    assertThat(records(copy)).hasSize(60).isEqualTo(records(all));
  }

  @Test
  void aSnapshotIsExportedAsItWasAndAppendedToWhatThereIs() {
    VectorCollection words = words("words");
    write(words, "a", 1);
    words.createSnapshot("monday", Optional.empty());
    write(words, "a", 2);
    write(words, "b", 3);
    String file = folder.resolve("words.parquet").toString();

    assertThat(Outcome.of("snapshot", "export", "words@monday", file, at).code()).isZero();
    assertThat(Outcome.of("snapshot", "import", file, "--as=words", at).err())
        .contains("'words' exists already", "--append");
    assertThat(Outcome.of("snapshot", "import", file, "--as=words", "--append", at).err())
        .isEmpty();

    assertThat(records(words))
        .containsOnlyKeys(RecordId.of("a"), RecordId.of("b"))
        .containsEntry(RecordId.of("a"), word("a", 1));
  }

  @Test
  @Tag("slow") // aCollectionOfEveryTypeComesBackAsItWas also exports and imports records.
  void theLargestRecordThatPatchesMakeComesBackBehindAnother() {
    CollectionSchema schema =
        new CollectionSchema(
            IdType.INT64,
            List.of(VectorField.of("v", 2, Metric.EUCLIDEAN)),
            List.of(new Attribute("a", ScalarType.BINARY)));
    VectorCollection large = database.createCollection(new CollectionSpec("large", schema, 1));
    for (int bytes : List.of(3 << 19, 63 << 20)) {
      large.upsert(
          List.of(
              new VectorRecord(
                  RecordId.of(bytes),
                  Map.of("v", DenseVector.of(1, 0)),
                  Map.of("a", ByteBuffer.allocate(bytes)))));
    }
    String file = folder.resolve("large.parquet").toString();

    assertThat(Outcome.of("snapshot", "export", "large", file, at).err()).isEmpty();
    assertThat(Outcome.of("snapshot", "import", file, "--as=copy", at).err()).isEmpty();
    assertThat(database.collection("copy").statistics().records()).isEqualTo(2);
  }

  @Test
  void theFlightAddressTakesThePlaceOfTheRestAddress() {
    write(words("words"), "a", 1);
    String file = folder.resolve("words.parquet").toString();
    String uri = "--uri=" + node.flightUri();

    assertThat(Outcome.of("export", "words", file, uri, "--node=unused").err()).isEmpty();
    assertThat(Outcome.of("import", file, "--as=copy", uri, "--node=unused").err()).isEmpty();
    assertThat(database.collection("copy").statistics().records()).isOne();
    assertThat(Outcome.of("import", file, "--uri=" + node.restUri()).err())
        .contains("expected grpc://host:port");
  }

  @Test
  void anEmptyCollectionHasAFile() {
    words("none");
    String file = folder.resolve("none.parquet").toString();
    assertThat(Outcome.of("snapshot", "export", "none", file, at).out()).contains("exported 0 ");
    assertThat(Outcome.of("snapshot", "import", file, "--as=still-none", at).err()).isEmpty();
    assertThat(database.collection("still-none").schema()).isEqualTo(words("more").schema());
  }

  @Test
  void aFileOfThatNameIsReplacedOnlyWhenAskedFor() throws IOException {
    write(words("words"), "a", 1);
    Path file = Files.writeString(folder.resolve("taken"), "precious");

    Outcome refused = Outcome.of("snapshot", "export", "words", file.toString(), at);
    assertThat(refused.code()).isEqualTo(1);
    assertThat(refused.err()).contains(file + " exists; expected another name, or --overwrite");
    assertThat(file).hasContent("precious");

    assertThat(Outcome.of("snapshot", "export", "words", file.toString(), at, "--overwrite").code())
        .isZero();
    assertThat(Files.size(file)).isGreaterThan(100);
    try (Stream<Path> files = Files.list(folder)) {
      assertThat(files).containsExactlyInAnyOrder(file, folder.resolve("data"));
    }
  }

  @Test
  void saysWhatIsWrongWithNamesAndFiles() throws IOException {
    words("words");
    Path text = Files.writeString(folder.resolve("x.parquet"), "not a parquet file at all");
    String nowhere = folder.resolve("no").resolve("x.parquet").toString();

    assertThat(Outcome.of("snapshot", "export", "wrods", folder + "/f", at).err())
        .contains("no collection 'wrods'; the collections are [words]");
    assertThat(Outcome.of("snapshot", "export", "words@friday", folder + "/f", at).err())
        .contains("no snapshot 'friday'");
    assertThat(Outcome.of("snapshot", "export", "words", nowhere, at).err())
        .contains("there is no directory " + folder.resolve("no"));
    assertThat(Outcome.of("snapshot", "export", "words", folder.toString(), at).err())
        .contains("is a directory; expected the name of a file");
    assertThat(Outcome.of("snapshot", "import", text.toString(), "--as=x", at).err())
        .contains("cannot read " + text + " as Parquet: it is not a Parquet file");
    assertThat(Outcome.of("snapshot", "import", nowhere, "--as=x", at).err())
        .contains("there is no file " + nowhere);
    assertThat(Outcome.of("snapshot", "import", nowhere, "--as=words@friday", at).err())
        .contains("a snapshot, which never changes; expected 'words'");
    assertThat(database.collectionNames()).containsExactly("words");
  }

  private VectorCollection words(String name) {
    return database.createCollection(
        CollectionSpec.of(
            name,
            new CollectionSchema(
                IdType.STRING,
                List.of(VectorField.of("v", 2, Metric.DOT)),
                List.of(new Attribute("n", ScalarType.INT32)))));
  }

  private static void write(VectorCollection words, String id, int n) {
    words.write(List.of(new Mutation.Upsert(word(id, n))));
  }

  private static VectorRecord word(String id, int n) {
    return new VectorRecord(RecordId.of(id), Map.of("v", DenseVector.of(n, -0.0f)), Map.of("n", n));
  }

  private static CollectionSchema everyType() {
    List<Attribute> attributes = new ArrayList<>();
    for (ScalarType type : ScalarType.values()) {
      attributes.add(new Attribute("one_" + type, type));
      attributes.add(new Attribute("some_" + type, new ListType(type)));
    }
    return new CollectionSchema(
        IdType.INT64,
        List.of(VectorField.of("long", 100, Metric.COSINE), VectorField.of("short", 1, Metric.DOT)),
        List.of(new SparseField("words")),
        attributes,
        Optional.of("one_INT64"));
  }

  /** Every other attribute is null, and lists are null, empty, of one value and of many. */
  private static VectorRecord record(int i) {
    float[] components = new float[100];
    for (int c = 0; c < components.length; c++) {
      components[c] = c % 3 == 0 ? -0.0f : (float) Math.sin(i * 100 + c);
    }
    Map<String, Object> attributes = new LinkedHashMap<>();
    VALUES.forEach((type, values) -> {
      if (i % 2 == 0) {
        attributes.put("one_" + type, values.get(i / 2 % values.size()));
      }
      if (i % 5 > 0) {
        attributes.put("some_" + type, values.subList(0, Math.min(i % 5 - 1, values.size())));
      }
    });
    return new VectorRecord(
        RecordId.of(Long.MAX_VALUE - i),
        Map.of("long", DenseVector.of(components), "short", DenseVector.of(-0.0f)),
        i % 3 == 0
            ? Map.of()
            : Map.of("words", SparseVector.of(new int[] {i, 1 << 30}, new float[] {-0.0f, i})),
        attributes);
  }

  private static Map<RecordId, VectorRecord> records(VectorCollection collection) {
    Map<RecordId, VectorRecord> records = new HashMap<>();
    try (RecordCursor cursor = collection.scan(ScanRequest.ALL)) {
      while (cursor.hasNext()) {
        VectorRecord record = cursor.next();
        records.put(record.id(), record);
      }
    }
    return records;
  }

  @Test
  void partitionKeyComesFromAFlagOrFromAnExport() throws IOException {
    String rows =
        Files.writeString(folder.resolve("t.csv"), "id,Org,v\n1,a,[1]\n2,b,[2]\n1,c,[3]\n")
            .toString();
    String exported = folder.resolve("t.parquet").toString();

    Outcome.of(
        "collections",
        "create",
        "made",
        at,
        "--vector=v:1:dot",
        "--attribute=Org:string",
        "--shards=4",
        "--partition-key=Org");
    Outcome.of("import", rows, "--as=made", at);
    Outcome.of("import", rows, "--as=inferred", at, "--shards=4", "--partition-key=org");
    database.collection("made").createSnapshot("s", Optional.empty());
    Outcome.of("snapshot", "export", "made@s", exported, at);
    Outcome.of("import", exported, "--as=copy", at);

    for (String name : List.of("made", "inferred", "copy")) {
      assertThat(database.collection(name).schema().partitionKey()).contains("Org");
      assertThat(database.collection(name).statistics().records()).isEqualTo(2);
    }
    // As after an automatic split.
    assertThat(Outcome.of("import", rows, "--as=made", at, "--shards=2").code()).isZero();
    assertThat(Outcome.of("import", rows, "--as=made", at, "--shards=3").err())
        .contains("--shards");
    assertThat(Outcome.of("import", rows, "--as=made", at, "--partition-key=id").err())
        .contains("is not as --partition-key would create it");
  }
}
