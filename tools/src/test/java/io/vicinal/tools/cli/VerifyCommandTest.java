package io.vicinal.tools.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.document.DocumentBatch;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.server.Node;
import io.vicinal.testkit.FullRunSource;
import io.vicinal.testkit.MockEndpoint;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares collections with files, and repairs them. */
class VerifyCommandTest {
  private static final CollectionSchema NOTES =
      new CollectionSchema(
              IdType.INT64,
              List.of(VectorField.of("v", 3, Metric.DOT)),
              List.of(
                  new Attribute("body", ScalarType.STRING), new Attribute("n", ScalarType.INT64)))
          .withVersionField("n");

  private static Path folder;
  private static Node node;

  @BeforeAll
  static void start(@TempDir Path directory) {
    folder = directory;
    node = LocalNode.start(folder.resolve("data"));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void findsAndRepairsAHundredDifferencesOfEachKind() throws IOException {
    List<String> kinds = List.of("missing", "extra", "differing", "stale");
    StringBuilder drifted = new StringBuilder("id;title;v\n");
    List<StringBuilder> halves = List.of(new StringBuilder(drifted), new StringBuilder(drifted));
    List<String> expected = new ArrayList<>();
    for (int id = 0; id < 2000; id++) {
      int kind = id % 20;
      if (kind != 0) {
        drifted.append(
            id + (kind == 2 ? ";old" : ";t") + (kind == 3 ? ";[1,2.5]\n" : ";[1,1.5]\n"));
      }
      if (kind != 1) {
        halves.get(id % 2).append(id + ";t;[1,1.5]\n");
      }
      if (kind < kinds.size()) {
        expected.add(kinds.get(kind) + " " + id);
      }
    }
    expected.add(
        "compared 1900 rows with 1900 records: 100 missing, 100 extra, 100 differing, 100 stale");
    run(0, "import " + file("books.csv", drifted) + " --shards=2");
    String verify =
        "collections verify books "
            + file("a.csv", halves.get(0))
            + " "
            + file("b.csv", halves.get(1));

    assertThat(run(VerifyCommand.DIFFERENT, verify).out().lines()).isEqualTo(expected);
    assertThat(run(0, verify + " --repair").out()).contains("repaired 400 records");
    assertThat(run(0, verify).out()).contains("1900 records: no differences");

    Path one = file("one.csv", "id;title\n0;t\n");
    assertThat(run(1, verify + " " + one).err()).contains("the same in every path");
    String shrink = "collections verify books --repair " + one;
    assertThat(run(1, shrink).err()).contains("delete 1899 of its 1900", "max-deletes");
    assertThat(run(0, shrink + " --max-deletes=1899").out()).contains("repaired 1899");
    assertThat(run(1, "collections verify books " + file("bad.csv", "id;v\n0;[1.5]\n")).err())
        .contains("bad.csv", "expected 2");
  }

  @Test
  void embedsAChangedTextWithTheModelOfItsField() throws IOException {
    try (MockEndpoint endpoint = MockEndpoint.start()) {
      String model = " --embed-model=" + endpoint.folder(folder.resolve("model"));
      Path other = endpoint.folder(folder.resolve("other"), "'document_prompt': 'd: '");
      run(0, "import --embed=body=v " + file("notes.csv", "id,body,n\na,x,1\nb,y,1\n") + model);
      String repair =
          "collections verify notes --repair "
              + file("notes.csv", "id,body,n\na,x,2\nb,z,1\nc,z,1\n");

      assertThat(run(3, repair + " --embed-model=" + other).err())
          .contains("holds vectors of model");
      assertThat(run(0, repair + model).out()).contains("repaired 3");
      assertThat(endpoint.inputs()).last().isEqualTo(List.of("z"));
      assertThat(run(0, repair).out()).contains("no differences");
    }
  }

  @Test
  void aRepairAndAnImportLeaveTheOtherModelOfAChangeToTheNode() throws IOException {
    try (MockEndpoint endpoint = MockEndpoint.start()) {
      Path models = folder.resolve("both");
      String old = " --embed-model=" + endpoint.folder(models.resolve("old"));
      endpoint.folder(models.resolve("young"), "'document_prompt': 'new '");
      try (Node both = LocalNode.start(folder.resolve("changing"), "embedding.models=" + models);
          RemoteDatabase database = RemoteDatabase.connect(both.flightUri())) {
        run(both, 0, "import --embed=body=v " + file("moving.csv", "id,body\na,x\n") + old);
        run(both, 0, "collections change-model moving young");

        Path edited = file("moving.csv", "id,body\na,yy\nb,zzz\n");
        run(both, 0, "collections verify moving --repair " + edited + old);
        // So many rows go into a segment.
        Path added = file("moving.csv", "id,body\n" + "c,\n".repeat(20_000) + "d,wwww\n");
        assertThat(run(both, 0, "import " + added + old).err()).doesNotContain("left to the node");

        List<RecordId> ids = List.of(RecordId.of("a"), RecordId.of("b"), RecordId.of("d"));
        assertThat(database.collection("moving").get(ids, Projection.ALL))
            .map(VectorRecord::vectors)
            .containsExactly(ofBothModels("yy"), ofBothModels("zzz"), ofBothModels("wwww"));

        // The old field is lenient, and this import has neither model.
        Path bare = file("moving.csv", "id,body\n" + "c,\n".repeat(20_000) + "e,vvvvv\n");
        assertThat(run(both, 0, "import " + bare).err()).contains("'v' are left to the node");
        assertThat(database.collection("moving").get(List.of(RecordId.of("e")), Projection.ALL))
            .map(VectorRecord::vectors)
            .containsExactly(ofBothModels("vvvvv"));
      }
    }
  }

  private static Map<String, DenseVector> ofBothModels(String text) {
    return Map.of(
        "v",
        DenseVector.of(MockEndpoint.vector(text)),
        "v_2",
        DenseVector.of(MockEndpoint.vector("new " + text)));
  }

  @Test
  void embedsTheTextOfADeclaredFieldOnceAndRefusesOtherVectors() throws IOException {
    try (MockEndpoint endpoint = MockEndpoint.start()) {
      Path model = endpoint.folder(folder.resolve("models/declared"));
      try (Node embedding =
              LocalNode.start(
                  folder.resolve("embedding"), "embedding.models=" + model.getParent());
          RemoteDatabase database = RemoteDatabase.connect(embedding.flightUri())) {
        String option = " --embed-model=" + model;
        Path first = file("films.csv", "id,body,tag\na,x,t\nb,y,t\nc,y,t\n");
        run(embedding, 0, "import --embed=body=v " + first + option);
        database.alterCollection(
            "films",
            schema ->
                new EmbeddingSource("v", "body", EmbeddingModel.nameIn(schema, "v").orElseThrow())
                    .applyTo(schema));
        String verify = "collections verify films ";
        String repair =
            verify
                + json(
                    "films",
                    "{'id':'a','body':'x','tag':'u','v':[1.5,2,3]}\n"
                        + "{'id':'b','body':'z'}\n{'id':'c'}")
                + " --repair";
        int before = endpoint.inputs().size();

        assertThat(run(embedding, 3, verify + first + " --embed=tag=v").err())
            .contains("whose source is 'body'");
        assertThat(run(embedding, 1, repair).err()).contains("has the vectors 'v'", "--ignore");
        assertThat(run(embedding, 0, repair + " --ignore=v" + option).out()).contains("repaired 3");
        assertThat(endpoint.inputs().stream().skip(before)).containsExactly(List.of("z"));
        assertThat(run(embedding, 0, repair + " --ignore=v").out()).contains("no differences");
      }
    }
  }

  @Test
  void ignoresATextPropertyThatNamesNoStringColumn() throws IOException {
    CollectionSchema schema =
        NOTES.withLayout(
            NOTES
                .layout()
                .withProperties(
                    Map.of(
                        "vicinal.embedding.v.source", "n", "vicinal.embedding.v.mode", "lenient")));
    try (RemoteDatabase database = RemoteDatabase.connect(node.flightUri())) {
      database
          .createCollection(CollectionSpec.of("noted", schema))
          .upsert(List.of(note(1, "x", 1)));
      Path changed = file("noted.csv", "id,body,n\n1,y,2\n");

      assertThat(run(1, "collections verify noted --repair " + changed).err())
          .contains("lacks the vectors [v]");
    }
  }

  @Test
  void keepsAWriteThatOvertakesARepair() throws IOException {
    try (MockEndpoint endpoint = MockEndpoint.start();
        RemoteDatabase database = RemoteDatabase.connect(node.flightUri())) {
      RemoteCollection raced = database.createCollection(new CollectionSpec("raced", NOTES, 2));
      raced.upsert(List.of(note(1, "old", 1), note(2, "old", 1), note(3, "old", 1)));
      // The model runs between the repair's last read and its write.
      endpoint.refuses(
          texts -> raced.upsert(List.of(note(3, "streamed", 3))).upserted() == 0, 400, "{}");

      Outcome outcome =
          run(
              VerifyCommand.DIFFERENT,
              "collections verify raced --repair --embed=body=v --embed-model=%s %s"
                  .formatted(
                      endpoint.folder(folder.resolve("racing")),
                      file("raced.csv", "id,body,n\n1,new,2\n2,new,2\n")));

      assertThat(outcome.out()).contains("extra 3", "repaired 2");
      assertThat(raced.get(List.of(RecordId.of(1), RecordId.of(2), RecordId.of(3)), Projection.ALL))
          .containsExactly(note(1, "new", 2), note(2, "new", 2), note(3, "streamed", 3));
      assertThat(endpoint.inputs()).hasSize(1);
    }
  }

  @Test
  void refusesSeveralPathsWhoseIdsStartAtZero() throws IOException {
    Path parts = Files.createDirectory(folder.resolve("parts"));
    String header = "{'descr': '|u1', 'fortran_order': False, 'shape': (1, 2)}";
    byte[] matrix =
        ("\223NUMPY\1\0" + (char) header.length() + "\0" + header + "\1\2")
            .getBytes(StandardCharsets.ISO_8859_1);
    Path first = Files.write(parts.resolve("a.npy"), matrix);
    Path second = Files.write(parts.resolve("b.npy"), matrix);
    run(0, "import --as=parts " + parts);

    assertThat(run(1, "collections verify parts --repair " + first + " " + second).err())
        .contains("pass the one directory");
    assertThat(run(0, "collections verify parts " + parts).out()).contains("2 records");
  }

  @Test
  void refusesToEraseAFieldOfAStruct() throws IOException {
    Path whole = json("places", "{'id':1,'v':[1.5,2],'at':[{'a':1,'b':2}]}");
    run(0, "import " + whole);
    String repair = "collections verify places --repair ";

    for (Path part :
        List.of(
            json("part", "{'id':1,'at':[{'a':5}]}"), file("part.csv", "id;at\n1;[{'a': 5}]\n"))) {
      assertThat(run(1, repair + part).err()).contains("lacks the field 'at.b'");
    }
    run(0, "collections verify places " + whole);
    assertThat(run(0, repair + json("nulls", "{'id':1,'at':[{'a':5},{'B':null}]}")).out())
        .contains("repaired 1");
  }

  @Test
  void asksForStoppedWritersWhereVersionsCannotProtectThem() throws IOException {
    try (RemoteDatabase database = RemoteDatabase.connect(node.flightUri())) {
      RemoteCollection notes = database.createCollection(CollectionSpec.of("asked", NOTES));
      notes.upsert(List.of(note(1, "x", 1)));
      String repair = "collections verify asked --repair --keep-vectors=v ";
      Path partial = file("partial.csv", "id,n\n1,2\n");

      assertThat(run(1, repair + file("plain.csv", "id,body\n1,y\n")).err())
          .contains("lacks the version 'n'", "writers-stopped");
      assertThat(run(1, repair + partial).err()).contains("pending changes", "writers-stopped");
      assertThat(run(0, repair + partial + " --writers-stopped").out()).contains("repaired 1");
      notes.upsert(List.of(VectorRecord.of(RecordId.of(2), "v", DenseVector.of(1, 2, 3))));
      assertThat(run(1, repair + partial).err()).contains("lacks the version 'n'");
      assertThat(run(0, repair + partial + " --writers-stopped").out())
          .contains("extra 2", "repaired 1");
    }
  }

  @Test
  void refusesARowThatCannotBeWrittenBeforeTheFirstWrite() throws IOException {
    CollectionSchema schema =
        NOTES.withLayout(NOTES.layout().withProperties(Map.of("refused-placeholder", "?")));
    try (RemoteDatabase database = RemoteDatabase.connect(node.flightUri())) {
      VectorRecord own = VectorRecord.of(RecordId.of(1), "v", DenseVector.of(1, 2, 3));
      RemoteCollection notes = database.createCollection(CollectionSpec.of("strict", schema));
      notes.upsert(List.of(own.withAttributes(Map.of("n", 1L)), note(2, "x", 1)));
      String repair = "collections verify strict --repair --embed=body=v ";
      String start = "{'id':1,'n':2}\n{'id':2,'n':1,'body':";

      assertThat(run(1, repair + json("cleared", start + "null}")).err())
          .contains("row 2 has no 'body'", "Nothing was changed");
      assertThat(run(1, repair + json("new", start + "'x'}\n{'id':3,'n':1}")).err())
          .contains("row 3 has no 'body'");
      assertThat(run(1, "collections verify strict " + json("gap", start + "'?'}")).err())
          .contains("placeholder '?'");
      assertThat(run(0, repair + json("fits", start + "'x'}")).out()).contains("repaired 1");
      assertThat(notes.get(List.of(own.id()), Projection.ALL))
          .containsExactly(own.withAttributes(Map.of("n", 2L)));
    }
  }

  /** The new row has the key of the extra record, or another. */
  @ParameterizedTest
  @ValueSource(ints = 0)
  @FullRunSource("1")
  void deletesNothingIfTheFilesChangeDuringARepair(int appearing) throws IOException {
    String name = "changing" + appearing;
    String header = "id,body,n\n";
    StringBuilder rows = new StringBuilder(header);
    for (int id = 10; id < 1100; id++) {
      rows.append(id).append(",x,1\n");
    }
    Path first = file("first.csv", rows);
    Path last = file("last.csv", header + "2,x,1\n");
    try (MockEndpoint endpoint = MockEndpoint.start();
        RemoteDatabase database = RemoteDatabase.connect(node.flightUri())) {
      RemoteCollection notes = database.createCollection(CollectionSpec.of(name, NOTES));
      notes.upsert(List.of(note(0, "x", 1), note(2, "x", 1)));
      // The model runs for the first batch of rows, before the last file is opened.
      endpoint.refuses(
          texts -> {
            try {
              Files.writeString(last, header + "2,x,1\n" + appearing + ",y,1\n");
              return false;
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          },
          400,
          "{}");
      String repair =
          "collections verify %s --repair --embed=body=v --embed-model=%s %s %s"
              .formatted(name, endpoint.folder(folder.resolve(name)), first, last);

      assertThat(run(1, repair).err()).contains("the files changed");
      assertThat(notes.get(List.of(RecordId.of(0)), Projection.ALL))
          .containsExactly(note(0, "x", 1));
    }
  }

  @Test
  void repairsTheChunksOfDocuments() throws IOException {
    try (MockEndpoint endpoint = MockEndpoint.start()) {
      String model = " --embed-model=" + endpoint.folder(folder.resolve("chunking"));
      String text = "The pump must be primed before its first start. ".repeat(4);
      Path first = file("manuals.csv", "doc,body\na,%s\nb,%s\nc,Gone.\n".formatted(text, text));
      run(0, "import --key=doc --chunk=body --chunk-tokens=16 " + first + model);
      String verify = "collections verify manuals" + model + " ";
      assertThat(run(0, verify + first + " --key=doc").out()).contains("no differences");
      Path edited = file("edited.csv", "doc,body\na,%s\nb,Short.\nd,New.\n".formatted(text));

      assertThat(run(0, verify + edited + " --repair").out())
          .contains(
              "missing [\"d\",0]", "differing [\"b\",0]", "extra [\"b\",1]", "extra [\"c\",0]");

      assertThat(endpoint.inputs().get(endpoint.inputs().size() - 1))
          .containsOnly("Short.", "New.");
      assertThat(run(0, verify + edited).out()).contains("no differences");
      assertThat(run(1, verify + file("keys.csv", "doc\na\n")).err())
          .contains("expected documents with 'body'");
    }
  }

  @Test
  void refusesAnUnsafeRepairOfDocumentsBeforeItEmbeds() throws IOException {
    try (MockEndpoint endpoint = MockEndpoint.start()) {
      String model = " --embed-model=" + endpoint.folder(folder.resolve("refusing"));
      String kept = "{'doc': 'a', 'body': 'Kept.', 'note': 'x', 'n': 1}\n";
      Path first = json("guides", kept);
      run(0, "import --key=doc --chunk=body --chunk-tokens=16 " + first + model);
      try (RemoteDatabase database = RemoteDatabase.connect(node.flightUri())) {
        CollectionSchema schema = database.collection("guides").schema();
        database.createCollection(CollectionSpec.of("revised", schema.withVersionField("n")));
      }
      int requests = endpoint.requests().size();
      String repair = "collections verify guides --repair" + model + " ";
      String versioned = repair.replace("guides", "revised");
      String added = kept + "{'doc': 'b', 'body': '%s', 'note': '%s', 'n': 1}";
      Path small = json("small", added.formatted("New.", "x"));

      assertThat(run(1, versioned + small).err()).contains("add a chunk", "writers-stopped");
      assertThat(run(1, repair + small + " --ignore=note").err())
          .contains("need the columns [note]");
      assertThat(endpoint.requests()).hasSize(requests);
      assertThat(run(0, repair + first).out()).contains("no differences");
      assertThat(run(0, versioned + small + " --writers-stopped").out()).contains("2 missing");
    }
  }

  @Test
  // It reads 16 MB; refusesAnUnsafeRepairOfDocumentsBeforeItEmbeds has the other refusals.
  @Tag("slow")
  void refusesARepairOfOversizedDocumentsBeforeItEmbeds() throws IOException {
    try (MockEndpoint endpoint = MockEndpoint.start()) {
      String model = " --embed-model=" + endpoint.folder(folder.resolve("oversizing"));
      String kept = "{'doc': 'a', 'body': 'Kept.', 'note': 'x', 'n': 1}\n";
      Path first = json("tomes", kept);
      run(0, "import --key=doc --chunk=body --chunk-tokens=16 " + first + model);
      int requests = endpoint.requests().size();
      String repair = "collections verify tomes --repair" + model + " ";
      String added = kept + "{'doc': 'b', 'body': '%s', 'note': '%s', 'n': 1}";
      Path tooLong =
          json("long", added.formatted("x".repeat(DocumentBatch.MAX_TEXT_LENGTH + 1), "x"));
      Path tooWide =
          json(
              "wide",
              added.formatted(
                  "The pump must be primed before its first start. ".repeat(64),
                  "x".repeat(1 << 20)));

      assertThat(run(1, repair + tooLong).err()).contains("document b: 'body' has 16777217");
      assertThat(run(1, repair + tooWide).err()).contains("document b: its chunks have more");

      assertThat(endpoint.requests()).hasSize(requests);
      assertThat(run(0, repair + first).out()).contains("no differences");
    }
  }

  private static Path json(String name, String lines) throws IOException {
    return file(name + ".jsonl", lines.replace('\'', '"') + "\n");
  }

  private static VectorRecord note(long id, String body, long version) {
    return VectorRecord.of(RecordId.of(id), "v", DenseVector.of(MockEndpoint.vector(body)))
        .withAttributes(Map.of("body", body, "n", version));
  }

  private static Path file(String name, CharSequence text) throws IOException {
    return Files.writeString(folder.resolve(name), text);
  }

  private static Outcome run(int code, String command) {
    return run(node, code, command);
  }

  private static Outcome run(Node target, int code, String command) {
    Outcome outcome = Outcome.of((command + " --node=" + target.restUri()).split(" ", -1));
    assertThat(outcome.code()).as(outcome.err()).isEqualTo(code);
    return outcome;
  }
}
