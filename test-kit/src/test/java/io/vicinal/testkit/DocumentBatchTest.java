package io.vicinal.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Attribute;
import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.Precision;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.document.DocumentBatch;
import io.vicinal.api.internal.document.MissingDigests;
import io.vicinal.api.internal.document.TokenCounter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.StringTokenizer;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DocumentBatchTest {
  private record Words(String model) implements TokenCounter {
    @Override
    public int limit() {
      return 16;
    }

    @Override
    public int count(String text) {
      return new StringTokenizer(text).countTokens();
    }
  }

  private static final CollectionSchema DOCUMENTS =
      CollectionSchema.ofTable(
              List.of(
                  new Attribute("Body", ScalarType.STRING),
                  new Attribute("n", ScalarType.INT64),
                  VectorField.of("v", 2, Metric.EUCLIDEAN),
                  new Attribute("title", ScalarType.STRING),
                  new Attribute("version", ScalarType.INT64)),
              List.of("n"))
          .withVersionField("version");

  private static final Chunking CHUNKING = Chunking.of("Body", "v").withOffsets("from", "to");

  private final ExactDatabase database = new ExactDatabase();
  private final VectorCollection chunks = create("chunks", DOCUMENTS);
  private final List<String> embedded = new ArrayList<>();
  private String model = "first@1";

  @Test
  void embedsOnlyTheChunksThatChanged() {
    write(chunks, upsert(1, 1, "old", text("a", "b", "c")));
    embedded.clear();

    write(chunks, upsert(1, 2, "new", text("x", "c", "a")), upsert(2, 1, "twin", text("x")));

    assertThat(embedded).containsExactly(text("x"));
    assertThat(chunks.get(List.of(RecordId.of("[1,1]")), Projection.ALL).get(0).attributes())
        .containsAllEntriesOf(
            Map.of(
                "n", 1L, "chunk", 1, "Body", text("c"), "from", 21, "to", 40, "title", "new",
                "version", 2L));
  }

  @Test
  void leavesTheChunksOfAFreshLoadAfterAnyChanges() {
    long seed = Long.getLong("vicinal.seed", 20_261_230L);
    SplittableRandom random = new SplittableRandom(seed);
    VectorCollection chunks =
        create("edited", DOCUMENTS.withTombstoneRetention(Duration.ofDays(1)));
    VectorCollection plain =
        database.createCollection(CollectionSpec.of("plain", CHUNKING.documents(chunks.schema())));
    for (int round = 0; round < 200; round++) {
      long version = round;
      List<Mutation> changes =
          Stream.generate(() -> change(version + random.nextInt(12), random)).limit(4).toList();
      plain.write(changes);
      write(chunks, changes.toArray(Mutation[]::new));

      VectorCollection fresh = create("fresh" + round, DOCUMENTS);
      write(
          fresh,
          DatabaseUnderTest.records(plain).values().stream()
              .map(Mutation.Upsert::new)
              .toArray(Mutation[]::new));
      assertThat(DatabaseUnderTest.records(chunks))
          .as("-Dvicinal.seed=%d, round %d", seed, round)
          .isEqualTo(DatabaseUnderTest.records(fresh));
    }
  }

  @Test
  void aPatchUndoesNoChangeThatOvertakesIt() {
    long seed = Long.getLong("vicinal.seed", 20_261_231L);
    SplittableRandom random = new SplittableRandom(seed);
    VectorCollection chunks = create("raced", DOCUMENTS.withTombstoneRetention(Duration.ofDays(1)));
    VectorCollection plain =
        database.createCollection(CollectionSpec.of("plain", CHUNKING.documents(chunks.schema())));
    for (int round = 0; round < 150; round++) {
      VectorRecord whole = upsert(random.nextInt(3), round + 4, "r" + round, text("r")).record();
      Mutation slow =
          switch (random.nextInt(4)) {
            case 0 -> new Mutation.Patch(whole.only(Set.of("title")));
            case 1 -> new Mutation.Patch(whole.only(Set.of("title", "version")));
            case 2 -> new Mutation.Merge(whole.only(Set.of("Body")));
            default -> new Mutation.Merge(whole.only(Set.of("Body", "version")));
          };
      Mutation fast = change(round + random.nextInt(8), random);

      List<Mutation> read = replacements(chunks, slow);
      write(chunks, fast);
      chunks.write(read);

      plain.write(read.isEmpty() ? List.of(slow, fast) : List.of(fast, slow));
      VectorCollection fresh = create("fresh" + round, DOCUMENTS);
      DatabaseUnderTest.records(plain)
          .values()
          .forEach(each -> write(fresh, new Mutation.Upsert(each)));
      assertThat(DatabaseUnderTest.records(chunks))
          .as("-Dvicinal.seed=%d, round %d", seed, round)
          .isEqualTo(DatabaseUnderTest.records(fresh));
    }
  }

  @Test
  void aPatchWithoutTheTextEmbedsNothing() {
    CollectionSchema nullable =
        SchemaChange.applyAll(DOCUMENTS, List.of(new SchemaChange.MakeNullable(List.of("v"))));
    VectorCollection plain = create("unembedded", nullable);
    Map<String, Object> values = Map.of("n", 1L, "chunk", 0, "Body", "cats purr");
    plain.upsert(List.of(new VectorRecord(RecordId.of("[1,0]"), Map.of(), values)));

    write(plain, new Mutation.Patch(upsert(1, 1, "new", "").record().only(Set.of("title"))));

    assertThat(embedded).isEmpty();
    assertThat(DatabaseUnderTest.records(plain).values())
        .singleElement()
        .satisfies(chunk -> assertThat(chunk.attributes()).containsEntry("title", "new"));
  }

  @Test
  void patchesNoLateVersionOfARemovedDocument() {
    VectorCollection remembering =
        create("remembering", DOCUMENTS.withTombstoneRetention(Duration.ofDays(1)));
    VectorRecord newest = upsert(1, 11, "new", text("b")).record();
    Mutation late = upsert(1, 5, "late", text("a"));
    Mutation patch = new Mutation.Patch(newest.only(Set.of("title", "version")));

    write(remembering, Mutation.Delete.at(newest.id(), 10), late, patch);
    write(remembering, late, patch);
    assertThat(DatabaseUnderTest.records(remembering)).isEmpty();

    write(remembering, late, new Mutation.Merge(newest.only(Set.of("Body", "version"))));
    assertThat(DatabaseUnderTest.records(remembering).values())
        .singleElement()
        .satisfies(chunk ->
            assertThat(chunk.attributes())
                .containsEntry("Body", text("b"))
                .doesNotContainKey("title"));
  }

  @Test
  void reusesNoVectorOfAChunkThatWasEdited() {
    write(chunks, upsert(1, 1, "t", "cats purr"));
    VectorRecord stored = chunks.get(List.of(RecordId.of("[1,0]")), Projection.ALL).get(0);
    Map<String, Object> edited = new HashMap<>(stored.attributes());
    edited.put("Body", "dogs bark");
    Map<String, Object> withoutDigest = new HashMap<>(edited);
    withoutDigest.remove(Chunking.DIGEST);
    write(chunks, upsert(1, 1, "t", "dogs bark"));
    VectorRecord right = chunks.get(List.of(stored.id()), Projection.ALL).get(0);

    for (VectorRecord wrong :
        List.of(
            stored.withAttributes(edited),
            stored.withAttributes(withoutDigest),
            stored.withAttributes(right.attributes()))) {
      chunks.upsert(List.of(wrong));
      write(chunks, upsert(1, 1, "t", "dogs bark"));

      assertThat(DatabaseUnderTest.records(chunks).values()).containsExactly(right);
    }
  }

  @Test
  void makesDigestsThatADoubleHolds() {
    write(chunks, upsert(1, 1, "t", text("a", "b", "c")));

    assertThat(DatabaseUnderTest.records(chunks).values())
        .extracting(chunk -> (Long) chunk.attributes().get(Chunking.DIGEST))
        .isNotEmpty()
        .allSatisfy(digest -> assertThat(digest).isBetween(1L, (1L << 53) - 1));
  }

  @Test
  void overwritesNoValueThatAChunkBringsForItsDigest() {
    VectorRecord own =
        new VectorRecord(
            RecordId.of("[1,0]"),
            Map.of(),
            Map.of(),
            Map.of("Body", "cats purr", "version", 1L, Chunking.DIGEST, 77L));

    assertThatThrownBy(() ->
            new DocumentBatch(chunks, new Words(model))
                .addChunks(Mutation.Replace.by(List.of(own))))
        .hasMessageContainingAll("77", "'chunk_digest'", "rename");
  }

  @Test
  void reusesOnlyTheVectorsOfTheSameModel() {
    for (String name : List.of("first@1", "renamed@1", "first@2")) {
      model = name;
      write(chunks, upsert(1, 1, "t", "cats purr"));
    }

    assertThat(embedded).hasSize(2);
  }

  @Test
  void reusesTheVectorsOfCopiedChunksInHalfPrecisionToo() {
    List<TableColumn> columns = new ArrayList<>(DOCUMENTS.columns());
    columns.set(2, DOCUMENTS.vectorField("v").with(Precision.FLOAT16));
    CollectionSchema documents = CollectionSchema.ofTable(columns, List.of("n"));
    VectorCollection source = create("source", documents);
    VectorCollection copy = create("copy", documents);
    write(source, upsert(1, 1, "t", text("a", "b")));
    copy.upsert(List.copyOf(DatabaseUnderTest.records(source).values()));

    write(copy, upsert(1, 2, "t", text("b", "a")));

    assertThat(embedded).containsExactly(text("a"), text("b"));
  }

  @Test
  void reusesNothingWithoutDigestsAndSaysSoOnce() {
    create("bare", DOCUMENTS);
    VectorCollection bare =
        database.updateSchema("bare", List.of(new SchemaChange.Drop(List.of(Chunking.DIGEST))));
    List<String> warnings = new ArrayList<>();
    Logger log = Logger.getLogger(MissingDigests.class.getName());
    log.setFilter(record -> !warnings.add(record.getMessage()));

    try {
      write(bare, upsert(1, 1, "t", "cats purr"));
      write(bare, upsert(1, 2, "t", "cats purr"));
    } finally {
      log.setFilter(null);
    }

    assertThat(embedded).hasSize(2);
    assertThat(warnings).singleElement().asString().contains("'bare'", "'chunk_digest'; add it");
  }

  @Test
  void refusesAMergeWhoseColumnsNoChunkWouldKeep() {
    Mutation merge = new Mutation.Merge(upsert(1, 1, "t", "").record().only(Set.of("title")));

    assertThatThrownBy(() -> write(chunks, merge))
        .hasMessageContainingAll("without 'Body'", "'v' nullable");
  }

  @Test
  void keepsAnEmptyDocumentOnlyWhereAChunkNeedsNoVector() {
    VectorCollection nullable = create("nullable", CHUNKING.documents(chunks.schema()));
    for (VectorCollection each : List.of(chunks, nullable)) {
      write(each, upsert(1, 1, "full", text("a", "b")), upsert(1, 2, "empty", " \n"));
    }

    assertThat(DatabaseUnderTest.records(chunks)).isEmpty();
    assertThat(DatabaseUnderTest.records(nullable).values())
        .singleElement()
        .satisfies(chunk -> assertThat(chunk.attributes()).containsEntry("title", "empty"))
        .satisfies(chunk -> assertThat(chunk.vectors()).isEmpty());
  }

  @Test
  void refusesADocumentThatIsTooLargeBeforeItIsEmbedded() {
    String longest = "x".repeat(DocumentBatch.MAX_TEXT_LENGTH);

    assertThatThrownBy(() -> write(chunks, upsert(7, 1, "", longest + "x")))
        .hasMessageContainingAll("document 7", "'Body' has 16777217 characters");
    // Together they would have 160 GB.
    String many = (text("a") + "\n\n").repeat(10_000);
    assertThatThrownBy(() -> write(chunks, upsert(7, 1, longest, many)))
        .hasMessageContainingAll("its 10000 chunks", "chunking.tokens");
    assertThat(embedded).isEmpty();
  }

  @Test
  void followsRenamedColumnsAndKeepsItsModel() {
    database.updateSchema("chunks", List.of(model("first")));

    VectorCollection renamed =
        database.updateSchema(
            "chunks",
            List.of(
                new SchemaChange.Rename(List.of("Body"), "text"),
                new SchemaChange.Rename(List.of("to"), "end")));

    assertThat(Chunking.in(renamed.schema()))
        .contains(Chunking.of("text", "v").withOffsets("from", "end"));
    assertThatThrownBy(() -> database.updateSchema("chunks", List.of(model("second"))))
        .hasMessageContainingAll("embedding.v.model", "'first'", "chunking.vector");
  }

  @Test
  void namesAWrongProperty() {
    Map.of(
            "chunking.start",
            "title",
            "chunking.tokens",
            "many",
            "chunking.size",
            "5",
            "chunking.text",
            "n")
        .forEach((name, value) -> {
          CollectionSchema schema =
              SchemaChange.applyAll(
                  chunks.schema(), List.of(new SchemaChange.SetProperty(name, Optional.of(value))));
          assertThatThrownBy(() -> Chunking.in(schema))
              .hasMessageContaining("'%s' is '%s'", name, value);
        });
  }

  private static SchemaChange model(String name) {
    return new SchemaChange.SetProperty(EmbeddingModel.property("v"), Optional.of(name));
  }

  private VectorCollection create(String name, CollectionSchema documents) {
    return database.createCollection(CollectionSpec.of(name, CHUNKING.chunks(documents, "chunk")));
  }

  private void write(VectorCollection target, Mutation... changes) {
    target.write(replacements(target, changes));
  }

  private List<Mutation> replacements(VectorCollection target, Mutation... changes) {
    DocumentBatch batch = new DocumentBatch(target, new Words(model));
    Stream.of(changes).forEach(batch::add);
    List<String> texts = batch.missingTexts();
    embedded.addAll(texts);
    batch.supply(texts, texts.stream().map(text -> new float[] {text.charAt(0), 0.1f}).toList());
    return List.copyOf(batch.replacements());
  }

  private static Mutation change(long version, SplittableRandom random) {
    String body =
        text(
            random
                .ints(random.nextInt(1, 5), 0, 9)
                .mapToObj(Integer::toString)
                .toArray(String[]::new));
    VectorRecord whole = upsert(random.nextInt(3), version, "t" + random.nextInt(9), body).record();
    return switch (random.nextInt(6)) {
      case 0 -> new Mutation.Delete(whole.id());
      case 1 -> new Mutation.Patch(whole.only(Set.of("title", "version")));
      case 2 -> new Mutation.Merge(whole.only(Set.of("Body", "version")));
      case 3 -> Mutation.Delete.at(whole.id(), version);
      default -> new Mutation.Upsert(whole);
    };
  }

  private static Mutation.Upsert upsert(long id, long version, String title, String body) {
    return new Mutation.Upsert(
        new VectorRecord(
            RecordId.of(id), Map.of(), Map.of("Body", body, "title", title, "version", version)));
  }

  /** Paragraphs that each make a chunk. */
  private static String text(String... words) {
    return Stream.of(words)
        .map(word -> (word + " ").repeat(10).strip())
        .collect(Collectors.joining("\n\n"));
  }
}
