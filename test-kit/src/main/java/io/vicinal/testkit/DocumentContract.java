package io.vicinal.testkit;

import static io.vicinal.testkit.DatabaseUnderTest.records;
import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.LogicalType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.TransactionId;
import io.vicinal.api.TypeText;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.WriteResult;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests replacements of all chunks of a document. */
interface DocumentContract extends DatabaseUnderTest {
  CollectionSchema CHUNKS = chunksOf(ScalarType.STRING);
  CollectionSchema VERSIONED_CHUNKS =
      CHUNKS.withVersionField("version").withTombstoneRetention(Duration.ofDays(1));

  @Test
  default void replacesChunksOfAnyNumbersWhereverTheyAre() {
    VectorCollection chunks = create("chunks", CHUNKS);
    chunks.write(List.of(replace("a", 1, 0, 1, 70), replace("a,1", 1, 0, 1), replace("b", 1, 5)));
    chunks.flush();
    chunks.upsert(List.of(chunk("a", -3, 1)));

    WriteResult result =
        chunks.write(
            List.of(
                new Mutation.Upsert(chunk("a", 8, 1)),
                replace("a", 2, 1, 2),
                new Mutation.Upsert(chunk("a", 70, 3)),
                Mutation.Replace.remove(id("b", 99)),
                Mutation.Replace.remove(id("absent", 0))));

    assertThat(result.upserted()).isEqualTo(4);
    assertThat(records(chunks).values())
        .containsExactlyInAnyOrder(
            chunk("a", 1, 2),
            chunk("a", 2, 2),
            chunk("a", 70, 3),
            chunk("a,1", 0, 1),
            chunk("a,1", 1, 1));
    WriteResult shorter = chunks.commit(new TransactionId("w", 1), List.of(replace("a", 4, 2)));
    assertThat(List.of(shorter.upserted(), shorter.deleted())).containsExactly(1L, 2L);
  }

  @Test
  default void takesNoChunkOfAnOlderVersionOfADocument() {
    VectorCollection chunks =
        create(
            "chunks",
            CHUNKS.withVersionField("version").withTombstoneRetention(Duration.ofDays(1)));
    chunks.write(List.of(replace("a", 5, 1), replace("b", 5, 0, 1), replace("c", 5, 0)));

    chunks.write(
        List.of(replace("a", 4, 0, 1, 2), remove("a", 4), remove("b", 5), replace("b", 5, 3)));
    chunks.write(List.of(replace("b", 2, 0), Mutation.Replace.remove(id("c", 0)), remove("d", 1)));
    chunks.write(List.of(replace("d", 2, 0)));

    assertThat(records(chunks).values()).containsExactly(chunk("a", 1, 5), chunk("d", 0, 2));
  }

  @Test
  default void addsNoPlainChunkThatIsOlderThanItsDocument() {
    VectorCollection chunks = create("chunks", chunked(VERSIONED_CHUNKS));
    chunks.write(List.of(replace("edited", 5, 0, 1), remove("removed", 5), remove("back", 5)));
    chunks.flush();

    chunks.upsert(List.of(chunk("edited", 1, 4), chunk("edited", 2, 4), chunk("edited", 3, 5)));
    chunks.commit(
        new TransactionId("backfill", 1),
        List.of(
            new Mutation.Upsert(chunk("removed", 1, 5)),
            new Mutation.Merge(chunk("removed", 2, 1)),
            new Mutation.Upsert(chunk("back", 1, 6)),
            new Mutation.Upsert(chunk("back", 2, 1)),
            new Mutation.Upsert(chunk("new", 7, 1))));

    assertThat(records(chunks).values())
        .containsExactlyInAnyOrder(
            chunk("edited", 0, 5),
            chunk("edited", 1, 5),
            chunk("edited", 3, 5),
            chunk("back", 1, 6),
            chunk("new", 7, 1));
  }

  /** Without the property, the records under one key prefix may be those of a tenant. */
  @Test
  default void bringsNoRemovedChunkBackWhereItsAuthorCutsTheDocuments() {
    VectorCollection chunks = create("chunks", VERSIONED_CHUNKS);
    chunks.write(List.of(replace("edited", 1, 0, 1, 2), replace("removed", 1, 0, 1)));
    chunks.write(List.of(replace("edited", 5, 0), remove("removed", 5)));

    chunks.upsert(List.of(chunk("edited", 1, 1), chunk("edited", 2, 5), chunk("removed", 1, 5)));
    chunks.upsert(List.of(chunk("tenant", 1, 9), chunk("tenant", 2, 3)));

    assertThat(records(chunks).values())
        .containsExactlyInAnyOrder(
            chunk("edited", 0, 5),
            chunk("edited", 2, 5),
            chunk("tenant", 1, 9),
            chunk("tenant", 2, 3));
  }

  @Test
  default void patchesTheChunksThatADocumentHasWhenThePatchArrives() {
    VectorCollection chunks =
        create(
            "chunks",
            VERSIONED_CHUNKS.withAttributes(List.of(new Attribute("title", ScalarType.STRING))));
    chunks.write(List.of(replace("grown", 7, 1, 2, 3)));
    chunks.flush();

    String[] allButTheTitle = {"doc", "chunk", "v", "version"};
    chunks.write(List.of(titled("grown", 1, allButTheTitle), titled("gone", 1, allButTheTitle)));

    assertThat(records(chunks).values())
        .hasSize(3)
        .allSatisfy(chunk -> {
          int number = (Integer) Objects.requireNonNull(chunk.attributes().get("chunk"));
          assertThat(chunk.attributes()).containsEntry("title", "Pumps");
          assertThat(chunk.only(Set.of(allButTheTitle))).isEqualTo(chunk("grown", number, 7));
        });
  }

  @Test
  default void aPatchOfADocumentKeepsAColumnThatItsWriterDoesNotKnow() {
    VectorCollection writer =
        create(
            "chunks",
            VERSIONED_CHUNKS.withAttributes(List.of(new Attribute("title", ScalarType.STRING))));
    VectorCollection later =
        database()
            .updateSchema(
                "chunks", List.of(new SchemaChange.Add(new Attribute("acl", ScalarType.STRING))));
    Map<String, Object> values = Map.of("doc", "a", "chunk", 0, "version", 1L, "acl", "staff");
    later.upsert(List.of(chunk("a", 0, 1).withAttributes(values)));

    writer.write(List.of(titled("a", 2, "doc", "chunk", "v")));

    assertThat(records(later).values())
        .singleElement()
        .satisfies(chunk ->
            assertThat(chunk.attributes())
                .containsEntry("acl", "staff")
                .containsEntry("title", "Pumps"));
  }

  @Test
  default void aNewTextInheritsNoVectorThatItsWriterDoesNotKnow() {
    VectorCollection writer =
        create(
            "chunks",
            VERSIONED_CHUNKS.withAttributes(List.of(new Attribute("title", ScalarType.STRING))));
    VectorField added = VectorField.of("w", 1, Metric.DOT).asNullable();
    VectorCollection later =
        database().updateSchema("chunks", List.of(new SchemaChange.Add(added)));
    Map<String, DenseVector> vectors = Map.of("v", DenseVector.of(0, 1), "w", DenseVector.of(1));
    later.upsert(List.of(new VectorRecord(id("a", 0), vectors, chunk("a", 0, 1).attributes())));

    writer.write(List.of(titled("a", 2, "title")));

    assertThat(records(later).values()).containsExactly(chunk("a", 0, 2), chunk("a", 1, 2));
  }

  private static CollectionSchema chunked(CollectionSchema schema) {
    // With the digest's name taken, the records stay as they are written.
    return SchemaChange.applyAll(
        schema.withAttributes(
            List.of(
                new Attribute("body", ScalarType.STRING),
                new Attribute("chunk_digest", ScalarType.STRING))),
        List.of(new SchemaChange.SetProperty("chunking.text", Optional.of("body"))));
  }

  @Test
  default void inheritsNothingFromAVersionThatATombstoneDropped() {
    VectorCollection chunks =
        create(
            "chunks",
            CHUNKS
                .withAttributes(List.of(new Attribute("title", ScalarType.STRING)))
                .withVersionField("version")
                .withTombstoneRetention(Duration.ofDays(1)));
    chunks.write(List.of(remove("a", 10), remove("b", 10), remove("c", 10), remove("d", 4)));

    chunks.write(
        List.of(
            titled("a", 5), titled("a", 11, "title", "doc"),
            titled("b", 5), titled("b", 11, "title"),
            titled("c", 5), titled("c", 11, "title", "chunk"),
            titled("d", 5), titled("d", 11, "title", "chunk", "doc")));

    List<VectorRecord> expected = new ArrayList<>(titled("d", 11).chunks());
    expected.addAll(List.of(chunk("b", 0, 11), chunk("b", 1, 11), chunk("c", 0, 11)));
    assertThat(records(chunks).values()).containsExactlyInAnyOrderElementsOf(expected);
    assertRefused(
        ErrorCode.UNKNOWN_FIELD, () -> chunks.write(List.of(titled("d", 12, "nope"))), "'nope'");
  }

  @Test
  default void removesTheOtherChunksWhereOnlyTheirNumbersAreInherited() {
    VectorCollection chunks = create("chunks", CHUNKS);
    chunks.write(List.of(replace("a", 1, 0, 1, 2)));
    List<VectorRecord> sent = List.of(chunk("a", 0, 2), chunk("a", 7, 2));

    chunks.write(
        List.of(new Mutation.Replace(id("a", 0), sent, OptionalLong.empty(), Set.of("chunk"))));

    assertThat(records(chunks).values()).containsExactly(chunk("a", 0, 2));
  }

  @Test
  default void takesPlainWritesUnderAChunkingThatCannotWork() {
    CollectionSchema binary = chunksOf(ScalarType.BINARY).withVersionField("version");
    VectorCollection chunks =
        create(
            "chunks",
            binary.withLayout(binary.layout().withProperties(Map.of("chunking.text", "body"))));
    RecordId id = binary.key().id(List.of(ByteBuffer.wrap(new byte[] {1}), 0));

    chunks.upsert(List.of(VectorRecord.of(id, "v", DenseVector.of(1, 0))));

    assertThat(records(chunks).keySet()).containsExactly(id);
  }

  private static Mutation.Replace titled(String document, long version, String... inherited) {
    List<VectorRecord> chunks = new ArrayList<>();
    for (int number = 0; number < 2; number++) {
      Map<String, Object> values =
          Map.of("doc", document, "chunk", number, "version", version, "title", "Pumps");
      chunks.add(chunk(document, number, version).withAttributes(values));
    }
    return new Mutation.Replace(id(document, 0), chunks, OptionalLong.empty(), Set.of(inherited));
  }

  @Test
  default void takesNoUpsertAfterARemovalForItsChunk() {
    VectorCollection chunks = create("chunks", CHUNKS.withVersionField("version"));
    chunks.write(List.of(replace("a", 5, 0, 1)));
    VectorRecord unversioned = chunk("a", 3, 0).only(Set.of("v", "doc", "chunk"));

    chunks.write(List.of(Mutation.Replace.remove(id("a", 0)), new Mutation.Upsert(unversioned)));

    assertThat(records(chunks).values()).containsExactly(unversioned);
  }

  @Test
  default void findsTheChunksOfDocumentsWithKeysOfOtherTypes() {
    Map<AttributeType, List<Object>> keys =
        Map.of(
            ScalarType.INT64, List.of(1L, 10L),
            ScalarType.TIMESTAMP, List.of(Instant.EPOCH, Instant.ofEpochMilli(1)),
            LogicalType.UUID, List.of(new UUID(1, 10).toString(), new UUID(1, 11).toString()));
    keys.forEach((type, values) -> {
      CollectionSchema schema = chunksOf(type);
      VectorCollection chunks = create("of_" + TypeText.format(type), schema);
      List<RecordId> ids = values.stream().map(doc -> schema.key().id(List.of(doc, 3))).toList();
      chunks.upsert(
          ids.stream().map(id -> VectorRecord.of(id, "v", DenseVector.of(1, 0))).toList());

      chunks.write(List.of(Mutation.Replace.remove(ids.get(0))));

      assertThat(records(chunks).keySet()).containsExactly(ids.get(1));
    });
  }

  @Test
  default void refusesChunksThatAreNoDocument() {
    VectorCollection chunks = create("chunks", CHUNKS.withVersionField("version"));
    Map.of(
            "of another", chunk("b", 1, 1),
            "occurs twice", chunk("a", 0, 1),
            "one version", chunk("a", 1, 2))
        .forEach((fault, second) ->
            assertRefused(
                ErrorCode.INVALID_RECORD,
                () -> chunks.write(List.of(Mutation.Replace.by(List.of(chunk("a", 0, 1), second)))),
                fault));
    VectorCollection unpartitioned =
        create("other", CollectionSchema.ofTable(CHUNKS.columns(), CHUNKS.key().names()));
    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> unpartitioned.write(List.of(replace("a", 1, 0))),
        "no partition key");
  }

  @Test
  default void givesANewCollectionOfChunksTheColumnOfDigestsUnlessItsNameIsTaken() {
    CollectionSchema declared =
        Chunking.of("body", "v")
            .applyTo(CHUNKS.withAttributes(List.of(new Attribute("body", ScalarType.STRING))));
    CollectionSchema taken =
        declared.withAttributes(List.of(new Attribute("Chunk_Digest", ScalarType.STRING)));

    assertThat(create("chunks", declared).schema()).isEqualTo(Chunking.withDigests(declared));
    assertThat(create("taken", taken).schema()).isEqualTo(taken);
  }

  /** A title would otherwise pass for an unchanged chunk, and get the vector of the body. */
  @Test
  default void embedsNoOtherTextColumnIntoTheVectorsOfChunks() {
    List<Attribute> texts =
        List.of(
            new Attribute("body", ScalarType.STRING), new Attribute("title", ScalarType.STRING));
    create("chunks", CHUNKS.withAttributes(texts));
    setProperty("chunking.text", "bdoy");
    setProperty(EmbeddingModel.property("v"), "model");
    setProperty("chunking.text", "body");

    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> setProperty("chunking.text", "title"),
        "the vectors of 'body'",
        "chunking.vector");
  }

  /** The columns have ids: a name that moves to another column takes no vectors along. */
  @Test
  default void followsTheChunkedColumnThroughASwapOfNames() {
    List<Attribute> texts =
        List.of(
            new Attribute("body", ScalarType.STRING), new Attribute("title", ScalarType.STRING));
    create("chunks", CHUNKS.withAttributes(texts));
    setProperty(EmbeddingModel.property("v"), "model");
    setProperty("chunking.text", "body");
    List<SchemaChange> swap =
        List.of(
            new SchemaChange.Rename(List.of("title"), "x"),
            new SchemaChange.Rename(List.of("body"), "title"),
            new SchemaChange.Rename(List.of("x"), "body"));
    List<SchemaChange> keepingTheName = new ArrayList<>(swap);
    keepingTheName.add(new SchemaChange.SetProperty("chunking.text", Optional.of("body")));

    assertRefused(
        ErrorCode.INVALID_ARGUMENT,
        () -> database().updateSchema("chunks", keepingTheName),
        "the vectors of 'body'");
    database().updateSchema("chunks", swap);

    assertThat(database().collection("chunks").schema().layout().properties())
        .containsEntry("chunking.text", "title");
  }

  private void setProperty(String name, String value) {
    database()
        .updateSchema("chunks", List.of(new SchemaChange.SetProperty(name, Optional.of(value))));
  }

  private static CollectionSchema chunksOf(AttributeType document) {
    return CollectionSchema.ofTable(
            List.of(
                new Attribute("version", ScalarType.INT64),
                new Attribute("chunk", ScalarType.INT32),
                VectorField.of("v", 2, Metric.EUCLIDEAN),
                new Attribute("doc", document)),
            List.of("doc", "chunk"))
        .withPartitionKey("doc");
  }

  private static RecordId id(String document, int number) {
    return CHUNKS.key().id(List.of(document, number));
  }

  private static VectorRecord chunk(String document, int number, long version) {
    return new VectorRecord(
        id(document, number),
        Map.of("v", DenseVector.of(number, 1)),
        Map.of("doc", document, "chunk", number, "version", version));
  }

  private static Mutation replace(String document, long version, int... numbers) {
    return Mutation.Replace.by(
        Arrays.stream(numbers).mapToObj(number -> chunk(document, number, version)).toList());
  }

  private static Mutation remove(String document, long version) {
    return new Mutation.Replace(id(document, 0), List.of(), OptionalLong.of(version));
  }
}
